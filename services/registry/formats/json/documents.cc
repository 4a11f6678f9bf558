#include "services/registry/formats/json/documents.h"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>
#include <vector>

#include "absl/strings/str_replace.h"
#include "common/io/http/target.h"

namespace registry::json_schema {
namespace {

/// Together they bound the memory of all URIs.
constexpr size_t kMaxUriBytes = 1024;
constexpr size_t kMaxResources = 10'000;

std::string_view before(std::string_view text, char separator) {
    return text.substr(0, text.find(separator));
}

std::string_view fragment_of(std::string_view uri) {
    return uri.substr(std::min(before(uri, '#').size() + 1, uri.size()));
}

/// "./a.json#/b" names the same document as "a.json".
std::string_view document_name_of(std::string_view ref) {
    return before(ref.starts_with("./") ? ref.substr(2) : ref, '#');
}

std::vector<std::string_view> segments_of(std::string_view path) {
    std::vector<std::string_view> segments{before(path, '/')};
    while (segments.back().size() < path.size()) {
        path.remove_prefix(segments.back().size() + 1);
        segments.push_back(before(path, '/'));
    }
    return segments;
}

/// With its colon; 0 for a relative reference.
size_t scheme_length(std::string_view uri) {
    const size_t end = uri.find_first_of(":/?");
    return end != std::string_view::npos && uri[end] == ':' ? end + 1 : 0;
}

std::string without_dot_segments(std::string_view path) {
    std::string out = path.starts_with('/') ? "/" : "";
    const size_t root = out.size();
    const std::vector<std::string_view> segments = segments_of(path.substr(root));
    for (const std::string_view& segment : segments) {
        if (segment == ".." && out.size() > root) {
            out.pop_back();
            out.resize(out.rfind('/') + 1);
        } else if (segment != "." && segment != "..") {
            out += segment;
            if (&segment != &segments.back()) out += '/';
        }
    }
    return out;
}

std::string_view string_member(const OrderedJson& object, std::string_view key) {
    const OrderedJson* member = find_member(object, key);
    return member && member->is_string() ? text_of(*member) : std::string_view();
}

Draft declared_draft(const OrderedJson& schema, Draft inherited) {
    constexpr std::pair<std::string_view, Draft> kDrafts[] = {{"/draft-04/", Draft::V4},
                                                              {"/draft-06/", Draft::V6},
                                                              {"/draft-07/", Draft::V7},
                                                              {"/2019-09/", Draft::V2019},
                                                              {"/2020-12/", Draft::V2020}};
    const std::string_view uri = string_member(schema, "$schema");
    for (const auto& [name, draft] : kDrafts)
        if (uri.find(name) != std::string_view::npos) return draft;
    return inherited;
}

bool holds_data(std::string_view keyword) {
    return keyword == "enum" || keyword == "const" || keyword == "default" || keyword == "examples";
}

bool holds_named_schemas(std::string_view keyword) {
    return keyword == "properties" || keyword == "patternProperties" || keyword == "definitions" ||
           keyword == "$defs" || keyword == "dependencies" || keyword == "dependentSchemas";
}

}  // namespace

std::string resolve_uri(std::string_view base, std::string_view reference) {
    if (reference.empty()) return std::string(base);
    if (scheme_length(reference) > 0) return std::string(reference);
    size_t origin = scheme_length(base);
    if (reference.starts_with("//")) return std::string(base.substr(0, origin)).append(reference);
    const bool has_host = base.substr(origin).starts_with("//");
    if (has_host) origin += 2 + before(base.substr(origin + 2), '/').size();
    std::string path;
    if (!reference.starts_with('/')) {
        path = before(base.substr(origin), '?');
        path.resize(path.rfind('/') + 1);
        if (path.empty() && has_host) path = "/";
    }
    return std::string(base.substr(0, origin)) + without_dot_segments(path.append(reference));
}

base::Status Documents::add(std::string_view name, const OrderedJson& document) {
    Resource resource{.root = &document, .document_name = name};
    if (!resources_.empty()) {
        resource.is_reference = true;
        resource.uri = resolve_uri(resources_.front().uri, before(name, '#'));
        resource.draft = resources_.front().draft;
    }
    resource.draft = declared_draft(document, resource.draft);
    Resource& added = resources_.emplace_back(std::move(resource));
    by_uri_.emplace(added.uri, &added);
    if (added.is_reference) by_name_.emplace(document_name_of(name), &added);
    return index(document, Place{.resource = &added}, Holds::Schemas);
}

base::Status Documents::index(const OrderedJson& value, Place place, Holds holds) {
    if (!value.is_structured()) return base::ok();
    if (value.is_object() && holds == Holds::Schemas) RETURN_IF_ERROR(identify(value, place));
    places_.emplace(&value, place);
    const Place inside{&value, place.resource};
    if (value.is_array()) {
        for (const OrderedJson& element : elements(value))
            RETURN_IF_ERROR(index(element, inside, holds));
        return base::ok();
    }
    for (const auto& [key, member] : members(value)) {
        Holds inner = holds == Holds::Data ? Holds::Data : Holds::Schemas;
        if (holds == Holds::Schemas && holds_data(key)) inner = Holds::Data;
        if (holds == Holds::Schemas && holds_named_schemas(key)) inner = Holds::NamedSchemas;
        RETURN_IF_ERROR(index(member, inside, inner));
    }
    return base::ok();
}

base::Status Documents::identify(const OrderedJson& schema, Place& place) {
    const Draft draft = place.resource->draft;
    if (place.parent && draft <= Draft::V7 && find_member(schema, "$ref")) return base::ok();
    const std::string_view id = string_member(schema, draft == Draft::V4 ? "id" : "$id");
    if (!before(id, '#').empty()) {
        std::string uri = resolve_uri(place.resource->uri, before(id, '#'));
        if (place.parent)
            place.resource =
                &resources_.emplace_back(Resource{.root = &schema,
                                                  .draft = declared_draft(schema, draft),
                                                  .document_name = place.resource->document_name,
                                                  .is_reference = place.resource->is_reference});
        by_uri_.emplace(uri, place.resource);
        place.resource->uri = std::move(uri);
    }
    if (place.resource->uri.size() > kMaxUriBytes)
        return base::exhausted(fmt::format("the URI {} is longer than the limit of {} bytes",
                                           quoted_name(place.resource->uri), kMaxUriBytes));
    if (resources_.size() > kMaxResources)
        return base::exhausted(
            fmt::format("more than {} parts of the schema have their own \"$id\"", kMaxResources));
    if (find_member(schema, "$dynamicAnchor") || find_member(schema, "$recursiveAnchor"))
        ++dynamic_anchors_[string_member(schema, "$dynamicAnchor")];
    for (const std::string_view anchor : {fragment_of(id), string_member(schema, "$anchor"),
                                          string_member(schema, "$dynamicAnchor")})
        if (!anchor.empty()) place.resource->anchors.emplace(anchor, &schema);
    return base::ok();
}

const Documents::Resource* Documents::find_resource(const Resource& from,
                                                    std::string_view uri) const {
    if (uri.empty()) return &from;
    if (const auto named = by_name_.find(document_name_of(uri)); named != by_name_.end())
        return named->second;
    const auto found = by_uri_.find(resolve_uri(from.uri, uri));
    return found == by_uri_.end() ? nullptr : found->second;
}

const OrderedJson* Documents::child(const OrderedJson& parent, const std::string& token) {
    if (parent.is_array()) {
        size_t position = parent.size();
        const char* end = token.data() + token.size();
        if (std::from_chars(token.data(), end, position).ptr != end) return nullptr;
        return position < parent.size() ? &parent[position] : nullptr;
    }
    if (!parent.is_object()) return nullptr;
    Index& by_key = members_[&parent];
    if (by_key.empty())
        for (const auto& [key, member] : members(parent)) by_key.emplace(key, &member);
    const auto found = by_key.find(token);
    return found == by_key.end() ? nullptr : found->second;
}

const OrderedJson* Documents::find(const OrderedJson& object, std::string_view ref) {
    const Resource* resource = find_resource(*places_.at(&object).resource, before(ref, '#'));
    if (!resource) return nullptr;
    const std::string_view encoded = fragment_of(ref);
    const std::string fragment = http::percent_decode(encoded).value_or(std::string(encoded));
    if (fragment.empty()) return resource->root;
    if (!fragment.starts_with('/')) {
        const auto anchor = resource->anchors.find(fragment);
        return anchor == resource->anchors.end() ? nullptr : anchor->second;
    }
    const OrderedJson* target = resource->root;
    for (const std::string_view token : segments_of(std::string_view(fragment).substr(1))) {
        target =
            child(*target, absl::StrReplaceAll(std::string(token), {{"~1", "/"}, {"~0", "~"}}));
        if (!target) break;
    }
    return target;
}

bool Documents::is_ambiguous(std::string_view dynamic_ref) const {
    const auto declared = dynamic_anchors_.find(fragment_of(dynamic_ref));
    return declared != dynamic_anchors_.end() && declared->second > 1;
}

Draft Documents::draft_of(const OrderedJson& object) const {
    return places_.at(&object).resource->draft;
}

bool Documents::is_in_reference(const OrderedJson& object) const {
    return places_.at(&object).resource->is_reference;
}

std::string Documents::location(const OrderedJson& object) const {
    const Place& place = places_.at(&object);
    if (!place.parent) return shortened(place.resource->document_name) + "#";
    std::string path = location(*place.parent) + "/";
    if (place.parent->is_array())
        return path + std::to_string(&object - elements(*place.parent).data());
    for (const auto& [key, member] : members(*place.parent))
        if (&member == &object) path += shortened(key);
    return path;
}

}  // namespace registry::json_schema
