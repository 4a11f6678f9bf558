#include "cli/lab/faults/fault_log.h"

#include "cli/lab/faults/fault_table.h"
#include "common/base/contains.h"

namespace lab {
namespace {

/// The brokers outside either side of a cut still reach each other, so only the smaller side has
/// the fault.
const std::vector<int32_t>& faulty_brokers(const ActionRequest& request) {
    const bool has_two_sides = !request.others.empty();
    return has_two_sides && request.others.size() < request.brokers.size() ? request.others
                                                                           : request.brokers;
}

}  // namespace

void FaultLog::on_action(const ActionRequest& request, double now) {
    switch (request.action) {
        case FaultAction::disconnect_bucket:  // brokers must serve without their bucket
        case FaultAction::connect_bucket:
            return;
        case FaultAction::start:
        case FaultAction::resume:
        case FaultAction::join:
        case FaultAction::free_disk:
        case FaultAction::free_network:
        case FaultAction::free_bandwidth:
        case FaultAction::reconfigure:
        case FaultAction::disarm:
        case FaultAction::add:
            return undo(request, request.action, now);
        case FaultAction::launch:
            return undo(request, FaultAction::start, now);
        case FaultAction::remove:
        case FaultAction::destroy:
            return begin(request, FaultAction::add, now);
        case FaultAction::move_clock:
        case FaultAction::slow_dns:
            if (request.seconds == 0) return undo(request, request.action, now);
            break;
        case FaultAction::lose_power:
            undo(request, FaultAction::free_disk, now);
            break;
        default:
            break;
    }
    if (const auto back = inverse_of(request)) begin(request, back->action, now);
}

void FaultLog::begin(const ActionRequest& request, FaultAction remedy, double now) {
    for (const int32_t broker : faulty_brokers(request))
        entries_.push_back({.fault = {.broker = broker, .from = now},
                            .remedy = remedy,
                            .others = request.others,
                            .lacks_data = harms_data(request.action)});
}

void FaultLog::undo(const ActionRequest& request, FaultAction remedy, double now) {
    for (Entry& entry : entries_) {
        if (entry.is_undone || entry.remedy != remedy || entry.others != request.others ||
            !base::contains(faulty_brokers(request), entry.fault.broker))
            continue;
        entry.is_undone = true;
        if (!entry.lacks_data) entry.fault.until = now;
    }
}

void FaultLog::on_in_sync(double now) {
    for (Entry& entry : entries_)
        if (entry.is_undone && entry.fault.until < 0) entry.fault.until = now;
}

void FaultLog::on_replacement(const std::vector<int32_t>& brokers, Interval interval) {
    begin({FaultAction::kill, brokers}, FaultAction::start, interval.from);
    for (Entry& entry : entries_) entry.is_undone = true;
    on_in_sync(interval.until);
}

std::vector<BrokerFault> FaultLog::faults() const {
    std::vector<BrokerFault> out;
    for (const Entry& entry : entries_) out.push_back(entry.fault);
    return out;
}

}  // namespace lab
