#include "services/registry/core/state.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "services/registry/core/records.h"
#include "services/registry/core/shared_set.h"
#include "services/registry/core/subject.h"

namespace registry {

namespace {

struct Row : Version {
    /// The order of the records, from 1. If another registry gave an id twice, the first one
    /// counts.
    uint64_t sequence = 0;
};
using RowPtr = std::shared_ptr<const Row>;

struct BySubject {
    using Key = std::pair<std::string_view, int32_t>;
    Key operator()(const RowPtr& row) const { return {row->subject, row->number}; }
};

struct ById {
    using Key = std::tuple<int32_t, std::string_view, uint64_t>;
    Key operator()(const RowPtr& row) const {
        return {row->id, context_of(row->subject), row->sequence};
    }
};

/// The first bytes of a GUID. Kept in the index, so that a search follows no pointers.
uint64_t guid_prefix(const Guid& guid) {
    uint64_t prefix = 0;
    for (size_t i = 0; i < sizeof prefix; ++i) prefix = prefix << 8 | guid[i];
    return prefix;
}

struct GuidEntry {
    using Key = std::pair<uint64_t, uint64_t>;  // prefix, sequence
    Key key;
    RowPtr row;
};
struct ByGuid {
    GuidEntry::Key operator()(const GuidEntry& entry) const { return entry.key; }
};

struct Link {
    std::string subject;
    int32_t number = 0;
    RowPtr referrer;
};
struct ByTarget {
    using Key = std::tuple<std::string_view, int32_t, uint64_t>;
    Key operator()(const Link& link) const {
        return {link.subject, link.number, link.referrer->sequence};
    }
};

struct ByScope {
    std::string_view operator()(const Settings& settings) const { return settings.scope; }
};

struct ContextEntry {
    std::string name;
    int32_t highest_id = 0;
};
struct ByName {
    std::string_view operator()(const ContextEntry& context) const { return context.name; }
};

/// A chunk of a SharedSet is split into halves.
constexpr size_t kSettingsOverhead = 2 * sizeof(Settings);

}  // namespace

struct State::Tables {
    SharedSet<RowPtr, BySubject> by_subject;
    SharedSet<RowPtr, ById> by_id;
    SharedSet<GuidEntry, ByGuid> by_guid;
    SharedSet<Link, ByTarget> links;
    SharedSet<Settings, ByScope> settings;
    SharedSet<ContextEntry, ByName> contexts;
    Counts counts;
    uint64_t sequence = 0;

    const Row* find_by_id(std::string_view context, int32_t id, Predicate accept) const {
        for (auto at = by_id.lower_bound(ById::Key{id, context, 0}); at; ++at) {
            const Row& row = **at;
            if (row.id != id || context_of(row.subject) != context) break;
            if (accept(row)) return &row;
        }
        return nullptr;
    }

    bool has_subject(std::string_view subject) const {
        const auto at = by_subject.lower_bound(BySubject::Key{subject, 0});
        return at && (*at)->subject == subject;
    }

    /// Owning, so that the caller can change the tables while it iterates.
    std::vector<RowPtr> rows_of(std::string_view subject) const {
        std::vector<RowPtr> rows;
        for (auto at = by_subject.lower_bound(BySubject::Key{subject, 0});
             at && (*at)->subject == subject; ++at)
            rows.push_back(*at);
        return rows;
    }

    const Version* find_in_subject(std::string_view subject, Predicate matches) const {
        const Version* deleted = nullptr;
        for (auto at = by_subject.lower_bound(BySubject::Key{subject, 0});
             at && (*at)->subject == subject; ++at) {
            const Row& row = **at;
            if (!matches(row)) continue;
            if (!row.deleted) return &row;
            deleted = &row;
        }
        return deleted;
    }

    /// The subject must not have this version.
    void insert(Row added) {
        const Row* twin = find_by_id(context_of(added.subject), added.id, [&](const Version& v) {
            return same_content(*v.schema, *added.schema);
        });
        if (twin) {
            added.schema = twin->schema;
        } else {
            ++counts.schemas;
            counts.bytes += text_bytes(*added.schema);
            counts.memory_bytes += schema_memory(*added.schema);
        }
        counts.memory_bytes += version_memory(added);
        if (!has_subject(added.subject)) ++counts.subjects;
        if (added.deleted) ++counts.deleted_versions;
        const auto row = std::make_shared<const Row>(std::move(added));
        by_subject.put(row);
        by_id.put(row);
        by_guid.put({{guid_prefix(row->schema->guid), row->sequence}, row});
        for (const Reference& reference : row->schema->references)
            links.put(
                {referenced_subject(row->subject, reference.subject), reference.version, row});
    }

