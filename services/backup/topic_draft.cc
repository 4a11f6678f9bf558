#include "services/backup/topic_draft.h"

#include <utility>

#include "common/security/identity/crypto.h"

namespace backup {

namespace {

std::string digest_of(base::View index) {
    return identity::digest(identity::Hash::sha256, base::as_text(index));
}

}  // namespace

void TopicDraft::begin(int32_t partitions) { partitions_ = unfinished_ = partitions; }

base::Result<Partition*> TopicDraft::open(Objects& objects, base::PartitionIndex partition) {
    const std::lock_guard lock(mutex_);
    if (!index_) {
        auto stored = entry_.has_index() ? read_index(objects, entry_) : base::not_found("");
        if (!stored.ok() && !is_unreadable(stored.status())) return stored.status();
        digest_ = stored.ok() ? digest_of(serialize(*stored)) : "";
        index_ = std::move(stored).value_or(TopicIndex());
    }
    while (index_->partitions_size() < partitions_) index_->add_partitions();
    return index_->mutable_partitions(partition);
}

base::Status TopicDraft::finish(int64_t backup_id, const Upload& upload) {
    const std::lock_guard lock(mutex_);
    if (--unfinished_ > 0 || !index_) return base::ok();
    if (base::Bytes bytes = serialize(*index_); digest_of(bytes) != digest_) {
        ASSIGN_OR_RETURN(*entry_.mutable_index(), upload(std::move(bytes)));
    }
    entry_.set_partitions(index_->partitions_size());
    entry_.set_bytes(0);
    entry_.set_chunks(0);
    new_names_.clear();
    const auto add_if_new = [this, prefix = data_name_prefix(backup_id)](const Object& object) {
        if (object.name().starts_with(prefix)) new_names_.push_back(object.name());
    };
    add_if_new(entry_.index());
    for (const Partition& p : index_->partitions()) {
        entry_.set_bytes(entry_.bytes() + stored_bytes(p, p.start(), p.end()));
        entry_.set_chunks(entry_.chunks() + static_cast<uint64_t>(p.chunks_size()));
        for (const Chunk& chunk : p.chunks()) add_if_new(chunk.object());
    }
    index_.reset();
    return base::ok();
}

}  // namespace backup
