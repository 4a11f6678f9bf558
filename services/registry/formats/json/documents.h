#pragma once
#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "services/registry/formats/json/values.h"

namespace registry::json_schema {

enum class Draft : uint8_t { V4, V6, V7, V2019, V2020 };

/// RFC 3986, section 5.2, for URIs without a fragment. `base` may be relative or empty.
std::string resolve_uri(std::string_view base, std::string_view reference);

/// Finds what a `$ref` names, in a schema and in its references and nowhere else.
class Documents {
  public:
    /// The first is the schema itself, without a name. Both arguments must outlive this.
    base::Status add(std::string_view name, const OrderedJson& document);

    /// The target of the `$ref` in `object`, or null.
    const OrderedJson* find(const OrderedJson& object, std::string_view ref);

    /// Whether the target of this `$dynamicRef` or `$recursiveRef` depends on the path to it.
    bool is_ambiguous(std::string_view dynamic_ref) const;

    /// These take an object of a document that was added.
    Draft draft_of(const OrderedJson& object) const;
    bool is_in_reference(const OrderedJson& object) const;
    /// Such as `customer.json#/properties/email`.
    std::string location(const OrderedJson& object) const;

  private:
    using Index = std::map<std::string_view, const OrderedJson*>;

    /// A document, or a part of one that has its own `$id`.
    struct Resource {
        const OrderedJson* root = nullptr;
        std::string uri;
        Draft draft = Draft::V7;
        std::string_view document_name;
        bool is_reference = false;
        Index anchors;
    };
    struct Place {
        const OrderedJson* parent = nullptr;
        Resource* resource = nullptr;
    };
    /// Only in a schema is "$id" a keyword: not in `properties`, nor in the value of `const`.
    enum class Holds : uint8_t { Schemas, NamedSchemas, Data };

    base::Status index(const OrderedJson& value, Place place, Holds holds);
    base::Status identify(const OrderedJson& schema, Place& place);
    const Resource* find_resource(const Resource& from, std::string_view uri) const;
    const OrderedJson* child(const OrderedJson& parent, const std::string& token);

    std::deque<Resource> resources_;
    std::map<std::string_view, const Resource*> by_name_;
    std::map<std::string, const Resource*> by_uri_;
    /// How often each name is declared. That of a `$recursiveAnchor` is empty.
    std::map<std::string_view, size_t> dynamic_anchors_;
    /// Every object and array has a place.
    std::map<const OrderedJson*, Place> places_;
    /// An object is indexed once a JSON pointer has passed through it.
    std::map<const OrderedJson*, Index> members_;
};

}  // namespace registry::json_schema
