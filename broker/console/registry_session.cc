#include "broker/console/registry_session.h"

#include <utility>

#include "broker/schema_registry.h"
#include "services/registry/core/subject.h"
#include "services/registry/remote/resources.h"

namespace broker::console {

namespace {

/// Passes `results` on when the last of the operations that fill them has finished.
template <class Results>
class Gathering : public std::enable_shared_from_this<Gathering<Results>> {
  public:
    Gathering(io::Shards& shards, Results results, base::Function<void(Results)> done)
        : shards_(shards), results_(std::move(results)), done_(std::move(done)) {}

    /// The callback for one result, which any thread may call.
    template <class Key>
    auto callback_for(Key key) {
        ++pending_;
        return [self = this->shared_from_this(), key](auto result) {
            self->shards_.at(0).post([self, key, result = std::move(result)]() mutable {
                self->results_[key] = std::move(result);
                self->finish_one();
            });
        };
    }
    /// Also to be called once after the last callback_for().
    void finish_one() {
        // Moved out, so that its captures end on the shard, whichever thread releases this last.
        if (--pending_ == 0) std::exchange(done_, nullptr)(std::move(results_));
    }

  private:
    io::Shards& shards_;
    Results results_;
    base::Function<void(Results)> done_;
    size_t pending_ = 1;
};

}  // namespace

RegistrySession::RegistrySession(std::shared_ptr<SchemaRegistry*> schemas,
                                 io::Shards& monitor_shards,
                                 std::shared_ptr<const Principal> principal, std::string peer)
    : schemas_(std::move(schemas)),
      shards_(&monitor_shards),
      principal_(std::move(principal)),
      peer_(std::move(peer)) {}

void RegistrySession::get(const std::vector<std::string>& targets,
                          base::Function<void(Responses)> done) const {
    Responses responses(targets.size(), {.status = 503});
    if (*schemas_ == nullptr) return done(std::move(responses));
    const auto all =
        std::make_shared<Gathering<Responses>>(*shards_, std::move(responses), std::move(done));
    for (size_t i = 0; i < targets.size(); ++i) {
        http::Request request;
        request.raw_target = targets[i];
        request.peer = peer_;
        (*schemas_)->handle(request, principal_, all->callback_for(i));
    }
    all->finish_one();
}

void RegistrySession::parse(const std::vector<int32_t>& ids,
                            base::Function<void(ParsedSchemas)> done) const {
    std::vector<std::string> targets;
    // The format needs READ on the references too, whose types a decoded record shows.
    for (const int32_t id : ids)
        targets.push_back(registry::remote::id_path(id, registry::kDefaultContext) +
                          "?format=resolved");
    get(targets, [self = *this, ids, done = std::move(done)](const Responses& found) mutable {
        const auto all = std::make_shared<Gathering<ParsedSchemas>>(*self.shards_, ParsedSchemas(),
                                                                    std::move(done));
        for (size_t i = 0; i < ids.size(); ++i) {
            if (found[i].status == 200) self.parse_one(ids[i], all->callback_for(ids[i]));
            else all->callback_for(ids[i])(registry_json(found[i]).status());
        }
        all->finish_one();
    });
}

void RegistrySession::parse_one(
    int32_t id, base::Function<void(base::Result<registry::SchemaPtr>)> done) const {
    const registry::Snapshot state = *schemas_ == nullptr ? nullptr : (*schemas_)->snapshot();
    const auto any = [](const registry::Version&) { return true; };
    const auto* version = state ? state->find_by_id(registry::kDefaultContext, id, any) : nullptr;
    if (version == nullptr) return done(base::not_found("the schema is no longer available"));
    (*schemas_)->parse(state, *version, std::move(done));
}

base::Result<Json> registry_json(const http::Response& response) {
    auto json = registry::remote::parse_response(response.body);
    if (response.status == 200) return json;
    std::string reason = json.ok() ? registry::remote::text_field(*json, "message") : "";
    if (reason.empty()) reason = "the schema registry is not available";
    if (response.status == 403) return absl::PermissionDeniedError(reason);
    if (response.status == 404) return base::not_found(reason);
    return response.status < 500 ? base::invalid(reason) : base::unavailable(reason);
}

}  // namespace broker::console
