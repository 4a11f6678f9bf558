#pragma once
#include "services/registry/formats/avro/types.h"
#include "services/registry/formats/schema.h"

namespace registry::avro {

/// The rule, cause and remedy of each incompatibility; the caller adds the path. The user can
/// change only the new schema, so a remedy depends on whether that is the reader or the writer.
class Messages {
  public:
    explicit Messages(const CompareOptions& options) : options_(options) {}

    Incompatibility type_mismatch(const Type& reader, const Type& writer) const;
    Incompatibility logical_mismatch(const Type& reader, const Type& writer) const;
    /// `reader` is not a union, and can't read this `branch` of `writer`.
    Incompatibility outside_union(const Type& reader, const Type& writer, const Type& branch) const;
    Incompatibility missing_branch(const Type& reader, const Type& writer) const;
    Incompatibility name_mismatch(const Type& reader, const Type& writer) const;
    Incompatibility size_mismatch(const Type& reader, const Type& writer) const;
    Incompatibility missing_symbols(const Type& reader,
                                    const std::vector<std::string_view>& symbols) const;
    Incompatibility missing_default() const;
    Incompatibility ambiguous_field(const std::vector<std::string_view>& matches) const;

  private:
    template <class T>
    const T& old_of(const T& reader, const T& writer) const {
        return options_.reader_is_new ? writer : reader;
    }
    template <class T>
    const T& new_of(const T& reader, const T& writer) const {
        return old_of(writer, reader);
    }

    CompareOptions options_;
};

}  // namespace registry::avro
