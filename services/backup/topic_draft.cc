#include "services/backup/topic_draft.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace backup {

namespace {

/// Splits a serialized TopicIndex. Returns nothing if it is malformed.
std::vector<std::string> split_index(base::View bytes) {
    moldau::backup::v1::UnparsedTopicIndex index;
    if (!index.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) return {};
    auto& partitions = *index.mutable_partitions();
    return {std::make_move_iterator(partitions.begin()), std::make_move_iterator(partitions.end())};
}

/// The partitions are lent to the message, so that no third copy of them is made.
base::Bytes join_index(std::vector<std::string>& partitions) {
    moldau::backup::v1::UnparsedTopicIndex index;
    for (std::string& one : partitions) index.add_partitions()->swap(one);
    constexpr size_t room_for_seal_bytes = 64;
    const size_t size = index.ByteSizeLong();
    base::Bytes bytes;
    bytes.reserve(size + room_for_seal_bytes);
    bytes.resize(size);
    index.SerializeWithCachedSizesToArray(reinterpret_cast<uint8_t*>(bytes.data()));
    std::ranges::swap_ranges(partitions, *index.mutable_partitions());
    return bytes;
}

}  // namespace

void TopicDraft::begin(int32_t partitions) {
    partitions_ = unfinished_ = partitions;
    entry_.set_bytes(0);
    entry_.set_chunks(0);
    new_names_.clear();
}

base::Status TopicDraft::load(Objects& objects) {
    const auto stored =
        entry_.has_index() ? read_object(objects, entry_.index()) : base::not_found("");
    if (!stored.ok() && !is_unreadable(stored.status())) return stored.status();
    index_ = Index();
    if (stored.ok()) index_->partitions = split_index(*stored);
    if (std::ssize(index_->partitions) != entry_.partitions()) index_->partitions.clear();
    return base::ok();
}

base::Result<Partition*> TopicDraft::open(Objects& objects, base::PartitionIndex partition) {
    const std::lock_guard lock(mutex_);
    if (!index_) RETURN_IF_ERROR(load(objects));
    if (std::ssize(index_->partitions) < partitions_) {
        index_->partitions.resize(static_cast<size_t>(partitions_));
        index_->has_changed = true;
    }
    // An attempt that has failed leaves its partitions open, with what it has copied.
    const auto [found, is_new] = index_->open.try_emplace(partition);
    Partition& copy = found->second;
    if (is_new && !copy.ParseFromString(index_->partitions[static_cast<size_t>(partition)]))
        copy.Clear();
    return &copy;
}

base::Status TopicDraft::finish(base::PartitionIndex partition, int64_t backup_id,
                                const Upload& upload) {
    const std::lock_guard lock(mutex_);
    const auto copy = index_->open.extract(partition);
    count(copy.mapped(), backup_id);
    std::string& stored = index_->partitions[static_cast<size_t>(partition)];
    if (const std::string bytes = copy.mapped().SerializeAsString(); bytes != stored) {
        stored = bytes;
        index_->has_changed = true;
    }
    if (--unfinished_ > 0) return base::ok();
    if (index_->has_changed) {
        ASSIGN_OR_RETURN(*entry_.mutable_index(), upload(join_index(index_->partitions)));
    }
    entry_.set_partitions(static_cast<int32_t>(index_->partitions.size()));
    add_if_new(entry_.index(), data_name_prefix(backup_id));
    index_.reset();
    return base::ok();
}

void TopicDraft::count(const Partition& copy, int64_t backup_id) {
    entry_.set_bytes(entry_.bytes() + stored_bytes(copy, copy.start(), copy.end()));
    entry_.set_chunks(entry_.chunks() + static_cast<uint64_t>(copy.chunks_size()));
    const std::string new_prefix = data_name_prefix(backup_id);
    for (const Chunk& chunk : copy.chunks()) add_if_new(chunk.object(), new_prefix);
}

void TopicDraft::add_if_new(const Object& object, std::string_view new_prefix) {
    if (object.name().starts_with(new_prefix)) new_names_.push_back(object.name());
}

}  // namespace backup
