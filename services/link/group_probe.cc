#include "services/link/group_probe.h"

#include <algorithm>

#include "absl/strings/str_replace.h"

namespace links {

namespace {

std::string probed_group(const std::string& pattern) {
    return absl::StrReplaceAll(pattern, {{"*", "moldau-link-probe"}});
}

}  // namespace

kafka::DescribeGroupsRequest group_probe(const config::NameFilter& groups) {
    kafka::DescribeGroupsRequest request;
    for (const std::string& pattern : groups.include)
        request.groups.push_back(probed_group(pattern));
    return request;
}

std::vector<std::string> denied_patterns(const config::NameFilter& groups,
                                         const kafka::DescribeGroupsResponse& response) {
    std::vector<std::string> out;
    for (const std::string& pattern : groups.include) {
        const auto is_denied = [name = probed_group(pattern)](const auto& row) {
            return row.group_id == name &&
                   row.error_code == kafka::ErrorCode::group_authorization_failed;
        };
        if (std::ranges::any_of(response.groups, is_denied)) out.push_back(pattern);
    }
    return out;
}

}  // namespace links
