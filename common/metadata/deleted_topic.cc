#include "common/metadata/deleted_topic.h"

#include <algorithm>

#include "common/metadata/delta.h"
#include "common/metadata/records.h"

namespace metadata {

const DeletedTopic* Image::deleted_topic(const base::TopicId& id) const {
    const auto* found = deleted_topics_.find(id);
    return found ? found->get() : nullptr;
}

const Partition* Image::stored_partition(const base::TopicPartition& id) const {
    const DeletedTopic* deleted = deleted_topic(id.topic);
    return deleted ? deleted->topic->partition(id.index) : partition(id);
}

std::vector<const DeletedTopic*> deleted_topics_by_age(const Image& image) {
    std::vector<const DeletedTopic*> out;
    out.reserve(image.deleted_topics().size());
    for (const auto& [id, deleted] : image.deleted_topics()) out.push_back(deleted.get());
    std::ranges::stable_sort(out, {}, &DeletedTopic::deleted_ms);
    return out;
}

v1::Record deleted_topic_record(const DeletedTopic& deleted) {
    v1::Record r;
    auto* out = r.mutable_deleted_topic();
    set(out->mutable_topic_id(), deleted.topic->id);
    out->set_deleted_ms(deleted.deleted_ms);
    for (const auto id : deleted.lost_brokers) out->add_lost_brokers(id.value);
    return r;
}

v1::Record undelete_topic_record(const base::TopicId& id, const std::string& name) {
    v1::Record r;
    set(r.mutable_undelete_topic()->mutable_topic_id(), id);
    r.mutable_undelete_topic()->set_name(name);
    return r;
}

base::Status Delta::set_deleted_topic(const v1::DeletedTopic& r) {
    const auto id = uuid(r.topic_id());
    DeletedTopic deleted{nullptr, r.deleted_ms(), broker_ids(r.lost_brokers())};
    if (const Topic* topic = current(id)) {
        deleted.topic = std::make_shared<const Topic>(*topic);
        unlist(*topic);
    } else if (const DeletedTopic* earlier = next_.deleted_topic(id)) {
        deleted.topic = earlier->topic;
    } else {
        return invalid_record("deletes an unknown topic");
    }
    next_.deleted_topics_.put(id, std::make_shared<const DeletedTopic>(std::move(deleted)));
    return base::ok();
}

base::Status Delta::undelete_topic(const v1::UndeleteTopic& r) {
    const auto id = uuid(r.topic_id());
    const DeletedTopic* deleted = next_.deleted_topic(id);
    if (deleted == nullptr) return invalid_record("undeletes a topic that is not deleted");
    if (r.name().empty() || named(r.name()))
        return invalid_record("undeletes a topic under an empty or existing name");
    auto topic = std::make_shared<Topic>(*deleted->topic);
    topic->name = r.name();
    next_.deleted_topics_.erase(id);
    for (const auto& p : topic->partitions) next_.count(*p, 1);
    next_.add_name(r.name());
    new_names_.emplace(r.name(), id);
    // If it was deleted within this delta, subscribers see it only change.
    removed_topics_.erase(id);
    TopicChange& change = topics_[id];
    change.created = base_->topic(id) == nullptr;
    change.configs = true;
    for (const auto& p : topic->partitions) change.partitions.insert(p->index);
    edited_[id] = std::move(topic);
    return base::ok();
}

}  // namespace metadata
