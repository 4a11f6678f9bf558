#include "lab/faults/target.h"

#include <algorithm>
#include <iterator>

#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"

namespace cli::trial {
namespace {

/// {} stands for the brokers. Only actions that the operator may have to perform need a fluent
/// phrase.
std::string phrase_of(Deed deed) {
    switch (deed) {
        case Deed::join:
            return "reconnect {}";
        case Deed::free_disk:
            return "free the disk of {}";
        case Deed::lose_power:
            return "cut the power of {}";
        case Deed::lose_disk:
            return "kill {} and delete all data there";
        default:
            return std::string(name_of(deed)) + " {}";
    }
}

}  // namespace

std::string text_of(const Act& act, const Addresses& addresses) {
    const auto names = [&](const std::vector<int32_t>& brokers) {
        return absl::StrJoin(brokers, ", ", [&](std::string* out, int32_t broker) {
            *out += "broker " + std::to_string(broker);
            const auto address = addresses.find(broker);
            if (address != addresses.end()) *out += " (" + address->second + ")";
        });
    };
    std::vector<int32_t> others;  // "all" includes both ends of a link
    std::ranges::copy_if(act.others, std::back_inserter(others), [&](int32_t one) {
        return std::ranges::find(act.brokers, one) == act.brokers.end();
    });
    std::string out = absl::StrReplaceAll(phrase_of(act.deed), {{"{}", names(act.brokers)}});
    if (!others.empty()) out += (act.deed == Deed::join ? " with " : " from ") + names(others);
    return out;
}

base::Status not_possible(Deed deed, const std::string& reason) {
    const std::string name(name_of(deed));
    return base::precondition(name + " is not possible here, because " + reason +
                              "\nName a command in the scenario: with " + name +
                              ": ssh {host} ...");
}

}  // namespace cli::trial
