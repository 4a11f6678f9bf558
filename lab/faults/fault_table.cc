#include "lab/faults/fault_table.h"

namespace cli::trial {

Meaning meaning_of(lab::Verb verb) {
    using lab::Verb;
    switch (verb) {
        case Verb::stop:
            return {Deed::stop, "stopped "};
        case Verb::restart:
            return {Deed::stop, "restarted "};
        case Verb::pause:
            return {Deed::pause, "paused "};
        case Verb::cut:
            return {Deed::cut, "cut the network of "};
        case Verb::fill_disk:
            return {Deed::fill_disk, "filled the disk of "};
        case Verb::slow_disk:
            return {Deed::slow_disk, "slowed the disk of "};
        case Verb::fail_disk:
            return {Deed::fail_disk, "syncs fail on "};
        case Verb::lose_power:
            return {Deed::lose_power, "cut the power of "};
        case Verb::lose_disk:
            return {Deed::lose_disk, "took the disk of "};
        case Verb::damage_log:
            return {Deed::damage_log, "flipped a bit in a log of "};
        case Verb::damage_metadata:
            return {Deed::damage_metadata, "flipped a bit in the metadata of "};
        case Verb::fill_metadata:
            return {Deed::fill_metadata, "no space for the metadata of "};
        case Verb::clock_ahead:
        case Verb::clock_behind:
            return {Deed::move_clock, "moved the clock of "};
        case Verb::drop_requests:
            return {Deed::drop_requests, "requests are dropped to "};
        case Verb::drop_answers:
            return {Deed::drop_answers, "answers are dropped of "};
        case Verb::large_requests:
            return {Deed::large_requests, "sent large requests to "};
        case Verb::silence:
            return {Deed::silence, "silenced "};
        case Verb::back_up_disk:
            return {Deed::back_up_disk, "backed up the disk of "};
        case Verb::restore_disk:
            return {Deed::restore_disk, "restored the disk of "};
        case Verb::damage_disk:
            return {Deed::damage_disk, "damaged the disk of "};
        case Verb::slow_network:
            return {Deed::slow_network, "slowed the network of "};
        case Verb::send_bulk:
            return {Deed::send_bulk, "sent a bulk to "};
        case Verb::send_imitations:
            return {Deed::send_imitations, "sent imitations to "};
        case Verb::start:
            return {Deed::launch, "started "};
        default:
            return {Deed::kill, "killed "};
    }
}

std::optional<Act> opposite(Act act) {
    act.is_seen = nullptr;
    switch (act.deed) {
        case Deed::pause:
            act.deed = Deed::resume;
            break;
        case Deed::cut:
            act.deed = Deed::join;
            break;
        case Deed::slow_disk:
        case Deed::fail_disk:
        case Deed::fill_disk:
        case Deed::fill_metadata:
            act.deed = Deed::free_disk;
            break;
        case Deed::move_clock:
            act.seconds = 0;
            break;
        case Deed::drop_requests:
        case Deed::drop_answers:
            act.deed = Deed::free_network;
            break;
        case Deed::slow_network:
            act.deed = Deed::free_bandwidth;
            break;
        case Deed::launch:
        case Deed::back_up_disk:
        case Deed::send_bulk:
        case Deed::send_imitations:
        case Deed::damage_log:
        case Deed::large_requests:
            return std::nullopt;
        default:
            act.deed = Deed::start;
    }
    return act;
}

bool needs_replicas(lab::Verb verb) {
    using lab::Verb;
    return verb == Verb::lose_disk || verb == Verb::damage_log || verb == Verb::damage_metadata ||
           verb == Verb::restore_disk || verb == Verb::damage_disk || verb == Verb::send_bulk ||
           verb == Verb::send_imitations;
}

bool harms_data(Deed deed) {
    return deed == Deed::lose_disk || deed == Deed::damage_metadata || deed == Deed::restore_disk ||
           deed == Deed::damage_disk;
}

}  // namespace cli::trial
