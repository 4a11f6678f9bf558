#include "cli/lab/faults/fault_table.h"

namespace lab {

std::optional<ActionRequest> inverse_of(ActionRequest request) {
    request.is_observed = nullptr;
    switch (request.action) {
        case FaultAction::pause:
        case FaultAction::freeze_machine:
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
        case FaultAction::slow_dns:
            request.seconds = 0;
            break;
        case FaultAction::drop_requests:
        case FaultAction::drop_responses:
        case FaultAction::drop_large_packets:
            request.action = FaultAction::free_network;
            break;
        case FaultAction::slow_network:
            request.action = FaultAction::free_bandwidth;
            break;
        case FaultAction::disconnect_bucket:
            request.action = FaultAction::connect_bucket;
            break;
        case FaultAction::misconfigure:
            request.action = FaultAction::reconfigure;
            break;
        case FaultAction::aim:
            request.action = FaultAction::disarm;
            break;
        case FaultAction::kill_program:
        case FaultAction::stop_program:
            request.action = FaultAction::start_program;
            break;
        case FaultAction::replace_program:
            request.action = FaultAction::resume_program;
            break;
        case FaultAction::restart_program:
        case FaultAction::expire_sessions:
        case FaultAction::trim_input:
        case FaultAction::launch:
        case FaultAction::back_up_disk:
        case FaultAction::back_up_cluster:
        case FaultAction::send_bulk:
        case FaultAction::send_imitations:
        case FaultAction::damage_log:
        case FaultAction::large_requests:
        case FaultAction::add:
        case FaultAction::remove:
        case FaultAction::destroy:
        case FaultAction::drain:
        case FaultAction::undrain:
        case FaultAction::decommission:
        case FaultAction::cancel_decommission:
        case FaultAction::unregister:
            return std::nullopt;
        default:
            request.action = FaultAction::start;
    }
    return request;
}

bool drops_packets(FaultAction action) {
    return action >= FaultAction::drop_requests && action <= FaultAction::drop_large_packets;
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