    void erase(std::string_view subject, int32_t number) {
        const RowPtr* found = by_subject.find(BySubject::Key{subject, number});
        if (!found) return;
        const RowPtr row = *found;  // NOLINT(performance-unnecessary-copy-initialization): erased
        by_subject.erase(BySubject{}(row));
        by_id.erase(ById{}(row));
        by_guid.erase(GuidEntry::Key{guid_prefix(row->schema->guid), row->sequence});
        for (const Reference& reference : row->schema->references) {
            const std::string target = referenced_subject(row->subject, reference.subject);
            links.erase(ByTarget::Key{target, reference.version, row->sequence});
        }
        counts.memory_bytes -= version_memory(*row);
        if (row->deleted) --counts.deleted_versions;
        if (!has_subject(row->subject)) --counts.subjects;
        const auto shares_schema = [&](const Version& v) { return v.schema == row->schema; };
        if (!find_by_id(context_of(row->subject), row->id, shares_schema)) {
            --counts.schemas;
            counts.bytes -= text_bytes(*row->schema);
            counts.memory_bytes -= schema_memory(*row->schema);
        }
    }

    Settings settings_of(const std::string& scope) const {
        const Settings* found = settings.find(std::string_view(scope));
        return found ? *found : Settings{.scope = scope};
    }

    void put_settings(Settings changed) {
        if (!settings.find(std::string_view(changed.scope)))
            counts.memory_bytes += kSettingsOverhead + changed.scope.size();
        settings.put(std::move(changed));
    }

    void raise_highest_id(std::string_view context, int32_t id) {
        const ContextEntry* found = contexts.find(context);
        if (id > (found ? found->highest_id : 0)) contexts.put({std::string(context), id});
    }

    void apply(std::monostate) {}

    void apply(Version& version) {
        raise_highest_id(context_of(version.subject), version.id);
        erase(version.subject, version.number);
        insert({std::move(version), ++sequence});
    }

    void apply(const VersionRemoved& removed) {
        erase(removed.subject, removed.number);
        // Another registry writes no Summary.
        Settings changed = settings_of(removed.subject);
        changed.highest_version = std::max(changed.highest_version, removed.number);
        put_settings(std::move(changed));
    }

    void apply(const ConfigChanged& change) {
        Settings changed = settings_of(change.scope);
        changed.config = change.config;
        put_settings(std::move(changed));
    }

    void apply(const ModeChanged& change) {
        Settings changed = settings_of(change.scope);
        changed.mode = change.mode;
        put_settings(std::move(changed));
    }

    void apply(const SubjectDeleted& deletion) {
        for (const RowPtr& row : rows_of(deletion.subject)) {
            if (row->deleted || row->number > deletion.through) continue;
            Row changed = *row;
            changed.deleted = true;
            erase(row->subject, row->number);
            insert(std::move(changed));
        }
    }

    void apply(const ScopeCleared& cleared) {
        std::vector<VersionRemoved> removed;
        for (auto at = by_subject.lower_bound(BySubject::Key{cleared.scope, 0});
             at && (*at)->subject.starts_with(cleared.scope); ++at) {
            const Row& row = **at;
            if (row.deleted && is_in_scope(row.subject, cleared.scope))
                removed.push_back({row.subject, row.number});
        }
        for (const VersionRemoved& version : removed) apply(version);
    }

