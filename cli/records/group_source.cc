#include "cli/records/source.h"

namespace cli {
namespace {

class GroupSource final : public RecordSource {
  public:
    GroupSource(rd_kafka_t* consumer, bool exit_at_end)
        : consumer_(consumer), exit_at_end_(exit_at_end) {}

    base::Status maintain() override;
    RdMessage poll(int timeout_ms) override {
        return RdMessage(rd_kafka_consumer_poll(consumer_, timeout_ms));
    }
    bool on_record(const TopicPartition& partition, base::Offset offset) override {
        caught_up_.erase(partition);
        unstored_[partition] = offset + 1;
        return true;
    }
    void on_log_end(const TopicPartition& partition, base::Offset end) override {
        caught_up_.insert(partition);
        unstored_[partition] = end;  // past transaction markers, which would count as lag
    }
    bool is_finished() const override;
    std::optional<int> percent() const override { return std::nullopt; }

  private:
    rd_kafka_t* consumer_;
    bool exit_at_end_;
    std::set<TopicPartition> caught_up_;
    TopicOffsets unstored_;
};

base::Status GroupSource::maintain() {
    if (unstored_.empty()) return base::ok();
    const RdPartitions list(rd_kafka_topic_partition_list_new(0));
    for (const auto& [partition, offset] : unstored_) rd_add(list, partition, offset);
    unstored_.clear();
    // This fails only for revoked partitions; their next owner reads those records again.
    rd_kafka_offsets_store(consumer_, list.get());
    return base::ok();
}

bool GroupSource::is_finished() const {
    rd_kafka_topic_partition_list_t* raw = nullptr;
    if (!exit_at_end_ || rd_kafka_assignment(consumer_, &raw) != RD_KAFKA_RESP_ERR_NO_ERROR)
        return false;
    const RdPartitions assigned(raw);
    for (int i = 0; i < assigned->cnt; ++i)
        if (!caught_up_.contains({assigned->elems[i].topic, assigned->elems[i].partition}))
            return false;
    return assigned->cnt > 0;
}

}  // namespace

base::Result<std::unique_ptr<RecordSource>> group_source(rd_kafka_t* consumer,
                                                         const std::set<std::string>& topics,
                                                         bool exit_at_end) {
    rd_kafka_poll_set_consumer(consumer);
    const RdPartitions list(rd_kafka_topic_partition_list_new(0));
    for (const std::string& topic : topics)
        rd_add(list, {topic, RD_KAFKA_PARTITION_UA}, RD_KAFKA_OFFSET_INVALID);
    const rd_kafka_resp_err_t error = rd_kafka_subscribe(consumer, list.get());
    if (error != RD_KAFKA_RESP_ERR_NO_ERROR) return rd_failure(error, "can't join the group");
    return std::unique_ptr<RecordSource>(std::make_unique<GroupSource>(consumer, exit_at_end));
}

}  // namespace cli
