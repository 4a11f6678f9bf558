#pragma once
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace lab {

/// Normalizes a file as editors save it to UTF-8 with LF line ends and plain spaces. It drops a
/// byte-order mark, and converts from UTF-16 if the mark indicates it.
std::string plain_text(std::string_view file);

/// A phrase and its meaning.
template <class T>
struct Phrase {
    std::string_view text;  // one word or several, in lower case
    T value;
};

/// The words of a line, consumed from the front. Case, articles and commas between words are
/// ignored; a comparison such as `<=` is a separate word.
class Words {
  public:
    explicit Words(std::string_view line);

    bool empty() const { return next_ == all_.size(); }
    /// Consumes the next word, which must exist, and returns it as written.
    std::string take() { return all_[next_++]; }
    /// Consumes the next words if they match `phrase`.
    bool take(std::string_view phrase);
    /// Consumes the longest phrase of the table that matches the next words. Returns null if none
    /// does.
    template <class Table>
    const typename Table::value_type* take_one(const Table& table) {
        const typename Table::value_type* found = nullptr;
        size_t end = next_;
        for (const auto& phrase : table)
            if (const size_t after = end_of(phrase.text); after > end) {
                found = &phrase;
                end = after;
            }
        next_ = end;
        return found;
    }
    /// Consumes a duration such as 500ms, 10s, 1.5 m or 2 hours, if there is one.
    std::optional<double> take_seconds();

    /// The consumed words, separated by spaces.
    std::string taken() const;
    /// An error message: "there is no fault `kil`; did you mean `kill`?", or the valid choices. At
    /// the end of the line it names the missing word.
    std::string unknown(std::string_view what, const std::vector<std::string_view>& possible) const;

  private:
    /// The index after the phrase, or 0 if the next words don't match.
    size_t end_of(std::string_view phrase) const;
    std::string joined(size_t from, size_t until) const;

    std::vector<std::string> all_, lower_;  // as written, and in lower case
    size_t next_ = 0;
};

template <class Table>
std::vector<std::string_view> texts(const Table& table) {
    std::vector<std::string_view> out;
    for (const auto& phrase : table) out.push_back(phrase.text);
    return out;
}

}  // namespace lab
