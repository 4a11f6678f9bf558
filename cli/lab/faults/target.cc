#include "cli/lab/faults/target.h"

#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "common/base/contains.h"

namespace lab {
namespace {

/// {} stands for the brokers. Only actions that the operator may have to perform need a fluent
/// phrase.
std::string phrase_of(FaultAction action) {
    switch (action) {
        case FaultAction::join:
            return "reconnect {}";
        case FaultAction::free_disk:
            return "free the disk of {}";
        case FaultAction::lose_power:
            return "cut the power of {}";
        case FaultAction::lose_disk:
            return "kill {} and delete all data there";
        default:
            return std::string(name_of(action)) + " {}";
    }
}

}  // namespace

std::string text_of(const ActionRequest& request, const Addresses& addresses) {
    const auto names = [&](const std::vector<int32_t>& brokers) {
        return absl::StrJoin(brokers, ", ", [&](std::string* out, int32_t broker) {
            *out += "broker " + std::to_string(broker);
            const auto address = addresses.find(broker);
            if (address != addresses.end()) *out += " (" + address->second + ")";
        });
    };
    std::vector<int32_t> others = request.others;  // "all" includes both ends of a link
    std::erase_if(others, [&](int32_t one) { return base::contains(request.brokers, one); });
    std::string out =
        absl::StrReplaceAll(phrase_of(request.action), {{"{}", names(request.brokers)}});
    if (!others.empty())
        out += (request.action == FaultAction::join ? " with " : " from ") + names(others);
    return out;
}

base::Status not_possible(FaultAction action, const std::string& reason) {
    const std::string name(name_of(action));
    return base::precondition(name + " is not possible here, because " + reason +
                              "\nName a command in the scenario: with " + name +
                              ": ssh {host} ...");
}

}  // namespace lab
