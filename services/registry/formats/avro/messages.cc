#include "services/registry/formats/avro/messages.h"

#include <fmt/core.h>

#include "services/registry/formats/avro/logical.h"

namespace registry::avro {

Incompatibility Messages::type_mismatch(const Type& reader, const Type& writer) const {
    const std::string old_type = type_text(old_of(reader, writer));
    return {.rule = "TYPE_MISMATCH",
            .cause = fmt::format("the type changes from {} to {}, and {} can't be read as {}",
                                 old_type, type_text(new_of(reader, writer)), type_text(writer),
                                 type_text(reader)),
            .remedy = options_.reader_is_new
                          ? fmt::format("keep {}, or use a union of both types", old_type)
                          : fmt::format("keep {}, and add a field for the new type", old_type)};
}

Incompatibility Messages::logical_mismatch(const Type& reader, const Type& writer) const {
    const std::string old_type = logical_text(old_of(reader, writer));
    return {.rule = "LOGICAL_TYPE_CHANGED",
            .cause = fmt::format("the type changes from {} to {}, so {} would misread or reject "
                                 "values of {}",
                                 old_type, logical_text(new_of(reader, writer)), options_.reader(),
                                 options_.writer()),
            .remedy = fmt::format("keep {}, and add a field for the new type", old_type)};
}

Incompatibility Messages::outside_union(const Type& reader, const Type& writer,
                                        const Type& branch) const {
    return {
        .rule = "TYPE_MISMATCH",
        .cause = fmt::format("the type changes from {} to {}, and {} can't read {}",
                             type_text(old_of(reader, writer)), type_text(new_of(reader, writer)),
                             options_.reader(), type_text(branch)),
        .remedy = options_.reader_is_new ? fmt::format("keep a union with {}", type_text(branch))
                                         : fmt::format("keep {}, and add a field for the new type",
                                                       type_text(reader))};
}

Incompatibility Messages::missing_branch(const Type& reader, const Type& writer) const {
    const std::string branch = type_text(writer);
    return {.rule = "MISSING_UNION_BRANCH",
            .cause = fmt::format("{} allows {}, but the union {} of {} can't read it",
                                 options_.writer(), branch, type_text(reader), options_.reader()),
            .remedy = options_.reader_is_new
                          ? fmt::format("add {} to the union", branch)
                          : fmt::format("remove {} here, and add a field for it", branch)};
}

Incompatibility Messages::name_mismatch(const Type& reader, const Type& writer) const {
    const std::string old_name = old_of(reader, writer).name.full();
    // An alias without a dot is in its type's namespace.
    const char* dot = writer.name.space.empty() && !reader.name.space.empty() ? "." : "";
    return {
        .rule = "NAME_MISMATCH",
        .cause = fmt::format("the {} is renamed from {} to {}", kind_name(reader.kind), old_name,
                             new_of(reader, writer).name.full()),
        .remedy = options_.reader_is_new
                      ? fmt::format("keep the name, or add \"aliases\": [\"{}{}\"]", dot, old_name)
                      : "keep the name, or first register a version with the new name among "
                        "its aliases"};
}

Incompatibility Messages::size_mismatch(const Type& reader, const Type& writer) const {
    return {.rule = "FIXED_SIZE_MISMATCH",
            .cause = fmt::format("the size of {} changes from {} to {}", type_text(reader),
                                 old_of(reader, writer).size, new_of(reader, writer).size),
            .remedy = "keep the size, and add a field with another fixed type"};
}

Incompatibility Messages::missing_symbols(const Type& reader,
                                          const std::vector<std::string_view>& symbols) const {
    const bool removed = options_.reader_is_new;
    return {.rule = "MISSING_ENUM_SYMBOLS",
            .cause = fmt::format("the new schema {} {} {} {}, which has no default in {}",
                                 removed ? "removes" : "adds", short_list(symbols),
                                 removed ? "from" : "to", type_text(reader), options_.reader()),
            .remedy = removed
                          ? "keep the symbols, or give the enum a \"default\" symbol"
                          : "first register a version that gives the enum a \"default\" symbol"};
}

Incompatibility Messages::missing_default() const {
    constexpr const char* kRule = "READER_FIELD_MISSING_DEFAULT_VALUE";
    if (options_.reader_is_new)
        return {.rule = kRule,
                .cause = "the new schema adds this field without a default",
                .remedy =
                    "give it a \"default\", or if it was renamed, put its old name in "
                    "\"aliases\""};
    return {.rule = kRule,
            .cause = "the new schema removes this field, which has no default in the old schema",
            .remedy = "keep the field, or first register a version that gives it a \"default\""};
}

Incompatibility Messages::ambiguous_field(const std::vector<std::string_view>& matches) const {
    return {.rule = "AMBIGUOUS_FIELD_ALIAS",
            .cause = fmt::format("with its aliases, this field matches several fields of {}: {}",
                                 options_.writer(), short_list(matches)),
            .remedy = options_.reader_is_new ? "remove aliases until only one field matches"
                                             : "keep only one of those fields"};
}

}  // namespace registry::avro
