#pragma once
#include <functional>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "services/registry/formats/json_text.h"
#include "services/registry/formats/protobuf/library.h"

/// Options are kept as written ("uninterpreted"), because Confluent's registry accepts options that
/// no import defines, and serializers rely on that. option_fields.h converts the defined ones.
namespace registry::protobuf {

/// `scope` is the full name of the enclosing message, or the package.
using OptionsVisitor = std::function<void(pb::Message& options, const std::string& scope)>;
/// Calls `visit` with each FileOptions, FieldOptions and so on that `file` has, at any depth.
void for_each_options(pb::FileDescriptorProto& file, const OptionsVisitor& visit);

/// The uninterpreted options of a FileOptions, FieldOptions and so on.
Repeated<pb::UninterpretedOption>& written_options(pb::Message& options);
void drop_written_options(pb::FileDescriptorProto& file);

/// `packed`, or `(confluent.field_meta).doc`.
std::string option_name(const pb::UninterpretedOption& option);
/// A message or a list has several lines. Fails if the value is malformed or nests too deeply.
base::Result<std::string> option_value(const pb::UninterpretedOption& option, KeyOrder order);

/// The shortest one that parses back to `value`.
std::string real_literal(double value);
std::string real_literal(float value);
/// In quotes, and valid UTF-8.
std::string string_literal(std::string_view bytes);
/// `items` between two brackets, each on an indented line.
std::string bracketed_lines(char open, const std::vector<std::string>& items, char close);

}  // namespace registry::protobuf
