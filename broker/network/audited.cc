#include "broker/network/audited.h"

#include <algorithm>
#include <string>
#include <vector>

#include "broker/audit/trail.h"
#include "broker/requests/auditing.h"
#include "broker/shard/fair_worker.h"

namespace broker {

namespace {

/// A larger request or response may stand for thousands of events, which would take a long turn
/// to record.
constexpr size_t kMaxAuditedBytesOnShard = 16 << 10;

class AuditingResponder final : public Responder,
                                public std::enable_shared_from_this<AuditingResponder> {
  public:
    AuditingResponder(const Call& call, const kafka::Api& api, bool dry_run,
                      DescribeChanges describe, std::shared_ptr<Responder> responder)
        : local_(call.local),
          worker_(call.services.request_worker),
          user_(user_for_turns(call.principal.get(), call.client_host)),
          image_(call.local.newest),
          client_(audit_client(call)),
          api_(api),
          request_bytes_(call.frame.bytes.size()),
          dry_run_(dry_run),
          describe_(std::move(describe)),
          responder_(std::move(responder)) {}

    /// A request that ends without a response may still have changed something.
    ~AuditingResponder() override {
        if (describe_) record({}, *local_.image);
    }

    void respond(kafka::Encoded frame,
                 std::vector<std::vector<storage::FileSlice>> files) override {
        if (worker_ == nullptr ||
            std::max(request_bytes_, frame.bytes.size()) <= kMaxAuditedBytesOnShard)
            return record_and_send(std::move(frame), std::move(files));
        worker_->run(user_, [self = shared_from_this(), current = local_.image,
                             frame = std::move(frame)](bool runs) mutable {
            const bool changed = runs && self->record(without_size(frame), *current);
            auto& shard = self->local_.shard;
            shard.post([self = std::move(self), frame = std::move(frame), runs, changed]() mutable {
                if (runs) self->send(std::move(frame), {}, changed);
                else self->record_and_send(std::move(frame), {});
            });
        });
    }
    void respond(Frame frame) override {
        record(frame.bytes, *local_.image);
        responder_->respond(std::move(frame));
    }
    void no_response() override { responder_->no_response(); }
    int32_t throttle_ms(int32_t ms) override { return responder_->throttle_ms(ms); }
    void pause(std::chrono::milliseconds time) override { responder_->pause(time); }
    void close(const std::string& why) override { responder_->close(why); }
    bool is_open() const override { return responder_->is_open(); }

  private:
    using Files = std::vector<std::vector<storage::FileSlice>>;

    static base::View without_size(const kafka::Encoded& frame) {
        return base::View(frame.bytes).subspan(kafka::frame_size_bytes);
    }
    void record_and_send(kafka::Encoded frame, Files files) {
        const bool changed = record(without_size(frame), *local_.image);
        send(std::move(frame), std::move(files), changed);
    }
    void send(kafka::Encoded frame, Files files, bool changed) {
        if (!changed) return responder_->respond(std::move(frame), std::move(files));
        auto respond = [responder = responder_, frame = std::move(frame)]() mutable {
            responder->respond(std::move(frame), {});
        };
        local_.audit->after_changes_written(
            io::monotonic_clock(), [&shard = local_.shard, respond = std::move(respond)]() mutable {
                shard.post(std::move(respond));
            });
    }
    /// Returns whether any event is of Category::changes. Runs on any thread.
    bool record(base::View response, const metadata::Image& current) {
        bool changed = false;
        const auto add = [&](audit::Change change) {
            const bool known = change.error && !response.empty();
            audit::Event event{
                .client = client_,
                .operation = std::string(api_.name),
                .resource_type = std::move(change.resource_type),
                .resource = std::move(change.resource),
                .outcome = known ? audit::outcome_of(*change.error) : audit::Outcome::unknown,
                .error = change.error.value_or(kafka::ErrorCode::none),
                .details = std::move(change.details)};
            const bool denied = event.outcome == audit::Outcome::denied;
            if (denied ? !audit::denials_are_in_response(api_.key) : dry_run_) return;
            changed = changed || audit::category_of(event) == audit::Category::changes;
            record_audit_event(local_, current, std::move(event));
        };
        std::exchange(describe_, nullptr)(response, {*image_, add});
        return changed;
    }

    const Local& local_;
    FairWorker* const worker_;
    const std::string user_;
    const metadata::ImagePtr image_;
    const audit::Client client_;
    const kafka::Api api_;
    const size_t request_bytes_;
    const bool dry_run_;
    DescribeChanges describe_;  // null once recorded
    const std::shared_ptr<Responder> responder_;
};

}  // namespace

std::shared_ptr<Responder> record_changes(const Call& call, const kafka::Api& api, bool dry_run,
                                          DescribeChanges describe,
                                          std::shared_ptr<Responder> responder) {
    return std::make_shared<AuditingResponder>(call, api, dry_run, std::move(describe),
                                               std::move(responder));
}

}  // namespace broker
