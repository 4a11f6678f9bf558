#pragma once
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "broker/access/principal.h"
#include "broker/console/json.h"
#include "common/base/function.h"
#include "common/io/shard.h"
#include "services/registry/formats/schema.h"

namespace broker {
class SchemaRegistry;
}

namespace broker::console {

using ParsedSchemas = std::map<int32_t, base::Result<registry::SchemaPtr>>;

/// Reads the schema registry as the console's user, through its REST API, which checks the ACLs.
/// Used on the monitor's shard, where the callbacks run too; cheap to copy.
class RegistrySession {
  public:
    using Responses = std::vector<http::Response>;

    /// `*schemas` is null if the broker has no registry, and once the broker stops.
    RegistrySession(std::shared_ptr<SchemaRegistry*> schemas, io::Shards& monitor_shards,
                    std::shared_ptr<const Principal> principal, std::string peer);

    /// Sends a GET for each target at once. The responses are in the same order.
    void get(const std::vector<std::string>& targets, base::Function<void(Responses)> done) const;
    /// Fetches and parses schemas of the default context.
    void parse(const std::vector<int32_t>& ids, base::Function<void(ParsedSchemas)> done) const;

    /// Runs `work` on the thread pool, and then `done` with its result.
    template <class Work, class Done>
    void compute(Work work, Done done) const {
        shards_->block(
            [shards = shards_, work = std::move(work), done = std::move(done)]() mutable {
                shards->at(0).post([result = work(), done = std::move(done)]() mutable {
                    done(std::move(result));
                });
            });
    }

  private:
    /// The user may read this id.
    void parse_one(int32_t id, base::Function<void(base::Result<registry::SchemaPtr>)> done) const;

    std::shared_ptr<SchemaRegistry*> schemas_;
    io::Shards* shards_;
    std::shared_ptr<const Principal> principal_;
    std::string peer_;
};

/// The body of a successful response, or the registry's error.
base::Result<Json> registry_json(const http::Response&);

}  // namespace broker::console
