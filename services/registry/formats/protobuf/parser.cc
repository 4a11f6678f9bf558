#include "services/registry/formats/protobuf/parser.h"

#include <fmt/core.h>
#include <google/protobuf/compiler/parser.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>

#include "absl/strings/escaping.h"
#include "services/registry/formats/protobuf/bounds.h"
#include "services/registry/formats/protobuf/builtins.h"
#include "services/registry/formats/protobuf/error_collectors.h"
#include "services/registry/formats/protobuf/option_fields.h"
#include "services/registry/formats/protobuf/options.h"
#include "services/registry/formats/protobuf/package_names.h"
#include "services/registry/formats/protobuf/printer.h"

namespace registry::protobuf {
namespace {

/// Ends the input at the first error, because the parser's recovery from errors can recurse deeper
/// than the text nests.
class TextUntilError : public pb::io::CopyingInputStream, public SyntaxErrorCollector {
  public:
    static constexpr int kBlockBytes = 256;

    explicit TextUntilError(std::string_view text) : remaining_(text) {}

    int Read(void* buffer, int size) override {
        const size_t copied = remaining_.copy(static_cast<char*>(buffer), size);
        remaining_.remove_prefix(copied);
        return static_cast<int>(copied);
    }

    void on_error(int line, int column, std::string_view message) override {
        remaining_ = "";
        status_.Update(base::invalid(
            fmt::format("line {}, column {}: {}", line + 1, column + 1, excerpt(message))));
    }

    const base::Status& status() const { return status_; }

  private:
    std::string_view remaining_;
    base::Status status_;
};

base::Result<pb::FileDescriptorProto> parse_as_protoc(std::string_view text, const Limits& limits) {
    constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
    if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
    RETURN_IF_ERROR(check_tokens(text, limits));
    TextUntilError source(text);
    pb::io::CopyingInputStreamAdaptor input(&source, TextUntilError::kBlockBytes);
    pb::io::Tokenizer tokenizer(&input, &source);
    pb::compiler::Parser parser;
    parser.RecordErrorsTo(&source);
    pb::FileDescriptorProto file;
    const bool parsed = parser.Parse(&tokenizer, &file);
    RETURN_IF_ERROR(source.status());
    if (!parsed) return base::invalid("the text is not a Protobuf schema");
    return file;
}

base::Result<pb::FileDescriptorProto> parse_text(std::string_view text, const Limits& limits) {
    auto file = parse_as_protoc(text, limits);
    if (file.ok()) return file;
    const std::string escaped = escape_packages(text);
    if (escaped == text) return file;
    return parse_as_protoc(escaped, limits);
}

base::Result<pb::FileDescriptorProto> parse_descriptor(const std::string& bytes,
                                                       const Limits& limits, Budget budget,
                                                       const pb::DescriptorPool* definitions) {
    pb::FileDescriptorProto file;
    if (!file.ParseFromString(bytes))
        return base::invalid(
            "the schema is neither a .proto text nor a FileDescriptorProto in base64");
    if (file.syntax() == "editions") return base::invalid(std::string(kEditionsRefusal));
    RETURN_IF_ERROR(check_declarations(file, budget));
    file.clear_source_code_info();
    // protoc leaves none, and nothing has checked their names or bounded their values.
    drop_written_options(file);
    RETURN_IF_ERROR(
        uninterpret_options(file, definitions != nullptr ? *definitions : builtin_pool()));
    ASSIGN_OR_RETURN(const std::string text, print_file(file, KeyOrder::AsParsed));
    auto parsed = parse_text(text, limits);
    if (parsed.ok()) return parsed;
    return base::Status(parsed.status().code(),
                        "in the text of the descriptor, " + base::message(parsed.status()));
}

/// A .proto text is never base64, as each statement has a semicolon or a brace.
std::optional<std::string> from_base64(std::string_view text) {
    std::string bytes;
    if (!absl::Base64Unescape({text.data(), text.size()}, &bytes)) return std::nullopt;
    return bytes;
}

}  // namespace

bool is_base64(std::string_view text) { return from_base64(text).has_value(); }

base::Result<pb::FileDescriptorProto> parse_file(std::string_view text, const Limits& limits,
                                                 Budget& budget,
                                                 const pb::DescriptorPool* definitions) {
    const std::optional<std::string> bytes = from_base64(text);
    ASSIGN_OR_RETURN(
        pb::FileDescriptorProto file,
        bytes ? parse_descriptor(*bytes, limits, budget, definitions) : parse_text(text, limits));
    RETURN_IF_ERROR(check_declarations(file, budget));
    return file;
}

}  // namespace registry::protobuf
