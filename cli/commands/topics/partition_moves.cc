#include <cstdio>
#include <nlohmann/json.hpp>

#include "cli/cluster/look.h"
#include "cli/commands/common/options.h"
#include "cli/partitions/carry_out.h"
#include "cli/partitions/reassign.h"
#include "cli/terminal/command.h"
#include "cli/terminal/output.h"
#include "cli/terminal/signals.h"
#include "common/base/contains.h"
#include "common/base/text_file.h"

namespace cli {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kLook{1000};

struct MoveCommand {
    Common common;
    std::vector<std::string> partitions;
    std::vector<int32_t> to;
    std::string plan;
    std::optional<int32_t> from;
    Pace pace;
    bool dry_run = false;

    base::Status run() const {
        ASSIGN_OR_RETURN(const Moves moves,
                         look(common, [&](KafkaClient& client) { return planned(client); }));
        if (dry_run || moves.empty()) {
            if (dry_run) std::printf("%s\n", plan_text(moves).c_str());
            else if (common.format == Format::json) print_json(Json::array());
            else std::printf("nothing is to be moved\n");
            return base::ok();
        }
        RETURN_IF_ERROR(carry_out(common, moves, pace));
        return tell(moves, pace.waits() ? "went" : "goes");
    }

    base::Result<Moves> planned(KafkaClient& client) const {
        const int ways = static_cast<int>(!to.empty()) + static_cast<int>(!plan.empty()) +
                         static_cast<int>(from.has_value());
        if (ways != 1) return base::invalid("one of --to, --plan and --from is required");
        if (!plan.empty() && !partitions.empty())
            return base::invalid("--plan says which partitions move\nName none beside it.");
        if (!to.empty() && partitions.empty())
            return base::invalid("which partitions?\nName them as TOPIC:NUMBER.");
        std::vector<std::pair<std::string, int32_t>> named;
        for (const std::string& text : partitions) {
            ASSIGN_OR_RETURN(auto one, parse_partition(text));
            named.push_back(std::move(one));
        }
        if (!plan.empty()) {
            ASSIGN_OR_RETURN(const auto text, base::read_text_file(plan));
            return parse_plan(text);
        }
        Moves out;
        if (from) {
            ASSIGN_OR_RETURN(const auto metadata, settled_metadata(client));
            ASSIGN_OR_RETURN(out, drained(*from, metadata));
            std::erase_if(out, [&](const Move& m) {
                return !named.empty() && !base::contains(named, std::pair(m.topic, m.partition));
            });
            return out;
        }
        for (const auto& [topic, partition] : named) out.push_back({topic, partition, to});
        return out;
    }

    base::Status tell(const Moves& moves, const char* how) const {
        auto json = Json::array();
        for (const Move& m : moves) {
            json.push_back({{"topic", m.topic}, {"partition", m.partition}, {"to", m.to}});
            if (common.format == Format::table)
                std::printf("%s %s to %s\n", format_partition(m.topic, m.partition).c_str(), how,
                            joined(m.to).c_str());
        }
        if (common.format == Format::json) print_json(json);
        return base::ok();
    }
};

struct StatusCommand {
    Common common;
    bool watch = false;
    bool clear_throttle = false;

    base::Status run() const {
        if (watch) return watch_them();
        ASSIGN_OR_RETURN(const auto moves, now());
        if (!clear_throttle) {
            print_moving(moves, common.format);
            return base::ok();
        }
        if (!moves.empty())
            return base::precondition(
                counted(static_cast<int64_t>(moves.size()), "partition") +
                " still move under the throttle\nWait until they are done (moldau partition "
                "status --watch), or end them (moldau partition cancel --all).");
        ASSIGN_OR_RETURN(const auto cleared,
                         look(common, [](KafkaClient& client) { return clear_throttles(client); }));
        if (common.format == Format::json) print_json(Json{{"unthrottled", cleared}});
        for (const auto& who : cleared)
            if (common.format == Format::table)
                std::printf("the throttle of %s is off\n", who.c_str());
        if (cleared.empty() && common.format == Format::table)
            std::printf("nothing is throttled\n");
        return base::ok();
    }

