// Formats message bytes for display. Everything here returns text, never elements.

export function bytesOf(base64) {
  const text = atob(base64);
  return new Uint8Array(text.length).map((_, i) => text.charCodeAt(i));
}

export function base64Of(text) {
  return btoa(Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join(""));
}

/** Returns null if the bytes are not text. `truncated`: the last character may be incomplete. */
export function textOf(bytes, truncated = false) {
  try {
    const text = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes, { stream: truncated });
    // eslint-disable-next-line no-control-regex
    return /[\u0000-\u0008\u000b\u000c\u000e-\u001f]/.test(text) ? null : text;
  } catch {
    return null;
  }
}

export function hexOf(bytes) {
  const lines = [];
  for (let at = 0; at < bytes.length; at += 16) {
    const part = [...bytes.subarray(at, at + 16)];
    const hex = part.map((byte) => byte.toString(16).padStart(2, "0")).join(" ").padEnd(47);
    const plain = part.map((byte) => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : "·")).join("");
    lines.push(`${at.toString(16).padStart(6, "0")}  ${hex}  ${plain}`);
  }
  return lines.join("\n");
}

/** Pretty-prints JSON, keeping numbers exactly as written. Returns null if the text is not JSON. */
export function jsonOf(text) {
  const maxLength = 1 << 20;
  try {
    if (text === null || text.length > maxLength || typeof JSON.parse(text) !== "object") return null;
  } catch {
    return null;
  }
  let out = "";
  let depth = 0;
  const line = () => `\n${"  ".repeat(Math.min(depth, 40))}`;
  for (const [token] of text.matchAll(/"(?:[^"\\]|\\.)*"|[{}[\],:]|[^\s{}[\],:"]+/g)) {
    if (token === "{" || token === "[") {
      depth += 1;
      out += token + line();
    } else if (token === "}" || token === "]") {
      depth -= 1;
      out = out.trimEnd();
      out += (out.endsWith("{") || out.endsWith("[") ? "" : line()) + token;
    } else {
      out += token === "," ? token + line() : token + (token === ":" ? " " : "");
    }
  }
  return out;
}

/** `as`: "text", "json" or "hex"; anything else picks the best fit. */
export function readable(bytes, as, truncated = false) {
  const text = as === "hex" ? null : textOf(bytes, truncated);
  if (as === "text") return text ?? new TextDecoder().decode(bytes);
  return (text !== null && (jsonOf(text) ?? text)) || (text === "" ? "" : hexOf(bytes));
}

/** {name: text}, or {name_base64: ...} if the bytes are not UTF-8. */
function jsonField(name, base64) {
  if (base64 === null) return { [name]: null };
  try {
    return { [name]: new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytesOf(base64)) };
  } catch {
    return { [`${name}_base64`]: base64 };
  }
}

/** A line as `moldau consume -o json` writes it and `moldau produce` reads it. */
export function recordLine({ topic, partition, offset, time, key, value, headers }) {
  const header = (one) => ({ name: one.key, name_base64: one.key_base64, ...jsonField("value", one.value) });
  return `${JSON.stringify({ topic, partition, offset, timestamp: time, ...jsonField("key", key), ...jsonField("value", value), headers: headers.map(header) })}\n`;
}
