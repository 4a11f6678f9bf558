#include <charconv>
#include <cstdio>
#include <nlohmann/json.hpp>

#include "cli/cluster/features.h"
#include "cli/terminal/command.h"
#include "common/kafka/messages/update_features.h"

namespace cli {
namespace {

enum class Direction : int8_t { up = 1, down = 2 };  // UpdateFeatures' upgrade types

struct LevelChange {
    std::string feature;
    int16_t from = 0;
    int16_t to = 0;
};

/// Options are shared, so they are accepted before and after the subcommand.
struct ClusterFeatures {
    Common common;
    std::vector<std::string> requested;  // NAME=LEVEL
    bool dry_run = false;

    base::Status show() const {
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        ASSIGN_OR_RETURN(const auto features,
                         client.retry([&] { return describe_features(client); }));
        if (common.format == Format::json) print_json({{"features", json_of(features)}});
        else table_of(features).print();
        return base::ok();
    }

    base::Status change(Direction direction) const {
        ASSIGN_OR_RETURN(KafkaClient client, KafkaClient::connect(common));
        ASSIGN_OR_RETURN(const auto features,
                         client.retry([&] { return describe_features(client); }));
        ASSIGN_OR_RETURN(const auto steps,
                         requested.empty() ? steps_to_max(features) : requested_steps(features));
        if (!steps.empty())
            RETURN_IF_ERROR(client.retry([&] { return update(client, steps, direction); }));
        print(steps);
        return base::ok();
    }

  private:
    /// Targets the highest level of any broker; if another broker lacks it, the error names that
    /// one.
    static base::Result<std::vector<LevelChange>> steps_to_max(
        const std::vector<Feature>& features) {
        std::vector<LevelChange> out;
        for (const Feature& f : features)
            if (f.max_supported() > f.level) out.push_back({f.name, f.level, f.max_supported()});
        return out;
    }

    base::Result<std::vector<LevelChange>> requested_steps(
        const std::vector<Feature>& features) const {
        std::vector<LevelChange> out;
        for (const std::string& text : requested) {
            const size_t equals = text.find('=');
            LevelChange step{text.substr(0, equals)};
            const char* end = text.data() + text.size();
            const char* level = equals == text.npos ? end : text.data() + equals + 1;
            const auto [read, error] = std::from_chars(level, end, step.to);
            if (error != std::errc{} || read != end || step.to < 0)
                return base::invalid("'" + text + "' is no NAME=LEVEL\nFor example: --feature " +
                                     "metadata.version=2");
            for (const Feature& f : features)
                if (f.name == step.feature) step.from = f.level;
            if (step.to != step.from) out.push_back(std::move(step));
        }
        return out;
    }

    base::Status update(KafkaClient& client, const std::vector<LevelChange>& steps,
                        Direction direction) const {
        kafka::UpdateFeaturesRequest request;
        request.timeout_ms = client.request_timeout_ms();
        request.validate_only = dry_run;
        for (const LevelChange& step : steps)
            request.feature_updates.push_back({.feature = step.feature,
                                               .max_version_level = step.to,
                                               .allow_downgrade = direction == Direction::down,
                                               .upgrade_type = static_cast<int8_t>(direction)});
        ASSIGN_OR_RETURN(Connection * connection, client.any());
        if (dry_run) RETURN_IF_ERROR(require_validate_only(*connection, client.deadline()));
        ASSIGN_OR_RETURN(const auto response, connection->call<kafka::UpdateFeaturesResponse>(
                                                  request, client.deadline()));
        const std::string context = "can't change the features";
        RETURN_IF_ERROR(check_error(response, context));
        for (const auto& result : response.results)
            RETURN_IF_ERROR(check_error(result, context + ": " + result.feature));
        return base::ok();
    }

    void print(const std::vector<LevelChange>& steps) const {
        if (common.format == Format::json) {
            auto changed = nlohmann::ordered_json::array();
            for (const LevelChange& s : steps)
                changed.push_back({{"feature", s.feature}, {"from", s.from}, {"to", s.to}});
            return print_json({{"changed", changed}, {"dry_run", dry_run}});
        }
        if (steps.empty()) std::puts("nothing to change");
        for (const LevelChange& s : steps)
            std::printf("%s %s from %d to %d\n", s.feature.c_str(), dry_run ? "can go" : "changed",
                        s.from, s.to);
    }
};

void add_level_command(CLI::App& features, Chosen& chosen,
                       const std::shared_ptr<ClusterFeatures>& options, Direction direction,
                       const char* name, const char* text) {
    CLI::App* command = features.add_subcommand(name, text);
    command->callback([&chosen, options, direction] {
        chosen.run = [options, direction] { return options->change(direction); };
    });
    add_common_options(*command, options->common);
    auto* requested =
        command->add_option("-f,--feature", options->requested, "NAME=LEVEL, any number of times");
    if (direction == Direction::down) requested->required();
    else
        requested->description(
            "NAME=LEVEL, any number of times (default: the newest level of each)");
    command->add_flag("--dry-run", options->dry_run, "Only say whether it can be done");
}

}  // namespace

void add_cluster_features(CLI::App& cluster, Chosen& chosen) {
    CLI::App* features = cluster.add_subcommand(
        "features", "Show and change the feature levels, such as metadata.version");
    auto options = std::make_shared<ClusterFeatures>();
    // Runs after a subcommand's callback.
    features->callback([&chosen, features, options] {
        if (features->get_subcommands().empty()) chosen.run = [options] { return options->show(); };
    });
    add_common_options(*features, options->common);
    add_level_command(*features, chosen, options, Direction::up, "upgrade",
                      "Raise them, once every node runs the new version of Moldau");
    add_level_command(*features, chosen, options, Direction::down, "downgrade",
                      "Lower them, if nothing is lost by it");
}

}  // namespace cli
