#pragma once
#include <gmock/gmock.h>

#include <random>
#include <set>
#include <string>
#include <vector>

#include "common/base/function.h"
#include "common/base/sim/exemption.h"
#include "services/registry/formats/schema.h"

/// A property of a format's comparison: after "compatible", the new schema reads all records of the
/// old one without loss.
namespace registry::evolution {

class Dice {
  public:
    explicit Dice(uint64_t seed) : random_(seed) {}

    size_t below(size_t limit) { return random_() % limit; }
    bool one_in(size_t limit) { return below(limit) == 0; }
    template <class T>
    T pick(const std::vector<T>& choices) {
        return choices[below(choices.size())];
    }

  private:
    std::mt19937_64 random_;
};

struct Trial {
    std::string old_text;
    std::string new_text;
    /// Generates a record of the old schema. Returns how the new one fails to read it, or "".
    /// It applies exemptions only if `compatible`.
    base::Function<std::string(Dice&, const Schema& reader, bool compatible)> read_record;
};

struct Outcome {
    size_t compatible = 0;
    /// Each was the only rule against a change that lost a record, so the property would fail
    /// without it.
    std::set<std::string> needed_rules;
};

/// Checks the property for each seed, and the bounds of the exemptions. A new schema that is
/// invalid is skipped.
inline Outcome check(uint64_t seeds,
                     base::Result<SchemaPtr> (*parse)(const SchemaSource&, const Limits&),
                     Trial (*generate)(Dice&)) {
    constexpr int kRecords = 8;
    base::sim::Exemption::reset_all();
    Outcome outcome;
    for (uint64_t seed = 1; seed <= seeds && !testing::Test::HasFailure(); ++seed) {
        Dice dice(seed);
        Trial trial = generate(dice);
        const auto reader = parse({trial.new_text}, {});
        if (!reader.ok()) continue;
        Budget budget;
        const Incompatibilities found =
            (*reader)->incompatibilities(*parse({trial.old_text}, {}).value(), {}, budget).value();
        if (found.size() > 1 || (!found.empty() && outcome.needed_rules.contains(found[0].rule)))
            continue;
        std::string loss;
        for (int i = 0; i < kRecords && loss.empty(); ++i)
            loss = trial.read_record(dice, **reader, found.empty());
        if (found.empty()) {
            ++outcome.compatible;
            EXPECT_EQ(loss, "") << "seed " << seed << "\nold: " << trial.old_text
                                << "\nnew: " << trial.new_text;
        } else if (!loss.empty()) {
            outcome.needed_rules.insert(found[0].rule);
        }
    }
    EXPECT_TRUE(base::sim::Exemption::report_all(seeds));
    return outcome;
}

}  // namespace registry::evolution
