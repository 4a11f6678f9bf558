#include "services/registry/sim/model.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <ranges>

#include "services/registry/core/json_writer.h"
#include "services/registry/core/subject.h"

namespace registry::sim {

namespace {

using Kind = Request::Kind;

std::string library_of(std::string_view subject) { return in_context(context_of(subject), "lib"); }

/// Canonical. Schemas with a reference have another name, so that none is another written inline.
std::string text_of(const Content& content) {
    constexpr std::array kTypes = {"int", "long", "string"};
    return fmt::format(
        R"({{"type":"record","name":"{}","doc":"{}","fields":[{{"name":"a","type":"{}"}}]}})",
        content.reference ? "Referrer" : "Plain", content.doc,
        kTypes.at(static_cast<size_t>(content.type)));
}

bool can_read(const Content& reader, const Content& writer) {
    if ((reader.reference == 0) != (writer.reference == 0)) return false;
    return reader.type == writer.type ||
           (reader.type == Content::Type::int64 && writer.type == Content::Type::int32);
}

std::string registration_body(const Content& content) {
    ObjectWriter body;
    body.text("schema", text_of(content));
    if (content.reference)
        body.json("references", fmt::format(R"([{{"name":"Plain","subject":"lib","version":{}}}])",
                                            content.reference));
    return body.finish();
}

Prediction registered(std::string_view subject, int32_t version, int32_t id) {
    return {0, fmt::format(R"({{"subject":"{}","version":{},"id":{},)", subject, version, id)};
}

}  // namespace

HttpRequest to_http(const Request& request) {
    using enum http::Method;
    const std::string subject = "/subjects/" + request.subject;
    const std::string permanent = request.permanent ? "?permanent=true" : "";
    switch (request.kind) {
        case Kind::register_schema:
            return {post, subject + "/versions", registration_body(request.content)};
        case Kind::delete_version:
            return {del, fmt::format("{}/versions/{}{}", subject, request.version, permanent)};
        case Kind::delete_subject:
            return {del, subject + permanent};
        case Kind::set_config:
            return {put, "/config/" + request.subject,
                    ObjectWriter().text("compatibility", name(request.level)).finish()};
        case Kind::delete_config:
            return {del, "/config/" + request.subject};
        case Kind::set_read_only:
            return {put, "/mode/" + request.subject, R"({"mode":"READONLY"})"};
        case Kind::delete_mode:
            break;
    }
    return {del, "/mode/" + request.subject};
}

Prediction Model::apply(const Request& request) {
    Subject& subject = subjects_[request.subject];
    if (request.kind == Kind::register_schema) return register_schema(request, subject);
    if (request.kind == Kind::delete_mode && !subject.read_only) return {40401};
    if (request.kind == Kind::set_read_only || request.kind == Kind::delete_mode) {
        subject.read_only = request.kind == Kind::set_read_only;
        return {};
    }
    if (subject.read_only) return {42205};
    if (request.kind == Kind::delete_version || request.kind == Kind::delete_subject)
        return delete_versions(request, subject);
    if (request.kind == Kind::delete_config && !subject.level) return {40401};
    subject.level = request.kind == Kind::set_config ? std::optional(request.level) : std::nullopt;
    return {};
}

Prediction Model::register_schema(const Request& request, Subject& subject) {
    const Content& content = request.content;
    const std::map<int32_t, Entry>& library = subjects_[library_of(request.subject)].versions;
    if (content.reference && !library.contains(content.reference)) return {42201};
    for (const auto& [number, entry] : subject.versions) {
        if (!entry.deleted && entry.content == content)
            return registered(request.subject, number, entry.id);
    }
    if (subject.read_only) return {42205};
    if (content.reference && library.at(content.reference).deleted) return {42201};
    if (!is_compatible(subject, content)) return {40901};
    const int32_t id = assign_id(request);
    subject.versions[++subject.highest_version] = {id, content};
    subject.history.push_back({id, content});
    return registered(request.subject, subject.highest_version, id);
}

bool Model::is_compatible(const Subject& subject, const Content& content) {
    const Compatibility level = subject.level.value_or(Compatibility::backward);
    if (level == Compatibility::none) return true;
    for (const auto& [version, old] : std::views::reverse(subject.versions)) {
        if (old.deleted) continue;
        if (level == Compatibility::backward) return can_read(content, old.content);
        if (!can_read(content, old.content) || !can_read(old.content, content)) return false;
    }
    return true;
}

int32_t Model::assign_id(const Request& request) {
    const std::string_view context = context_of(request.subject);
    for (const auto& [name, subject] : subjects_) {
        for (const auto& [number, entry] : subject.versions) {
            if (context_of(name) == context && entry.content == request.content) return entry.id;
        }
    }
    return ++highest_ids_[std::string(context)];
}

bool Model::is_referenced(const Request& request, int32_t version) const {
    for (const auto& [name, subject] : subjects_) {
        if (library_of(name) != request.subject) continue;
        for (const auto& [number, entry] : subject.versions) {
            if (entry.content.reference == version && (request.permanent || !entry.deleted))
                return true;
        }
    }
    return false;
}

Prediction Model::delete_versions(const Request& request, Subject& subject) {
    const bool whole = request.kind == Kind::delete_subject;
    if (subject.versions.empty()) return {40401};
    if (!whole && !subject.versions.contains(request.version)) return {40402};
    std::vector<int32_t> numbers;
    for (const auto& [number, entry] : subject.versions) {
        if (!whole && number != request.version) continue;
        if (request.permanent && !entry.deleted) return {whole ? 40405 : 40407};
        if (request.permanent || !entry.deleted) numbers.push_back(number);
    }
    if (numbers.empty()) return {whole ? 40404 : 40406};
    for (const int32_t number : numbers) {
        if (is_referenced(request, number)) return {42206};
    }
    for (const int32_t number : numbers) {
        subject.versions[number].deleted = true;
        if (request.permanent) subject.versions.erase(number);
    }
    if (subject.versions.empty()) subject.level.reset();
    const std::string list = fmt::format("{}", fmt::join(numbers, ","));
    return {0, whole ? '[' + list + ']' : list};
}

bool Model::was_registered(const Request& request, std::string_view body) const {
    const auto subject = subjects_.find(request.subject);
    if (request.kind != Kind::register_schema || subject == subjects_.end()) return false;
    int32_t number = 0;
    for (const Entry& entry : subject->second.history) {
        const Prediction response = registered(request.subject, ++number, entry.id);
        if (entry.content == request.content && body.starts_with(response.body_start)) return true;
    }
    return false;
}

std::map<int32_t, std::string> Model::texts_by_id(const std::string& subject) const {
    std::map<int32_t, std::string> texts;
    const auto own = subjects_.find(subject);
    if (own == subjects_.end()) return texts;
    for (const auto& [number, entry] : own->second.versions)
        texts[entry.id] = text_of(entry.content);
    const auto namesake = subjects_.find(std::string(name_in_context(subject)));
    if (namesake == own || namesake == subjects_.end()) return texts;
    for (const Entry& entry : namesake->second.history) texts.erase(entry.id);
    return texts;
}

std::string Model::difference(const State& state) const {
    size_t versions = 0;
    for (const auto& [name, subject] : subjects_) {
        versions += subject.versions.size();
        for (const auto& [number, entry] : subject.versions) {
            const Version* found = state.find(name, number);
            if (!found || found->id != entry.id || found->deleted != entry.deleted ||
                found->schema->text != text_of(entry.content))
                return fmt::format("version {} of {} is missing or wrong", number, name);
        }
        const Settings* found = state.settings(name);
        const Settings settings = found ? *found : Settings();
        if (settings.config.value_or(Config()).compatibility != subject.level ||
            settings.mode.has_value() != subject.read_only)
            return fmt::format("the config or mode of {} is wrong", name);
        if (state.highest_version(name) != subject.highest_version)
            return fmt::format("the highest version of {} is wrong", name);
    }
    if (state.counts().versions != versions) return "it has a version that was removed";
    for (const auto& [context, id] : highest_ids_) {
        if (state.highest_id(context) != id)
            return fmt::format("the highest id of context {} is wrong", context);
    }
    return "";
}

}  // namespace registry::sim