    void apply(const Summary& summary) {
        raise_highest_id(context_of(summary.scope), summary.highest_id);
        for (const RowPtr& row : rows_of(summary.scope)) {
            if (!std::binary_search(summary.versions.begin(), summary.versions.end(), row->number))
                erase(row->subject, row->number);
        }
        Settings changed = settings_of(summary.scope);
        changed.highest_version = std::max(changed.highest_version, summary.highest_version);
        if (!summary.has_config) changed.config.reset();
        if (!summary.has_mode) changed.mode.reset();
        put_settings(std::move(changed));
    }
};

State::State() : tables_(std::make_unique<Tables>()) {}
State::State(std::unique_ptr<Tables> tables) : tables_(std::move(tables)) {}
State::State(State&&) noexcept = default;
State& State::operator=(State&&) noexcept = default;
State::~State() = default;

base::Status State::apply(std::string_view key, std::optional<std::string_view> value) {
    ASSIGN_OR_RETURN(Change change, decode_record(key, value));
    std::visit([this](auto& alternative) { tables_->apply(alternative); }, change);
    return base::ok();
}

Snapshot State::snapshot() {
    Tables& own = *tables_;
    return std::make_shared<const State>(State(std::make_unique<Tables>(
        Tables{own.by_subject.snapshot(), own.by_id.snapshot(), own.by_guid.snapshot(),
               own.links.snapshot(), own.settings.snapshot(), own.contexts.snapshot(), own.counts,
               own.sequence})));
}

const Version* State::find(std::string_view subject, int32_t number) const {
    const RowPtr* row = tables_->by_subject.find(BySubject::Key{subject, number});
    return row ? row->get() : nullptr;
}

std::vector<const Version*> State::versions(std::string_view subject) const {
    std::vector<const Version*> result;
    tables_->find_in_subject(subject, [&](const Version& version) {
        result.push_back(&version);
        return false;
    });
    return result;
}

const Version* State::find_in_subject(std::string_view subject, int32_t id) const {
    return tables_->find_in_subject(subject, [&](const Version& v) { return v.id == id; });
}

const Version* State::find_in_subject(std::string_view subject, const Guid& guid) const {
    return tables_->find_in_subject(subject,
                                    [&](const Version& v) { return v.schema->guid == guid; });
}

const Version* State::find_by_id(std::string_view context, int32_t id, Predicate accept) const {
    return tables_->find_by_id(context, id, accept);
}

const Version* State::find_by_guid(const Guid& guid, Predicate accept) const {
    const uint64_t prefix = guid_prefix(guid);
    for (auto at = tables_->by_guid.lower_bound(GuidEntry::Key{prefix, 0});
         at && (*at).key.first == prefix; ++at) {
        const Row& row = *(*at).row;
        if (row.schema->guid == guid && accept(row)) return &row;
    }
    return nullptr;
}

const Version* State::find_by_prefix(std::string_view prefix, Predicate accept) const {
    for (auto at = tables_->by_subject.lower_bound(BySubject::Key{prefix, 0});
         at && (*at)->subject.starts_with(prefix); ++at) {
        if (accept(**at)) return (*at).get();
    }
    return nullptr;
}

const Version* State::find_referrer(const Version& target, Predicate accept) const {
    for (auto at = tables_->links.lower_bound(ByTarget::Key{target.subject, target.number, 0}); at;
         ++at) {
        const Link& link = *at;
        if (link.subject != target.subject || link.number != target.number) break;
        if (accept(*link.referrer)) return link.referrer.get();
    }
    return nullptr;
}

const Settings* State::settings(std::string_view scope) const {
    return tables_->settings.find(scope);
}

std::vector<const Settings*> State::settings_by_prefix(std::string_view prefix) const {
    std::vector<const Settings*> found;
    for (auto at = tables_->settings.lower_bound(prefix); at && (*at).scope.starts_with(prefix);
         ++at)
        found.push_back(&*at);
    return found;
}

int32_t State::highest_id(std::string_view context) const {
    const ContextEntry* found = tables_->contexts.find(context);
    return found ? found->highest_id : 0;
}

int32_t State::highest_version(std::string_view subject) const {
    const Settings* own = settings(subject);
    const std::vector<const Version*> existing = versions(subject);
    return std::max(own ? own->highest_version : 0, existing.empty() ? 0 : existing.back()->number);
}

std::vector<std::string> State::contexts() const {
    std::vector<std::string> names = {std::string(kDefaultContext)};
    for (auto at = tables_->contexts.lower_bound(std::string_view()); at; ++at) {
        if ((*at).name != kDefaultContext) names.push_back((*at).name);
    }
    return names;
}

State::Counts State::counts() const {
    Counts counts = tables_->counts;
    counts.versions = tables_->by_subject.size();
    counts.settings = tables_->settings.size();
    return counts;
}

}  // namespace registry
