#include "services/link/notes.h"

#include <algorithm>

#include "absl/strings/str_join.h"
#include "common/base/contains.h"
#include "common/base/utf8.h"

namespace links {

namespace {

constexpr size_t kMaxReasons = 6;
constexpr size_t kMaxSubjects = 10;
constexpr size_t kMaxNoteBytes = 300;

std::string bounded_line(std::string_view text) {
    std::string line(base::utf8_prefix(base::to_utf8(text), kMaxNoteBytes));
    std::ranges::replace(line, '\n', ' ');
    return line;
}

}  // namespace

Notes::Reason* Notes::find_or_add(std::string_view reason) {
    std::string text = bounded_line(reason);
    const auto found = std::ranges::find(reasons_, text, &Reason::text);
    if (found != reasons_.end()) return &*found;
    if (reasons_.size() < kMaxReasons) return &reasons_.emplace_back(Reason{std::move(text), {}});
    truncated_ = true;
    return nullptr;
}

void Notes::add(std::string_view reason, std::string_view subject) {
    Reason* const row = find_or_add(reason);
    if (row == nullptr || subject.empty()) return;
    std::string text = bounded_line(subject);
    if (base::contains(row->subjects, text)) return;
    if (row->subjects.size() < kMaxSubjects) row->subjects.push_back(std::move(text));
    else ++row->omitted;
}

void Notes::add(const Notes& other) {
    truncated_ = truncated_ || other.truncated_;
    for (const Reason& reason : other.reasons_) {
        Reason* const row = find_or_add(reason.text);
        if (row == nullptr) continue;
        row->omitted += reason.omitted;
        for (const std::string& subject : reason.subjects) add(reason.text, subject);
    }
}

std::string Notes::text() const {
    std::vector<std::string> parts;
    for (const Reason& reason : reasons_) {
        std::string& part = parts.emplace_back(reason.text);
        if (!reason.subjects.empty()) part += ": " + absl::StrJoin(reason.subjects, ", ");
        if (reason.omitted > 0) part += " and " + std::to_string(reason.omitted) + " more";
    }
    if (truncated_) parts.emplace_back("and other problems");
    return absl::StrJoin(parts, "; ");
}

}  // namespace links
