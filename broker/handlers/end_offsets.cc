#include "broker/handlers/end_offsets.h"

#include <chrono>
#include <memory>
#include <utility>

#include "broker/handlers/gather.h"
#include "broker/handlers/handlers.h"
#include "broker/handlers/when_all.h"
#include "common/io/host.h"
#include "common/kafka/messages/list_offsets.h"

namespace broker::handlers {

namespace {

/// One ListOffsets request to one leader. Its timer keeps it alive until it has finished.
class EndOffsetQuery : public std::enable_shared_from_this<EndOffsetQuery> {
  public:
    using Response = kafka::ListOffsetsResponse;
    /// The response is empty if the leader could not be reached.
    using Done = base::Function<void(const Response&)>;

    EndOffsetQuery(CallPtr call, Done done) : call_(std::move(call)), done_(std::move(done)) {}

    void send(base::BrokerId leader, kafka::ListOffsetsRequest request) {
        timer_ =
            call_->local.shard.after(timeout, [self = shared_from_this()] { self->finish({}); });
        const auto received = [weak = weak_from_this()](const Response& response) {
            if (const auto self = weak.lock()) self->finish(response);
        };
        if (leader == call_->services.settings.id)
            return list_offsets(
                local_call(), std::move(request),
                Reply<Response>(std::make_shared<PartFromHere<Response>>(received)));
        // Not the connection's own relay: a leader that is down must not close the connection.
        relay_ = std::make_shared<Relay>(
            call_->services, call_->local,
            rpc::RelayedClient{io::host_port(call_->client_host, 0), call_->listener,
                               call_->principal},
            Relay::Events{.room = [] { return true; },
                          .lost = [received](const std::string&) { received({}); }});
        auto frame = kafka::encode_request(0, call_->client_id, request, version);
        relay_->send(leader, {base::Slice(std::move(frame.bytes))},
                     std::make_shared<PartFromThere<Response>>(version, received));
    }

  private:
    static constexpr kafka::Version version = 7;
    static constexpr std::chrono::milliseconds timeout{5000};

    CallPtr local_call() const {
        return std::make_shared<Call>(Call{.services = call_->services,
                                           .local = call_->local,
                                           .version = version,
                                           .client_id = call_->client_id,
                                           .client_host = call_->client_host,
                                           .listener = call_->listener,
                                           .principal = call_->principal});
    }

    void finish(const Response& response) {
        if (!done_) return;
        // Deferred, because this may be running inside the timer or the relay.
        call_->local.shard.post([self = shared_from_this()] {
            self->timer_.reset();
            self->relay_.reset();
        });
        std::exchange(done_, nullptr)(response);
    }

    const CallPtr call_;
    Done done_;
    std::unique_ptr<io::Timer> timer_;
    std::shared_ptr<Relay> relay_;
};

std::map<base::BrokerId, kafka::ListOffsetsRequest> end_offset_requests(
    const metadata::Image& image, const EndOffsets& offsets) {
    constexpr int64_t latest_timestamp = -1;
    std::map<base::BrokerId, kafka::ListOffsetsRequest> requests;
    for (const auto& [partition, unknown] : offsets) {
        const auto topic = image.topic(partition.topic);
        const auto* row = topic ? topic->partition(partition.index) : nullptr;
        if (row == nullptr || row->leader.value < 0) continue;
        auto& request = requests[row->leader];
        request.replica_id = -1;
        if (request.topics.empty() || request.topics.back().name != topic->name)
            request.topics.push_back({.name = topic->name});
        request.topics.back().partitions.push_back(
            {.partition_index = partition.index, .timestamp = latest_timestamp});
    }
    return requests;
}

}  // namespace

void find_end_offsets(const CallPtr& call, const std::string& share_group, EndOffsets wanted,
                      base::Function<void(const EndOffsets&)> done) {
    const auto image = call->local.newest;
    auto requests = end_offset_requests(*image, wanted);
    const auto offsets = std::make_shared<EndOffsets>(std::move(wanted));
    const auto one_done =
        when_all(requests.size(), [offsets, done = std::move(done)]() mutable { done(*offsets); });
    const auto add = [image, offsets, one_done](const kafka::ListOffsetsResponse& response) {
        for (const auto& listed : response.topics)
            if (const auto topic = image->topic(listed.name))
                for (const auto& p : listed.partitions)
                    (*offsets)[{topic->id, p.partition_index}] = {p.error_code, p.offset,
                                                                  p.blocked_by};
        one_done();
    };
    for (auto& [leader, request] : requests) {
        request.share_group = share_group;
        std::make_shared<EndOffsetQuery>(call, add)->send(leader, std::move(request));
    }
}

}  // namespace broker::handlers
