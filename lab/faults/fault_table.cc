#include "lab/faults/fault_table.h"

namespace lab {

FaultInfo fault_info(Verb verb) {
    switch (verb) {
        case Verb::stop:
            return {FaultAction::stop, "stopped "};
        case Verb::restart:
            return {FaultAction::stop, "restarted "};
        case Verb::pause:
            return {FaultAction::pause, "paused "};
        case Verb::cut:
            return {FaultAction::cut, "cut the network of "};
        case Verb::fill_disk:
            return {FaultAction::fill_disk, "filled the disk of "};
        case Verb::slow_disk:
            return {FaultAction::slow_disk, "slowed the disk of "};
        case Verb::fail_disk:
            return {FaultAction::fail_disk, "syncs fail on "};
        case Verb::lose_power:
            return {FaultAction::lose_power, "cut the power of "};
        case Verb::lose_disk:
            return {FaultAction::lose_disk, "took the disk of "};
        case Verb::damage_log:
            return {FaultAction::damage_log, "flipped a bit in a log of "};
        case Verb::damage_metadata:
            return {FaultAction::damage_metadata, "flipped a bit in the metadata of "};
        case Verb::fill_metadata:
            return {FaultAction::fill_metadata, "no space for the metadata of "};
        case Verb::clock_ahead:
        case Verb::clock_behind:
            return {FaultAction::move_clock, "moved the clock of "};
        case Verb::drop_requests:
            return {FaultAction::drop_requests, "requests are dropped to "};
        case Verb::drop_responses:
            return {FaultAction::drop_responses, "answers are dropped of "};
        case Verb::large_requests:
            return {FaultAction::large_requests, "sent large requests to "};
        case Verb::silence:
            return {FaultAction::silence, "silenced "};
        case Verb::back_up_disk:
            return {FaultAction::back_up_disk, "backed up the disk of "};
        case Verb::restore_disk:
            return {FaultAction::restore_disk, "restored the disk of "};
        case Verb::damage_disk:
            return {FaultAction::damage_disk, "damaged the disk of "};
        case Verb::slow_network:
            return {FaultAction::slow_network, "slowed the network of "};
        case Verb::send_bulk:
            return {FaultAction::send_bulk, "sent a bulk to "};
        case Verb::send_imitations:
            return {FaultAction::send_imitations, "sent imitations to "};
        case Verb::start:
            return {FaultAction::launch, "started "};
        default:
            return {FaultAction::kill, "killed "};
    }
}

std::optional<ActionRequest> inverse_of(ActionRequest request) {
    request.is_observed = nullptr;
    switch (request.action) {
        case FaultAction::pause:
            request.action = FaultAction::resume;
            break;
        case FaultAction::cut:
            request.action = FaultAction::join;
            break;
        case FaultAction::slow_disk:
        case FaultAction::fail_disk:
        case FaultAction::fill_disk:
        case FaultAction::fill_metadata:
            request.action = FaultAction::free_disk;
            break;
        case FaultAction::move_clock:
            request.seconds = 0;
            break;
        case FaultAction::drop_requests:
        case FaultAction::drop_responses:
            request.action = FaultAction::free_network;
            break;
        case FaultAction::slow_network:
            request.action = FaultAction::free_bandwidth;
            break;
        case FaultAction::launch:
        case FaultAction::back_up_disk:
        case FaultAction::send_bulk:
        case FaultAction::send_imitations:
        case FaultAction::damage_log:
        case FaultAction::large_requests:
            return std::nullopt;
        default:
            request.action = FaultAction::start;
    }
    return request;
}

bool needs_replicas(Verb verb) {
    return verb == Verb::lose_disk || verb == Verb::damage_log || verb == Verb::damage_metadata ||
           verb == Verb::restore_disk || verb == Verb::damage_disk || verb == Verb::send_bulk ||
           verb == Verb::send_imitations;
}

bool harms_data(FaultAction action) {
    return action == FaultAction::lose_disk || action == FaultAction::damage_metadata ||
           action == FaultAction::restore_disk || action == FaultAction::damage_disk;
}

}  // namespace lab
