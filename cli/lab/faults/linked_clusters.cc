#include "cli/lab/faults/linked_clusters.h"

#include <thread>

#include "cli/cluster/look.h"
#include "cli/links/link_wait.h"

namespace lab {
namespace {

constexpr const char* standby_link = "primary";

/// Not cli::look_until_done(), which would take the lab's signals and draw over its live view.
template <class Observe>
base::Status poll_standby(cli::KafkaClient& client, Observe observe) {
    constexpr std::chrono::milliseconds pause{20};
    for (;; std::this_thread::sleep_for(pause)) {
        ASSIGN_OR_RETURN(const auto link,
                         client.retry([&] { return cli::describe_link(client, standby_link); }));
        ASSIGN_OR_RETURN(const cli::Left left, observe(link));
        if (left.what.empty()) return base::ok();
        if (std::chrono::steady_clock::now() + pause > client.deadline())
            return absl::DeadlineExceededError("the standby is still " + left.what);
    }
}

}  // namespace

base::Status LinkedClusters::link() {
    ASSIGN_OR_RETURN(cli::KafkaClient client, cli::KafkaClient::connect(standby_->clients()));
    const kafka::AlterLinkRequest request{
        .name = standby_link,
        .action = cli::LinkAction::create,
        .options = {{"bootstrap.servers", active_->clients().bootstrap}}};
    RETURN_IF_ERROR(client.retry([&] { return cli::alter_link(client, request); }).status());
    const auto began = std::chrono::steady_clock::now();
    cli::CatchUpWatch watch;
    return poll_standby(client, [&](const cli::DescribedLink& described) {
        return watch.observe(described, std::chrono::duration_cast<std::chrono::milliseconds>(
                                            std::chrono::steady_clock::now() - began));
    });
}

base::Result<Successor> LinkedClusters::fail_over(const std::string& topic) {
    ASSIGN_OR_RETURN(cli::KafkaClient client, cli::KafkaClient::connect(standby_->clients()));
    const kafka::AlterLinkRequest request{.name = standby_link,
                                          .action = cli::LinkAction::failover};
    RETURN_IF_ERROR(client.retry([&] { return cli::alter_link(client, request); }).status());
    RETURN_IF_ERROR(poll_standby(client, [](const cli::DescribedLink& described) {
        return cli::cut_over_progress(described, true);
    }));
    active_ = std::move(standby_);
    return describe_successor(client, topic);
}

base::Status LinkedClusters::check_for_crashes() {
    RETURN_IF_ERROR(active_->check_for_crashes());
    return standby_ ? standby_->check_for_crashes() : base::ok();
}

}  // namespace lab
