#pragma once
#include <functional>
#include <string>
#include <vector>

#include "base/status.h"
#include "registry/formats/json_text.h"
#include "registry/formats/protobuf/library.h"

/// Options are kept as written ("uninterpreted"), because Confluent's registry accepts options that
/// no import defines, and serializers rely on that. Only the built-in ones are ever interpreted:
/// those of descriptor.proto and of confluent/meta.proto.
namespace registry::protobuf {

/// Calls `visit` with each FileOptions, FieldOptions and so on that `proto` has, at any depth.
void for_each_options(pb::Message& proto, const std::function<void(pb::Message&)>& visit);

/// The uninterpreted options of a FileOptions, FieldOptions and so on.
Repeated<pb::UninterpretedOption>& written_options(pb::Message& options);

/// Turns the valid built-in options into fields, and leaves the others.
void interpret_options(pb::Message& options);
/// Turns the built-in options that are fields into uninterpreted ones, and drops unknown fields.
void uninterpret_options(pb::Message& options);

/// `packed`, or `(confluent.field_meta).doc`.
std::string option_name(const pb::UninterpretedOption& option);
/// A message or a list has several lines. Fails if the value is malformed or nests too deeply.
base::Result<std::string> option_value(const pb::UninterpretedOption& option, KeyOrder order);

/// In quotes, and valid UTF-8.
std::string string_literal(std::string_view bytes);
/// `items` between two brackets, each on an indented line.
std::string bracketed_lines(char open, const std::vector<std::string>& items, char close);

}  // namespace registry::protobuf
