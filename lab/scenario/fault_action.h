#pragma once
#include <array>
#include <cstdint>
#include <string_view>

namespace lab {

/// What can be done to brokers.
enum class Deed : uint8_t {
    start,
    stop,  // in order
    kill,
    pause,
    resume,
    cut,   // from others
    join,  // again
    slow_disk,
    fail_disk,
    fill_disk,
    free_disk,   // of whatever was done to it
    lose_power,  // killed, without what was not synced
    lose_disk,   // killed, without any data
    // Only what the lab has started can have these:
    damage_log,       // a bit flips in a segment of a topic that is closed
    damage_metadata,  // stopped, damaged, seen to refuse its start; without any data then
    fill_metadata,    // no space for the cluster's metadata
    move_clock,       // by seconds, which may be negative; 0: back
    drop_requests,    // packets to its controller listener
    drop_answers,     // packets from there
    free_network,     // of both
    large_requests,   // of more than it has memory for
    silence,          // killed; packets to its ports are dropped until it starts
    launch,           // started, without waiting until it serves
    back_up_disk,     // its data directory is copied
    restore_disk,     // killed, with that copy in place of its data
    damage_disk,      // killed, with a Damage
    slow_network,     // between it and other brokers
    free_bandwidth,   // of that limit
    send_bulk,
    send_imitations,
};

/// What can happen to the files of a broker that is down.
enum class Damage : uint8_t {
    flip_tail,      // a bit in the newest records of each partition
    truncate_tail,  // of each partition
    flip_journal,   // a bit in one of the newest frames
    zero_journal,
    remove_journal,
    flip_store,
    remove_segment,
    remove_file,  // any but a segment or the journal
};

/// By Deed: as in "kill broker 2", and in a scenario's "with kill: COMMAND".
inline constexpr std::array<std::string_view, 30> deed_names{
    "start",          "stop",         "kill",
    "pause",          "resume",       "cut",
    "join",           "slow-disk",    "fail-disk",
    "fill-disk",      "free-disk",    "lose-power",
    "lose-disk",      "damage-log",   "damage-metadata",
    "fill-metadata",  "move-clock",   "drop-requests",
    "drop-answers",   "free-network", "large-requests",
    "silence",        "launch",       "back-up-disk",
    "restore-disk",   "damage-disk",  "slow-network",
    "free-bandwidth", "send-bulk",    "send-imitations"};

}  // namespace lab
