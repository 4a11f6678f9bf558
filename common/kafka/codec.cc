#include "common/kafka/codec.h"

#include "absl/strings/str_cat.h"
#include "common/base/utf8.h"

namespace kafka::wire {

std::string_view short_text(std::string_view text) { return base::utf8_prefix(text, max_string); }

std::string text_of(base::View bytes) {
    const auto text = base::as_text(bytes);
    if (base::valid_utf8(text)) [[likely]]
        return std::string(text);
    return std::string(short_text(base::to_utf8(text)));
}

base::Status check_version(Versions versions, Version version) {
    if (versions.has(version)) [[likely]]
        return base::ok();
    return base::invalid(absl::StrCat("version ", version, " is not supported"));
}

// ------------------------------------------------------------------------------------- reading

base::Status Reader::status() const {
    if (!failed_) return base::ok();
    const std::string text = path_.empty() ? why_ : path_ + ": " + why_;
    return used_.entries > budget_.entries ? base::exhausted(text) : base::invalid(text);
}

void Reader::fail(std::string_view why) {
    if (failed_) return;
    failed_ = true;
    why_ = why;
}

void Reader::within(std::string_view name) {
    const bool joined = path_.empty() || path_.front() == '[';
    path_ = absl::StrCat(absl::string_view(name.data(), name.size()), joined ? "" : ".", path_);
}

void Reader::within(size_t index) {
    const bool joined = path_.empty() || path_.front() == '[';
    path_ = absl::StrCat("[", index, joined ? "]" : "].", path_);
}

base::View Reader::take(size_t n) {
    if (n > in_.size()) [[unlikely]] {
        fail("truncated");
        return {};
    }
    const base::View taken = in_.first(n);
    in_ = in_.subspan(n);
    return taken;
}

uint32_t Reader::long_varint() {
    constexpr size_t longest = 5;
    if (const auto v = base::take_varint(in_, longest)) return static_cast<uint32_t>(*v);
    fail(in_.size() < longest ? "truncated" : "varint too long");
    return 0;
}

bool Reader::charge(size_t bytes) {
    if (bytes > budget_.bytes - used_.bytes) [[unlikely]] {
        fail("over the memory budget of the message");
        return false;
    }
    used_.bytes += bytes;
    return true;
}

bool Reader::admit(size_t n, size_t element_size) {
    if (failed_) return false;
    if (n > in_.size()) [[unlikely]] {  // each element takes a byte or more
        fail(absl::StrCat("truncated: ", n, " elements in ", in_.size(), " bytes"));
        return false;
    }
    if (element_size > 1) used_.entries += n;
    if (used_.entries > budget_.entries) [[unlikely]] {
        fail(absl::StrCat("the message has more than ", budget_.entries,
                          " entries; split it into smaller ones"));
        return false;
    }
    return charge(n * element_size);
}

void Reader::content(std::string& v, size_t n) {
    const base::View bytes = take(n);
    if (failed_) return;
    if (n > max_string) return fail("string too long");
    v = text_of(bytes);
    charge(v.size());
}

void Reader::content(base::Bytes& v, size_t n) {
    const base::View bytes = take(n);
    if (!failed_ && charge(n)) v.assign(bytes.begin(), bytes.end());
}

}  // namespace kafka::wire
