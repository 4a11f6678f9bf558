// Random choices and lines that the recipes of faults share.
#pragma once
#include <random>
#include <string>
#include <vector>

namespace lab {

/// A replica that was slow again and again stays out of the ISR for up to five minutes.
inline constexpr const char* await_in_sync = "wait until in sync, at most 7m\n";
inline constexpr const char* await_balance = "wait until balanced, at most 5m\n";
inline constexpr const char* await_effects = "wait until it shows\n";
/// Slow syncs leave a lot of data unsynced.
inline constexpr const char* slow_all_disks = "slow the disk of all to 1500ms\nload 2s\n";

template <class Lines>
const char* pick_line(const Lines& lines, std::mt19937_64& random) {
    return lines[random() % lines.size()];
}

/// Replaces the placeholder WHO.
std::string apply_to(const std::string& lines, const std::string& selector);
/// "broker 0" and so on.
std::vector<std::string> shuffled_brokers(int count, std::mt19937_64& random);
/// Up to two seconds.
std::string short_load(std::mt19937_64& random);

}  // namespace lab
