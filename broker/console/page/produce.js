// Writes messages: a new one, or a copy.
import { post } from "./api.js";
import { base64Of } from "./decode.js";
import { badge, check, dialog, el, field, link, named } from "./dom.js";
import { nameInput } from "./reset.js";

const partitionInput = () => el("input", { name: "partition", type: "number", min: "0", placeholder: "by the key" });
const partitionIn = (form) => (form.get("partition") === "" ? null : Number(form.get("partition")));

export function produceForm(topic, onWritten) {
  const status = el("p", { role: "status" });
  const send = async (event) => {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    const headers = form.get("headers").split("\n").filter((line) => line.trim())
      .map((line) => line.split(line.includes(":") ? /:(.*)/s : /=(.*)/s))
      .map(([name, value = ""]) => ({ key: name.trim(), value: base64Of(value.trim()) }));
    try {
      const { partition, offset } = await post("produce", {
        topic, headers,
        partition: partitionIn(form),
        key: form.get("key") === "" ? null : base64Of(form.get("key")),
        value: form.get("null") ? null : base64Of(form.get("value").replaceAll("\r\n", "\n")),
      });
      status.replaceChildren(badge("good", "Written"), ` to partition ${partition}, offset ${offset}`);
      onWritten();
    } catch (error) {
      status.replaceChildren(badge("bad", "Not written"), ` ${error.message}`);
    }
  };
  return el("details", { class: "panel", "data-key": "produce" }, el("summary", {}, "Write a message"),
    el("form", { class: "form", onsubmit: send },
      el("div", { class: "row" }, field("Partition", partitionInput()), field("Key (may be empty)", el("input", { name: "key", autocomplete: "off" }))),
      field("Value", el("textarea", { name: "value", spellcheck: "false" })),
      el("label", { class: "check" }, el("input", { type: "checkbox", name: "null" }), "No value: deletes the key in a compacted topic"),
      field("Headers, a line each: name: value", el("textarea", { name: "headers", class: "small", spellcheck: "false" })),
      el("div", { class: "next" }, el("button", { class: "main" }, "Write"), status)));
}

/** The broker reads the original, so the copy is exact even if the page shows only a preview. */
export function copyDialog({ topic, partition, offset }) {
  const status = el("p", { role: "status" });
  const button = el("button", { class: "main" }, "Copy");
  const send = async (event) => {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    const target = form.get("topic").trim();
    button.disabled = true;
    try {
      const copy = await post("copy", {
        topic, partition, offset, to_topic: target, to_partition: partitionIn(form), timestamp: form.get("timestamp") ? null : Date.now(),
      });
      status.replaceChildren(badge("good", "Copied"), " to ",
        el("a", { href: link(["topic", target], copy) }, named(target), `, partition ${copy.partition}, offset ${copy.offset}`));
    } catch (error) {
      status.replaceChildren(badge("bad", "Failed"), ` ${error.message}`);
    }
    button.disabled = false;
  };
  dialog("Copy to a topic", el("form", { class: "form", onsubmit: send },
    el("p", {}, `Key, value and headers of offset ${offset} in `, named(`${topic}-${partition}`), " are copied unchanged."),
    el("div", { class: "tools" }, field("Topic", nameInput("topic")), field("Partition", partitionInput()),
      check("Keep the timestamp", { name: "timestamp", checked: true })),
    el("div", { class: "next" }, button, status)));
}
