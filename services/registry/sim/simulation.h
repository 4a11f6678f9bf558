#pragma once
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/base/sim/world.h"
#include "services/registry/api/api.h"
#include "services/registry/sim/model.h"

namespace registry::sim {

struct Totals {
    uint64_t requests = 0;
    uint64_t appends = 0;
    uint64_t conflicts = 0;
    uint64_t lost_responses = 0;
    uint64_t restarts = 0;
    uint64_t missed_tombstones = 0;
    uint64_t stale_responses = 0;
};

/// Brokers that follow one compacted log, and race to append their decisions on condition that it
/// has not grown. They lose appends and responses, restart, and fall behind the cleaner. Every
/// response, and the state of every broker that has caught up, must be the model's. A broker that
/// is cut off may respond as the model once did, but never pair an id with another schema.
class Simulation {
  public:
    Simulation(uint64_t seed, bool trace) : world_(seed, trace) {}

    /// The first violation.
    std::optional<std::string> run();
    const Totals& totals() const { return totals_; }

  private:
    struct Broker {
        State state;
        SchemaCache cache = SchemaCache();
        int64_t next_offset = 0;
        int incarnation = 0;
        bool loaded = false;  // it has reached the end of the log at least once
        base::InstantMs isolated_until = 0;
    };
    /// A request at one incarnation of a broker.
    struct Attempt {
        Request request;
        size_t broker = 0;
        int incarnation = 0;
    };

    Request draw_request();
    void step();
    void submit(const Request&);
    void decide(const Attempt&);
    void check_without_leader(const Request&, Broker&);
    void append(const Attempt&, int64_t expected_end, const api::Outcome&);
    void fetch(size_t broker, int64_t max_records);
    void compact();
    void check_response(const Request&, const api::Response&, Model&);
    void fail(std::string violation);

    base::sim::World world_;
    const Options options_;
    std::array<Broker, 3> brokers_;
    std::map<int64_t, Record> log_;  // by offset
    int64_t end_offset_ = 0;
    Model model_;  // after all of the log
    Totals totals_;
    std::optional<std::string> violation_;
};

}  // namespace registry::sim