    base::Result<std::vector<Moving>> now() const {
        return look(common, [](KafkaClient& client) { return moves_under_way(client, true); });
    }

    /// Until nothing moves, or a signal comes.
    base::Status watch_them() const {
        Signals signals;
        for (;;) {
            ASSIGN_OR_RETURN(const auto moves, now());
            print_moving(moves, common.format);
            if (moves.empty()) return base::ok();
            if (common.format == Format::table) std::printf("\n");
            std::fflush(stdout);
            if (signals.wait(kLook)) return base::ok();
        }
    }
};

struct CancelCommand {
    Common common;
    std::vector<std::string> partitions;
    bool all = false;

    base::Status run() const {
        if (partitions.empty() != all)
            return base::invalid("name partitions as TOPIC:NUMBER, or say --all");
        std::vector<Wanted> wanted;
        for (const std::string& text : partitions) {
            ASSIGN_OR_RETURN(const auto one, parse_partition(text));
            wanted.push_back({one.first, one.second, std::nullopt});
        }
        if (all) {
            ASSIGN_OR_RETURN(const auto moves, look(common, [](KafkaClient& client) {
                                 return moves_under_way(client, false);
                             }));
            for (const Moving& m : moves) wanted.push_back({m.topic, m.partition, std::nullopt});
        }
        if (!wanted.empty())
            RETURN_IF_ERROR(
                look(common, [&](KafkaClient& client) { return alter_moves(client, wanted); }));
        auto json = Json::array();
        for (const Wanted& w : wanted) {
            json.push_back({{"topic", w.topic}, {"partition", w.partition}});
            if (common.format == Format::table)
                std::printf("%s stays where it was\n",
                            format_partition(w.topic, w.partition).c_str());
        }
        if (common.format == Format::json) print_json(json);
        else if (wanted.empty()) std::printf("nothing moves\n");
        return base::ok();
    }
};

void add_move(CLI::App& partition, Chosen& chosen) {
    auto [move, options] = add_client_command<MoveCommand>(partition, chosen, "move",
                                                           "Move partitions to other brokers");
    move->add_option("PARTITION", options->partitions,
                     "The partitions (with --from: only these of what it has)")
        ->option_text("TOPIC:NUMBER");
    move->add_option("--to", options->to,
                     "The new replicas: brokers separated by commas, the preferred leader first")
        ->delimiter(',')
        ->allow_extra_args(false)
        ->check(at_least(0));
    move->add_option("--plan", options->plan,
                     "A reassignment file in the format of kafka-reassign-partitions");
    move->add_option("--from", options->from, "Move all replicas of this broker to the others")
        ->check(at_least(0));
    add_pace_options(*move, options->pace);
    move->add_flag("--dry-run", options->dry_run, "Only print the plan");
}

}  // namespace

void add_partition_moves(CLI::App& partition, Chosen& chosen) {
    add_move(partition, chosen);
    auto [status, status_options] = add_client_command<StatusCommand>(
        partition, chosen, "status", "Show reassignments in progress");
    status->add_flag("--watch", status_options->watch, "Refresh each second, until none is left");
    status->add_flag("--clear-throttle", status_options->clear_throttle,
                     "Remove the throttle, once none is left");
    auto [cancel, cancel_options] = add_client_command<CancelCommand>(
        partition, chosen, "cancel",
        "Cancel reassignments: the partitions keep their earlier replicas");
    cancel->add_option("PARTITION", cancel_options->partitions, "The partitions")
        ->option_text("TOPIC:NUMBER");
    cancel->add_flag("--all", cancel_options->all, "All that move");
}

}  // namespace cli
