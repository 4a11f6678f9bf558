#pragma once
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "services/registry/core/model.h"

namespace registry {

/// Reads the members of a JSON object, of a record or a request. A member that is null is absent.
/// So is one of the wrong type, which also sets error(). It uses Boost.JSON, as nlohmann's parser
/// is too slow for loading a large registry.
class ObjectReader {
  public:
    /// `storage` must outlive this.
    explicit ObjectReader(std::string_view text, boost::json::storage_ptr storage = {});

    /// The first problem; empty if there was none.
    const std::string& error() const { return error_; }
    void fail(std::string problem);

    /// Valid as long as this reader.
    std::optional<std::string_view> text(std::string_view key);
    std::optional<int32_t> number(std::string_view key);
    std::optional<bool> boolean(std::string_view key);
    std::vector<int32_t> numbers(std::string_view key);
    /// Metadata or a rule set as minified text; empty if it is absent. Clients read their values as
    /// strings, so integers become strings, and other numbers are an error.
    std::string object_text(std::string_view key);
    /// Whether the member is there, and is neither false nor empty.
    bool is_set(std::string_view key) const;

    /// `references`, with kLatest for an absent version.
    std::vector<Reference> references();

  private:
    const boost::json::value* member(std::string_view key, boost::json::kind, const char* expected);

    std::string error_;
    boost::json::value root_;
};

/// The whole text as a decimal number.
std::optional<int32_t> parse_number(std::string_view);

/// Null if `object` is no object, or if the member is absent or null.
const boost::json::value* find_member(const boost::json::value& object, std::string_view key);

}  // namespace registry
