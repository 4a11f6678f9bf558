#include "broker/link/sync/group_options.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "broker/handlers/config_resources.h"
#include "broker/link/sync/task.h"
#include "common/kafka/messages/list_config_resources.h"
#include "services/link/sync_group_options.h"

namespace broker::linking {

namespace {

constexpr size_t kGroupsPerConfigRequest = 200;

/// One run. Its callbacks keep it alive.
class GroupOptionsRound : public std::enable_shared_from_this<GroupOptionsRound> {
  public:
    GroupOptionsRound(SyncContext& context, base::Function<void(bool succeeded)> done)
        : context_(context), done_(std::move(done)) {}

    void start() {
        constexpr kafka::Version with_groups = 1;
        context_.source().call<Listing>(
            kafka_client::any_broker,
            kafka::ListConfigResourcesRequest{.resource_types = {handlers::resource::group}},
            [self = shared_from_this()](const ReplyOf<Listing>& reply) { self->on_listed(reply); },
            {.versions = {.from = with_groups}});
    }

  private:
    using Listing = kafka::ListConfigResourcesResponse;
    using Description = kafka::DescribeConfigsResponse;
    using Alteration = kafka::IncrementalAlterConfigsResponse;
    template <class Response>
    using ReplyOf = base::Result<kafka_client::Reply<Response>>;

    /// A missing right is only a note: most sources have no such options.
    void add_error(kafka::ErrorCode code, const std::string& group = {}) {
        if (code == kafka::ErrorCode::cluster_authorization_failed)
            notes_.add("not copied without the right DescribeConfigs on the source's cluster");
        else if (code == kafka::ErrorCode::group_authorization_failed)
            notes_.add("not copied without the right DescribeConfigs on the source's group", group);
        else errors_.add(error_text(code), group);
    }

    void on_listed(const ReplyOf<Listing>& reply) {
        if (absl::IsUnimplemented(reply.status())) return finish();  // before Kafka 4.1
        if (!reply.ok()) {
            errors_.add(base::message(reply.status()));
            return finish();
        }
        if (const auto code = reply->response.error_code; code != kafka::ErrorCode::none)
            add_error(code);
        for (const auto& row : reply->response.config_resources)
            if (context_.settings().groups.matches(row.resource_name))
                groups_.push_back(row.resource_name);
        const auto self = shared_from_this();
        for_each_async((groups_.size() + kGroupsPerConfigRequest - 1) / kGroupsPerConfigRequest, 1,
                       [self](size_t i, Continuation next) {
                           self->describe(i * kGroupsPerConfigRequest, std::move(next));
                       },
                       [self] { self->finish(); });
    }

    void describe(size_t first, Continuation next) {
        kafka::DescribeConfigsRequest request;
        for (size_t i = first; i < std::min(groups_.size(), first + kGroupsPerConfigRequest); ++i)
            request.resources.push_back({handlers::resource::group, groups_[i], std::nullopt});
        context_.source().call<Description>(
            kafka_client::any_broker, std::move(request),
            [self = shared_from_this(),
             next = std::move(next)](const ReplyOf<Description>& reply) mutable {
                self->alter(self->changes_of(reply), std::move(next));
            });
    }

    kafka::IncrementalAlterConfigsRequest changes_of(const ReplyOf<Description>& reply) {
        kafka::IncrementalAlterConfigsRequest request;
        if (!reply.ok()) {
            errors_.add(base::message(reply.status()));
            return request;
        }
        const CallPtr call = context_.node_call();
        for (const auto& row : reply->response.results) {
            if (row.error_code != kafka::ErrorCode::none) {
                add_error(row.error_code, row.resource_name);
                continue;
            }
            ++described_;
            auto changes =
                links::group_option_changes(configs(*call), row.resource_name, row.configs, notes_);
            if (!changes.empty())
                request.resources.push_back(
                    {handlers::resource::group, row.resource_name, std::move(changes)});
        }
        return request;
    }

    void alter(kafka::IncrementalAlterConfigsRequest request, Continuation next) {
        if (request.resources.empty()) return next();
        auto on_reply = [self = shared_from_this(),
                         next = std::move(next)](const ReplyOf<Alteration>& reply) mutable {
            if (!reply.ok()) self->errors_.add(base::message(reply.status()));
            else
                for (const auto& row : reply->response.responses)
                    if (row.error_code != kafka::ErrorCode::none)
                        self->errors_.add(error_text(row.error_code, row.error_message),
                                          row.resource_name);
            next();
        };
        context_.to_home()(kafka_client::any_broker, kafka_client::make_call<Alteration>(
                                                         std::move(request), std::move(on_reply)));
    }

    void finish() {
        constexpr char part[] = "group_options";
        if (errors_.empty()) context_.report().succeeded(part, described_, notes_);
        else context_.report().failed(part, errors_);
        done_(errors_.empty());
    }

    SyncContext& context_;
    base::Function<void(bool succeeded)> done_;
    std::vector<std::string> groups_;
    size_t described_ = 0;
    links::Notes notes_;
    links::Notes errors_;
};

}  // namespace

void sync_group_options(SyncContext& context, base::Function<void(bool succeeded)> done) {
    std::make_shared<GroupOptionsRound>(context, std::move(done))->start();
}

}  // namespace broker::linking
