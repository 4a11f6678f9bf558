#include "client/cluster/fake_queue.h"

#include "common/kafka/errors.h"

namespace client {

moldau::broker::v1::ShareConsumeReply FakeQueue::consume(
    int64_t member, const moldau::broker::v1::ShareConsumeRequest& request) {
    moldau::broker::v1::ShareConsumeReply reply;
    for (const auto& row : request.acknowledgements()) {
        auto& result = *reply.add_results();
        if (!acknowledge(member, row))
            result.set_error_code(static_cast<int32_t>(kafka::ErrorCode::invalid_record_state));
    }
    for (size_t i = 0; i < entries_.size() && reply.acquired_size() < request.max_records(); ++i) {
        auto& entry = entries_[i];
        if (entry.done || entry.holder != 0) continue;
        entry.holder = member;
        auto& run = *reply.add_acquired();
        run.set_topic("jobs");
        run.set_delivery_count(++entry.delivery_count);
        auto& record = *run.add_records();
        record.set_offset(static_cast<int64_t>(i));
        record.set_value(entry.value);
        record.add_headers()->set_key("of-" + entry.value);
        reply.set_lock_timeout_ms(30'000);
    }
    return reply;
}

bool FakeQueue::acknowledge(int64_t member, const moldau::broker::v1::Acknowledgement& row) {
    for (auto offset = row.first_offset(); offset <= row.last_offset(); ++offset) {
        auto& entry = entries_.at(static_cast<size_t>(offset));
        if (entry.holder != member) return false;
        if (row.type() == moldau::broker::v1::ACKNOWLEDGE_RENEW) continue;
        entry.holder = 0;
        entry.done = row.type() != moldau::broker::v1::ACKNOWLEDGE_RELEASE;
    }
    return true;
}

void FakeQueue::release(int64_t member) {
    for (auto& entry : entries_)
        if (entry.holder == member) entry.holder = 0;
}

}  // namespace client
