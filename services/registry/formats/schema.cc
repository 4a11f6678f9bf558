#include "services/registry/formats/schema.h"

#include <fmt/core.h>

namespace registry {

std::string_view type_name(SchemaType type) {
    if (type == SchemaType::Avro) return "AVRO";
    return type == SchemaType::Protobuf ? "PROTOBUF" : "JSON";
}

std::optional<SchemaType> type_named(std::string_view name) {
    for (SchemaType type : {SchemaType::Avro, SchemaType::Protobuf, SchemaType::Json})
        if (type_name(type) == name) return type;
    return std::nullopt;
}

base::Status out_of_time(const base::TimeLimit& time) {
    return base::exhausted(fmt::format("it takes more than {:.1f} s of CPU time", time.seconds()));
}

base::Status Budget::error() const {
    if (is_out_of_time()) return out_of_time(*time_);
    return base::exhausted(
        fmt::format("comparing the schemas takes more than {} steps; simplify the schema, or set "
                    "the subject's compatibility to NONE",
                    limit_));
}

std::string describe(const Incompatibility& incompatibility) {
    return fmt::format("{}: {}; {} ({})", incompatibility.path, incompatibility.cause,
                       incompatibility.remedy, incompatibility.rule);
}

base::Result<Incompatibilities> Schema::incompatibilities(const Schema& writer,
                                                          const CompareOptions& options,
                                                          Budget& budget) const {
    if (type() == writer.type()) return compare(writer, options, budget);
    return Incompatibilities{
        {.rule = "SCHEMA_TYPE_CHANGED",
         .path = "schemaType",
         .cause = fmt::format("{} is {}, but {} is {}", options.reader(), type_name(type()),
                              options.writer(), type_name(writer.type())),
         .remedy = "use another subject, or set this one's compatibility to NONE"}};
}

}  // namespace registry
