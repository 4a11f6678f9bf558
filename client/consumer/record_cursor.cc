#include "client/consumer/record_cursor.h"

#include <utility>

#include "client/cluster/errors.h"
#include "client/cluster/record_view.h"

namespace client {

RecordCursor::RecordCursor(std::string topic, int32_t partition, base::Offset from, Batches batches)
    : topic_(std::move(topic)), partition_(partition), from_(from), batches_(std::move(batches)) {}

const moldau::Record* RecordCursor::next() {
    while (true) {
        while (reader_ && reader_->next()) {
            if (reader_->record().offset < from_) continue;
            record_ = view_of(reader_->record(), headers_);
            return &record_;
        }
        if (reader_ && !reader_->ok()) {
            const std::string cause(std::exchange(reader_, std::nullopt)->error());
            throw error("records of " + partition_label(topic_, partition_),
                        {kafka::ErrorCode::corrupt_message, cause});
        }
        if (next_batch_ == batches_.all().size()) return nullptr;
        const auto& batch = batches_.all()[next_batch_++];
        reader_.emplace(kafka::BatchView(batch.header), batch.records);
    }
}

}  // namespace client
