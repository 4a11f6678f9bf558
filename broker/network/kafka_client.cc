#include "broker/network/kafka_client.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>
#include <vector>

#include "broker/network/dispatch.h"
#include "broker/requests/call.h"
#include "broker/requests/quota_wait.h"
#include "broker/requests/relay.h"
#include "common/io/host.h"
#include "common/io/run_on.h"
#include "common/io/shard.h"

namespace broker {

namespace {

constexpr char kBrokerStopping[] = "the broker is stopping";

/// Assembles a response, including the parts that are in files. Blocks.
base::Result<base::Bytes> read_whole_response(
    const kafka::Encoded& frame, const std::vector<std::vector<storage::FileSlice>>& files) {
    base::Bytes out;
    out.reserve(frame.size());
    size_t from = kafka::frame_size_bytes;
    const auto copy_to = [&](size_t to) {
        out.insert(out.end(), frame.bytes.begin() + static_cast<ptrdiff_t>(from),
                   frame.bytes.begin() + static_cast<ptrdiff_t>(to));
        from = to;
    };
    for (size_t i = 0; i < files.size(); ++i) {
        copy_to(frame.splices[i].position);
        for (const auto& slice : files[i]) {
            const size_t at = out.size();
            out.resize(at + slice.size);
            ASSIGN_OR_RETURN(
                const size_t read,
                slice.file->read_at(slice.position, base::MutableView(out).subspan(at)));
            if (read < slice.size) return base::data_loss(slice.file->path() + " is too short");
        }
    }
    copy_to(frame.bytes.size());
    return out;
}

}  // namespace

struct KafkaClient::Connection {
    std::optional<base::BrokerId> broker;  // empty: it serves one request, which is routed
    std::shared_ptr<Relay> relay = nullptr;
    std::weak_ptr<PendingRequest> request = {};  // the latest
};

class KafkaClient::PendingRequest final : public Responder,
                                          public std::enable_shared_from_this<PendingRequest> {
  public:
    PendingRequest(KafkaClient& client, std::shared_ptr<Connection> connection, Done done)
        : client_(client), connection_(std::move(connection)), done_(std::move(done)) {}

    void begin(const Caller& caller, const base::Bytes& bytes, std::chrono::milliseconds timeout) {
        auto& local = client_.local_;
        if (connection_->relay == nullptr) connection_->relay = open_relay(caller);
        connection_->request = weak_from_this();
        relay_ = connection_->relay;
        watch(timeout);
        Frame frame = frame_of(base::View(bytes).subspan(kafka::frame_size_bytes));
        const auto request = kafka::read_request(frame.bytes);
        CHECK(request.ok()) << request.status();
        call_ = std::make_shared<Call>(Call{.services = client_.services_,
                                            .local = local,
                                            .version = request->header.api_version,
                                            .client_id = request->header.client_id.value_or(""),
                                            .client_host = io::host_of(caller.address),
                                            .listener = HttpSettings::kListener,
                                            .principal = caller.principal,
                                            .frame = std::move(frame),
                                            .relay = connection_->broker ? nullptr : relay_});
        quota_.emplace(*call_, std::nullopt).start(nullptr, [this, request = *request](bool) {
            const RequestTime time(call_);
            const auto to = connection_->broker;
            if (to && *to != client_.services_.settings.id)
                return relay_->pass_on(*to, std::move(call_->frame), shared_from_this());
            dispatch(request, call_, shared_from_this());
        });
    }

    void respond(kafka::Encoded frame,
                 std::vector<std::vector<storage::FileSlice>> files) override {
        if (files.empty()) return finish(read_whole_response(frame, files));
        client_.services_.shards.block(
            [self = shared_from_this(), frame = std::move(frame), files = std::move(files)] {
                self->client_.local_.shard.post(
                    [self, whole = read_whole_response(frame, files)]() mutable {
                        self->finish(std::move(whole));
                    });
            });
    }
    void respond(Frame frame) override {
        finish(base::Bytes(frame.bytes.begin(), frame.bytes.end()));
    }
    void no_response() override { finish(base::internal("the request has no answer")); }
    void close(const std::string& why) override { finish(base::internal(why)); }
    bool is_open() const override { return done_ != nullptr; }

    void finish(base::Result<base::Bytes> response) {
        if (!done_) return;
        const auto self = shared_from_this();
        client_.pending_.erase(self);
        quota_->cancel();
        if (!connection_->broker || !response.ok())
            std::exchange(connection_->relay, nullptr)->close();
        std::exchange(done_, nullptr)(std::move(response));
        // Deferred, because this may be running inside the timer or the relay.
        client_.local_.shard.post([self] {
            self->timer_.reset();
            self->relay_.reset();
            self->connection_.reset();
            self->quota_.reset();
            self->call_.reset();
        });
    }

  private:
    std::shared_ptr<Relay> open_relay(const Caller& caller) {
        auto lost = [weak = std::weak_ptr(connection_)](const std::string& why) {
            const auto connection = weak.lock();
            if (const auto request = connection ? connection->request.lock() : nullptr)
                request->finish(base::unavailable(why));
        };
        return std::make_shared<Relay>(
            client_.services_, client_.local_,
            rpc::RelayedClient{caller.address, HttpSettings::kListener, caller.principal},
            Relay::Events{.room = [] { return true; }, .lost = std::move(lost)});
    }

    /// Enforces the timeout, and gives up on fenced brokers: one that hangs may never respond.
    void watch(std::chrono::milliseconds timeout) {
        constexpr std::chrono::milliseconds check_interval{1000};
        auto& local = client_.local_;
        const auto until = local.shard.now() + timeout.count();
        timer_ = local.shard.after(std::min(timeout, check_interval), [this, &local, until] {
            const std::chrono::milliseconds left(until - local.shard.now());
            if (left.count() <= 0)
                return finish(base::unavailable("the cluster has not answered in time"));
            for (const auto& [id, broker] : local.image->brokers())
                if (broker->fenced) relay_->give_up(id);
            if (done_) watch(left);
        });
    }

    KafkaClient& client_;
    std::shared_ptr<Connection> connection_;
    Done done_;
    std::unique_ptr<io::Timer> timer_;
    std::shared_ptr<Relay> relay_;
    CallPtr call_;
    std::optional<QuotaWait> quota_;
};

KafkaClient::KafkaClient(Services& services, Local& local) : services_(services), local_(local) {}

KafkaClient::~KafkaClient() = default;

std::shared_ptr<KafkaClient::Connection> KafkaClient::connect(base::BrokerId broker) {
    return std::make_shared<Connection>(Connection{.broker = broker});
}

void KafkaClient::send(const Caller& caller, base::Bytes request, Done done,
                       std::chrono::milliseconds timeout, std::shared_ptr<Connection> connection) {
    if (connection == nullptr) connection = std::make_shared<Connection>();
    local_.shard.post([this, caller, request = std::move(request), done = std::move(done), timeout,
                       connection = std::move(connection)]() mutable {
        if (stopped_) return done(base::unavailable(kBrokerStopping));
        const auto pending =
            std::make_shared<PendingRequest>(*this, std::move(connection), std::move(done));
        pending_.insert(pending);
        pending->begin(caller, request, timeout);
    });
}

void KafkaClient::stop() {
    io::run_on(local_.shard, [this] {
        stopped_ = true;
        const auto all = pending_;
        for (const auto& pending : all) pending->finish(base::unavailable(kBrokerStopping));
    });
}

}  // namespace broker
