#include "services/registry/formats/protobuf/package_names.h"

#include <algorithm>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"

namespace registry::protobuf {
namespace {

constexpr const char* kEscapedHyphen = "_Xhyphen0X_";
constexpr const char* kBeforeLeadingDigit = "_Xdigit0X_";

bool is_word_character(char c) {
    return absl::ascii_isalnum(c) || c == '_' || c == '-' || c == '.';
}

std::string escape_package(std::string_view package) {
    std::string escaped;
    char previous = '.';
    for (const char c : package) {
        if (previous == '.' && absl::ascii_isdigit(c)) escaped += kBeforeLeadingDigit;
        if (c == '-') escaped += kEscapedHyphen;
        else escaped += c;
        previous = c;
    }
    return escaped;
}

/// Returns the size of the word, comment, string or other character with which `text` starts.
size_t lexeme_size(std::string_view text) {
    if (text.starts_with("//")) return std::min(text.find('\n'), text.size());
    if (text.starts_with("/*")) return std::min(text.find("*/", 2), text.size() - 2) + 2;
    size_t size = 1;
    if (text[0] == '"' || text[0] == '\'') {
        while (size < text.size() && text[size] != text[0]) size += text[size] == '\\' ? 2 : 1;
        return std::min(size + 1, text.size());
    }
    while (is_word_character(text[0]) && size < text.size() && is_word_character(text[size]))
        ++size;
    return size;
}

}  // namespace

std::string escape_packages(std::string_view text) {
    std::string escaped;
    for (bool after_keyword = false; !text.empty();) {
        const std::string lexeme(text.substr(0, lexeme_size(text)));
        text.remove_prefix(lexeme.size());
        double number = 0;
        if (!is_word_character(lexeme[0])) escaped += lexeme;
        else if (after_keyword) escaped += escape_package(lexeme);
        else escaped += absl::SimpleAtod(lexeme, &number) ? lexeme : escape_full_name(lexeme);
        if (!absl::ascii_isspace(lexeme[0]) && lexeme[0] != '/')
            after_keyword = lexeme == "package";
    }
    return escaped;
}

std::string escape_full_name(std::string_view name) {
    const size_t last_part = name.rfind('.') + 1;
    return escape_package(name.substr(0, last_part)).append(name.substr(last_part));
}

std::string unescape_packages(std::string_view text) {
    return absl::StrReplaceAll({text.data(), text.size()},
                               {{kEscapedHyphen, "-"}, {kBeforeLeadingDigit, ""}});
}

void unescape_packages(pb::Message& descriptor) {
    const pb::Reflection& access = *descriptor.GetReflection();
    std::vector<const pb::FieldDescriptor*> fields;
    access.ListFields(descriptor, &fields);
    for (const pb::FieldDescriptor* field : fields) {
        if (field->is_repeated() && field->message_type() != nullptr) {
            for (int i = 0; i < access.FieldSize(descriptor, field); ++i)
                unescape_packages(*access.MutableRepeatedMessage(&descriptor, field, i));
        } else if (!field->is_repeated() && field->type() == pb::FieldDescriptor::TYPE_STRING) {
            access.SetString(&descriptor, field,
                             unescape_packages(access.GetString(descriptor, field)));
        }
    }
}

Names invalid_package_parts(const pb::FileDescriptor& file) {
    Names invalid;
    const std::vector<std::string> parts = absl::StrSplit(file.package(), '.');
    for (const std::string& part : parts)
        if (std::string real = unescape_packages(part); real != part)
            invalid.insert(std::move(real));
    return invalid;
}

}  // namespace registry::protobuf
