#pragma once
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/container/flat_hash_set.h"
#include "broker/shard/topic_rules.h"
#include "common/base/time_limit.h"
#include "common/kafka/records/records.h"
#include "common/kafka/records/validate.h"
#include "services/registry/core/schema_cache.h"
#include "services/registry/core/state.h"
#include "services/registry/formats/frame.h"

namespace broker {

/// The result of checking one batch against one state of the registry.
struct SchemaVerdict {
    /// Records that are invalid in any state.
    std::vector<kafka::RecordError> invalid;
    /// Records whose schema this state lacks, but a newer one may have.
    std::vector<kafka::RecordError> unregistered;
    /// Some records were skipped, because they need parsing or decoding.
    bool is_partial = false;

    bool accepts() const { return invalid.empty() && unregistered.empty() && !is_partial; }
};

/// INVALID_RECORD with these errors, in the order of the records. There must be at least one.
kafka::BatchRefused schema_refusal(std::vector<kafka::RecordError> errors);

/// Checks the keys and values of one batch against a topic's rules. Pure.
class SchemaCheck : public kafka::RecordVisitor {
  public:
    using Parsed = registry::SchemaCache::Parsed;
    /// Returns a null schema if it would have to parse, and must not do so on this thread.
    using Parser = std::function<base::Result<Parsed>(const registry::Version&)>;
    enum class Decoding : uint8_t { skipped, done };

    /// The parsed schemas that one batch needs may take this much memory.
    static constexpr size_t max_schema_bytes = size_t{128} << 20;
    /// The CPU time of a batch grows with the bytes of its records and schemas.
    static constexpr double min_seconds = 1;
    static constexpr double seconds_per_byte = 1e-6;
    static constexpr double max_seconds = 5;

    /// The rules and the state must outlive it. Without a clock, its time is not limited.
    SchemaCheck(const SchemaRules&, const registry::State&, Parser, Decoding,
                base::TimeLimit::Clock cpu_clock = nullptr);

    void visit(const kafka::Record&, int32_t index) override;
    /// Visits all records of a batch that has passed validate_batch().
    void visit_all(const kafka::BatchBytes&);

    SchemaVerdict& verdict() { return verdict_; }

  private:
    /// The keys, or the values.
    struct Part {
        const SchemaRule& rule;
        std::string_view name;
        std::string_view id_header;
        /// The id of an earlier record that was accepted for its id alone.
        std::optional<int32_t> last_id = std::nullopt;
        /// Ids with the record names under which they are registered.
        absl::flat_hash_set<std::pair<int32_t, std::string>> registered = {};
    };

    void check(Part&, base::View data, const kafka::RecordHeaders&);
    void check_with_header(Part&, base::View header, base::View data);
    void check_framed(Part&, const registry::Framed&);
    void decode(const Part&, const registry::Schema&, const registry::Framed&);
    void allow_time_for(size_t bytes);
    void give_up(const Part&);
    /// These two record the error when they fail.
    bool is_registered(Part&, int32_t id, std::string record_name);
    const registry::Schema* schema_of(const Part&, int32_t id);
    void add_invalid(const Part&, std::string_view problem);
    void add_unregistered(const Part&, std::string_view problem);

    const registry::State& state_;
    Parser parser_;
    Decoding decoding_;
    Part key_;
    Part value_;
    absl::flat_hash_map<int32_t, base::Result<Parsed>> schemas_;
    size_t schema_bytes_ = 0;
    base::TimeLimit time_;
    int32_t index_ = 0;  // of the current record
    size_t errors_ = 0;
    SchemaVerdict verdict_;
};

}  // namespace broker
