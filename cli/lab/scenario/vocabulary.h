// The phrases of a scenario, and their meanings. The grammar is in parse.cc.
#pragma once
#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "cli/lab/scenario/fault_action.h"
#include "cli/lab/scenario/scenario.h"
#include "cli/lab/scenario/words.h"

namespace lab {

inline constexpr int max_local_brokers = 100;

struct Setting {
    int Scenario::*member;
    int max;
};
inline constexpr std::array settings{
    Phrase<Setting>{"brokers", {&Scenario::brokers, max_local_brokers}},
    Phrase<Setting>{"voters", {&Scenario::voters, max_local_brokers}},
    Phrase<Setting>{"partitions", {&Scenario::partitions, 10'000}},
    Phrase<Setting>{"replicas", {&Scenario::replicas, 100}},
    Phrase<Setting>{"min isr", {&Scenario::min_isr, 100}},
    Phrase<Setting>{"rate", {&Scenario::rate, 10'000'000}},
    Phrase<Setting>{"retention", {&Scenario::retention, INT32_MAX}},
};
inline constexpr std::array switches{
    Phrase<bool Scenario::*>{"transactions", &Scenario::transactions},
    Phrase<bool Scenario::*>{"churn", &Scenario::churn},
    Phrase<bool Scenario::*>{"no ends", &Scenario::no_ends},
    Phrase<bool Scenario::*>{"imitations", &Scenario::imitations},
    Phrase<bool Scenario::*>{"all group types", &Scenario::all_group_types},
    Phrase<bool Scenario::*>{"secure", &Scenario::secure},
    Phrase<bool Scenario::*>{"standby", &Scenario::standby},
    Phrase<bool Scenario::*>{"bucket", &Scenario::bucket},
    Phrase<bool Scenario::*>{"backups", &Scenario::backups},
};
inline constexpr std::array acks{Phrase<bool>{"all", true}, Phrase<bool>{"1", false}};

/// The actions that `with` can define a command for.
inline constexpr auto actions = [] {
    std::array<Phrase<FaultAction>, action_names.size()> out{};
    for (size_t i = 0; i < out.size(); ++i) out[i] = {action_names[i], static_cast<FaultAction>(i)};
    return out;
}();

inline constexpr std::array verbs{
    VerbInfo{"load", Verb::load},
    VerbInfo{"kill", Verb::kill, FaultAction::kill, "killed "},
    VerbInfo{"stop", Verb::stop, FaultAction::stop, "stopped "},
    VerbInfo{"restart", Verb::restart, FaultAction::stop, "restarted "},
    VerbInfo{"pause", Verb::pause, FaultAction::pause, "paused "},
    VerbInfo{"cut", Verb::cut, FaultAction::cut, "cut the network of "},
    VerbInfo{"fill disk of", Verb::fill_disk, FaultAction::fill_disk, "filled the disk of "},
    VerbInfo{"slow disk of", Verb::slow_disk, FaultAction::slow_disk, "slowed the disk of "},
    VerbInfo{"fail disk of", Verb::fail_disk, FaultAction::fail_disk, "syncs fail on "},
    VerbInfo{"lose disk of", Verb::lose_disk, FaultAction::lose_disk, "took the disk of "},
    VerbInfo{"lose power of", Verb::lose_power, FaultAction::lose_power, "cut the power of "},
    VerbInfo{"damage log of", Verb::damage_log, FaultAction::damage_log,
             "flipped a bit in a log of "},
    VerbInfo{"damage metadata of", Verb::damage_metadata, FaultAction::damage_metadata,
             "flipped a bit in the metadata of "},
    VerbInfo{"fill metadata disk of", Verb::fill_metadata, FaultAction::fill_metadata,
             "no space for the metadata of "},
    VerbInfo{"set ahead clock of", Verb::clock_ahead, FaultAction::move_clock,
             "moved the clock of "},
    VerbInfo{"set back clock of", Verb::clock_behind, FaultAction::move_clock,
             "moved the clock of "},
    VerbInfo{"drop requests to", Verb::drop_requests, FaultAction::drop_requests,
             "requests are dropped to "},
    VerbInfo{"drop answers of", Verb::drop_responses, FaultAction::drop_responses,
             "answers are dropped of "},
    VerbInfo{"drop packets of", Verb::drop_large_packets, FaultAction::drop_large_packets,
             "large packets are dropped of "},
    VerbInfo{"send large requests to", Verb::large_requests, FaultAction::large_requests,
             "sent large requests to "},
    VerbInfo{"freeze machine of", Verb::freeze_machine, FaultAction::freeze_machine,
             "froze the machine of "},
    VerbInfo{"silence", Verb::silence, FaultAction::silence, "silenced "},
    VerbInfo{"back up disk of", Verb::back_up_disk, FaultAction::back_up_disk,
             "backed up the disk of "},
    VerbInfo{"restore disk of", Verb::restore_disk, FaultAction::restore_disk,
             "restored the disk of "},
    VerbInfo{"slow network of", Verb::slow_network, FaultAction::slow_network,
             "slowed the network of "},
    VerbInfo{"slow dns of", Verb::slow_dns, FaultAction::slow_dns, "slowed the DNS of "},
    VerbInfo{"send bulk of", Verb::send_bulk, FaultAction::send_bulk, "sent a bulk to "},
    VerbInfo{"send imitations", Verb::send_imitations, FaultAction::send_imitations,
             "sent imitations to "},
    VerbInfo{"disconnect bucket", Verb::disconnect_bucket, FaultAction::disconnect_bucket,
             "disconnected the bucket from "},
    VerbInfo{"misconfigure", Verb::misconfigure, FaultAction::misconfigure, "misconfigured "},
    VerbInfo{"aim", Verb::aim, FaultAction::aim},
    VerbInfo{"kill program", Verb::kill_program, FaultAction::kill_program},
    VerbInfo{"stop program", Verb::stop_program, FaultAction::stop_program},
    VerbInfo{"restart program", Verb::restart_program, FaultAction::restart_program},
    VerbInfo{"replace program", Verb::replace_program, FaultAction::replace_program},
    VerbInfo{"expire sessions", Verb::expire_sessions, FaultAction::expire_sessions},
    VerbInfo{"trim input", Verb::trim_input, FaultAction::trim_input},
    VerbInfo{"drain", Verb::drain, FaultAction::drain, "asked to drain "},
    VerbInfo{"undrain", Verb::undrain, FaultAction::undrain, "asked to undrain "},
    VerbInfo{"decommission", Verb::decommission, FaultAction::decommission,
             "asked to decommission "},
    VerbInfo{"cancel decommission of", Verb::cancel_decommission, FaultAction::cancel_decommission,
             "asked to keep "},
    VerbInfo{"unregister", Verb::unregister, FaultAction::unregister, "asked to unregister "},
    VerbInfo{"add", Verb::add, FaultAction::add, "added "},
    VerbInfo{"begin removing", Verb::begin_removing, FaultAction::remove, "began to remove "},
    VerbInfo{"remove", Verb::remove, FaultAction::remove, "removed "},
    VerbInfo{"destroy", Verb::destroy, FaultAction::destroy, "destroyed "},
    VerbInfo{"start", Verb::start, FaultAction::launch, "started "},
    VerbInfo{"reassign partition of", Verb::reassign},
    VerbInfo{"heal", Verb::heal},
    VerbInfo{"fail over", Verb::fail_over},
    VerbInfo{"restore cluster", Verb::restore_cluster},
    VerbInfo{"back up cluster", Verb::back_up_cluster},
    VerbInfo{"wait until in sync", Verb::wait_in_sync},
    VerbInfo{"wait until led", Verb::wait_leaders},
    VerbInfo{"wait until flowing", Verb::wait_progress},
    VerbInfo{"wait until it shows", Verb::wait_effects},
    VerbInfo{"wait until tiered", Verb::wait_tiered},
    VerbInfo{"wait until processed", Verb::wait_processed},
    VerbInfo{"wait until moving", Verb::wait_moving},
    VerbInfo{"wait until balanced", Verb::wait_balanced},
};

/// The phrases of Verb::damage_disk.
inline constexpr std::array damages{
    Phrase<Damage>{"flip bit in tail of", Damage::flip_tail},
    Phrase<Damage>{"truncate tail of", Damage::truncate_tail},
    Phrase<Damage>{"flip bit in journal of", Damage::flip_journal},
    Phrase<Damage>{"zero journal of", Damage::zero_journal},
    Phrase<Damage>{"remove journal of", Damage::remove_journal},
    Phrase<Damage>{"flip bit in store of", Damage::flip_store},
    Phrase<Damage>{"remove segment of", Damage::remove_segment},
    Phrase<Damage>{"remove file of", Damage::remove_file},
};

inline constexpr std::array selector_kinds{
    Phrase<BrokerSelector::Kind>{"leader", BrokerSelector::Kind::leader},
    Phrase<BrokerSelector::Kind>{"follower", BrokerSelector::Kind::follower},
    Phrase<BrokerSelector::Kind>{"controller", BrokerSelector::Kind::controller},
    Phrase<BrokerSelector::Kind>{"another voter", BrokerSelector::Kind::other_voter},
    Phrase<BrokerSelector::Kind>{"broker", BrokerSelector::Kind::broker},
    Phrase<BrokerSelector::Kind>{"zone", BrokerSelector::Kind::zone},
    Phrase<BrokerSelector::Kind>{"all", BrokerSelector::Kind::all},
    Phrase<BrokerSelector::Kind>{"it", BrokerSelector::Kind::same},
};

/// In bytes per second.
inline constexpr std::array bandwidth_units{Phrase<int>{"mb/s", 1'000'000},
                                            Phrase<int>{"kb/s", 1000}};

inline constexpr std::array measures{
    Phrase<Measure>{"lost", Measure::lost},
    Phrase<Measure>{"not copied", Measure::not_copied},
    Phrase<Measure>{"anomalies", Measure::anomalies},
    Phrase<Measure>{"refused", Measure::refused},
    Phrase<Measure>{"in doubt", Measure::in_doubt},
    Phrase<Measure>{"acknowledged", Measure::acknowledged},
    Phrase<Measure>{"gap", Measure::gap},
    Phrase<Measure>{"latency", Measure::latency},
    Phrase<Measure>{"recovery", Measure::recovery},
    Phrase<Measure>{"replica spread", Measure::replica_spread},
    Phrase<Measure>{"leader spread", Measure::leader_spread},
    Phrase<Measure>{"under-replicated", Measure::under_replicated},
    Phrase<Measure>{"leader changes", Measure::leader_changes},
};
inline constexpr std::array statistics{
    Phrase<Statistic>{"p50", Statistic::p50},
    Phrase<Statistic>{"p99", Statistic::p99},
    Phrase<Statistic>{"longest", Statistic::longest},
};
inline constexpr std::array comparisons{
    Phrase<Compare>{"<", Compare::less},
    Phrase<Compare>{"<=", Compare::at_most},
    Phrase<Compare>{"=", Compare::equal},
    Phrase<Compare>{">=", Compare::at_least},
    Phrase<Compare>{">", Compare::more},
    Phrase<Compare>{"at most", Compare::at_most},
    Phrase<Compare>{"at least", Compare::at_least},
};

/// The phrases that a line can begin with.
std::vector<std::string_view> line_starts(bool with_settings);

}  // namespace lab
