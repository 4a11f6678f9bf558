#include "broker/network/audited.h"

#include <deque>
#include <string>
#include <vector>

#include "broker/audit/trail.h"
#include "broker/requests/auditing.h"

namespace broker {

namespace {

constexpr size_t kDenialsPerTurn = 2000;

void record_in_later_turns(const Local& local, std::deque<audit::Event> events) {
    if (events.empty()) return;
    local.shard.post([&local, events = std::move(events)]() mutable {
        for (size_t i = 0; i < kDenialsPerTurn && !events.empty(); ++i, events.pop_front())
            record_audit_event(local, std::move(events.front()));
        record_in_later_turns(local, std::move(events));
    });
}

class AuditingResponder final : public Responder {
  public:
    AuditingResponder(const Call& call, const kafka::Api& api, bool dry_run,
                      DescribeChanges describe, std::shared_ptr<Responder> responder)
        : local_(call.local),
          image_(call.local.newest),
          client_(audit_client(call)),
          api_(api),
          dry_run_(dry_run),
          describe_(std::move(describe)),
          responder_(std::move(responder)) {}

    /// A request that ends without a response may still have changed something.
    ~AuditingResponder() override {
        if (describe_) record({});
    }

    void respond(kafka::Encoded frame,
                 std::vector<std::vector<storage::FileSlice>> files) override {
        if (!record(base::View(frame.bytes).subspan(kafka::frame_size_bytes)))
            return responder_->respond(std::move(frame), std::move(files));
        auto send = [responder = responder_, frame = std::move(frame)]() mutable {
            responder->respond(std::move(frame), {});
        };
        local_.audit->after_changes_written(
            io::monotonic_clock(), [&shard = local_.shard, send = std::move(send)]() mutable {
                shard.post(std::move(send));
            });
    }
    void respond(Frame frame) override {
        record(frame.bytes);
        responder_->respond(std::move(frame));
    }
    void no_response() override { responder_->no_response(); }
    int32_t throttle_ms(int32_t ms) override { return responder_->throttle_ms(ms); }
    void pause(std::chrono::milliseconds time) override { responder_->pause(time); }
    void close(const std::string& why) override { responder_->close(why); }
    bool is_open() const override { return responder_->is_open(); }

  private:
    /// Returns whether any event is of Category::changes.
    bool record(base::View response) {
        bool changed = false;
        size_t denials = 0;
        std::deque<audit::Event> postponed;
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
            if (denied && ++denials > kDenialsPerTurn) return postponed.push_back(std::move(event));
            changed = changed || audit::category_of(event) == audit::Category::changes;
            record_audit_event(local_, std::move(event));
        };
        std::exchange(describe_, nullptr)(response, {*image_, add});
        record_in_later_turns(local_, std::move(postponed));
        return changed;
    }

    const Local& local_;
    const metadata::ImagePtr image_;
    const audit::Client client_;
    const kafka::Api api_;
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
