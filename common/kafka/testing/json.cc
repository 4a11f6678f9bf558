#include "common/kafka/testing/json.h"

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"

namespace kafka::wire {

void Printer::comma() {
    if (out_.back() != '{' && out_.back() != '[') out_ += ',';
}

void Printer::key(std::string_view name, bool of_size) {
    comma();
    out_ += '"';
    out_ += name;
    out_ += of_size ? "_size_in_bytes\":" : "\":";
}

void Printer::number(int64_t v) { absl::StrAppend(&out_, v); }
void Printer::number(double v) { absl::StrAppend(&out_, v); }
void Printer::null() { out_ += "null"; }

void Printer::text(std::string_view v) {
    constexpr std::string_view digits = "0123456789abcdef";
    out_ += '"';
    for (const char c : v) {
        if (c == '"' || c == '\\') (out_ += '\\') += c;
        else if (static_cast<unsigned char>(c) >= 0x20) out_ += c;
        else ((out_ += "\\u00") += digits[c >> 4]) += digits[c & 15];
    }
    out_ += '"';
}

void Printer::base64(base::View v) {
    const std::string_view bytes = base::as_text(v);
    out_ += '"';
    out_ += absl::Base64Escape(absl::string_view(bytes.data(), bytes.size()));
    out_ += '"';
}

}  // namespace kafka::wire
