#include "broker/rpc/relayed.h"

#include <grpcpp/server_context.h>
#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/server_callback.h>

#include <utility>

#include "broker/peers/byte_flow.h"
#include "broker/peers/relayed_client.h"

namespace broker::rpc {

namespace {

/// gRPC calls OnDone only after Finish, so until then nothing of this goes away.
class Relayed final : public ByteFlow, public BidiReactor, private Work {
  public:
    explicit Relayed(AdmittedCall call)
        : ByteFlow(call.calls.host.local.shard),
          Work(call.calls, std::move(call.pass)),
          context_(call.context) {}

    void start(TakeRelayed take) {
        self_ = shared_from_this();
        home().post([this, client = client(), take = std::move(take)]() mutable {
            if (!begin()) return close();
            take(stream_of(self_, client.address), client);
        });
    }

    void OnReadDone(bool ok) override { read_done(ok); }
    void OnWriteDone(bool ok) override { write_done(ok); }
    void OnDone() override {
        home().post([this] { done(); });
    }

  private:
    RelayedClient client() {
        Principal principal;
        // Where the listener is open, anybody could name himself.
        const auto caller = client_of(context_, host().security).principal;
        const bool trusted = caller->node;
        principal.authenticated = trusted && context_.client_metadata().contains(kPrincipalKey);
        // An open listener already accepts any caller as a voter or a follower.
        principal.node =
            may_be_node(host(), *caller) && context_.client_metadata().contains(kNodeKey);
        if ((trusted || principal.node) && context_.client_metadata().contains(kPrincipalKey))
            principal.name = told(kPrincipalKey);
        principal.by_token =
            principal.authenticated && context_.client_metadata().contains(kTokenKey);
        for (const auto& [key, value] : context_.client_metadata())
            if (principal.authenticated && key == kGroupKey)
                principal.groups.emplace_back(value.data(), value.size());
        const bool other = context_.client_metadata().contains(kOtherFamilyKey);
        return {told(kClientKey), told(kListenerKey),
                std::make_shared<const Principal>(std::move(principal)),
                other ? config::ClientFamily::other : config::ClientFamily::moldau};
    }
    std::string told(const char* key) const {
        const auto& metadata = context_.client_metadata();
        const auto found = metadata.find(key);
        if (found == metadata.end()) return {};
        return {found->second.data(), found->second.size()};
    }

    void start_read(grpc::ByteBuffer* to) override { StartRead(to); }
    void start_write(const grpc::ByteBuffer* from) override { StartWrite(from); }
    void finish_writing() override {
        if (std::exchange(over_, true)) return;
        Finish(grpc::Status::OK);
        input_ended(base::ok());
    }
    void no_more_input() override { input_ended(base::ok()); }
    void cancel() override { context_.TryCancel(); }

    void end(const base::Status&) override {
        close();
        give_up();
    }
    void abort(const base::Status&) override {}  // end() has done that

    void done() {
        const auto self = std::exchange(self_, nullptr);
        forget_timer();
        leave();  // the connection may keep this for longer
    }

    grpc::CallbackServerContext& context_;
    std::shared_ptr<ByteFlow> self_;  // until gRPC is done with it
};

}  // namespace

BidiReactor* take_relay(AdmittedCall call, TakeRelayed take) {
    const auto relayed = std::make_shared<Relayed>(std::move(call));
    relayed->start(std::move(take));
    return relayed.get();
}

}  // namespace broker::rpc
