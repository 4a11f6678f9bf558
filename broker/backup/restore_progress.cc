#include "broker/backup/restore_progress.h"

#include <utility>

#include "spdlog/fmt/fmt.h"

namespace broker {

namespace {

const std::string kRestoreRows = "restore/", kRestoreGapRows = "restore/gap/";

std::string restore_row(RestoreProgress::Step step, const base::TopicPartition& id) {
    return fmt::format("{}{}/{}/{}", kRestoreRows,
                       step == RestoreProgress::Step::replica ? "replica" : "tier",
                       id.topic.to_string(), id.index);
}

}  // namespace

base::Result<bool> RestoreProgress::has_any() const {
    bool has_row = false;
    RETURN_IF_ERROR(store_.scan(kRestoreRows, [&](auto, auto) {
        has_row = true;
        return false;
    }));
    return has_row;
}

base::Result<std::optional<std::string>> RestoreProgress::find(
    Step step, const base::TopicPartition& id) const {
    return store_.get(restore_row(step, id));
}

base::Status RestoreProgress::finish(Step step, const base::TopicPartition& id,
                                     std::string result) {
    return put(restore_row(step, id), std::move(result));
}

base::Status RestoreProgress::add_gap(const std::string& text) {
    return put(kRestoreGapRows + text, {});
}

base::Status RestoreProgress::put(std::string key, std::string value) {
    storage::WriteBatch batch;
    batch.put(std::move(key), std::move(value));
    return store_.write(batch, storage::Store::Durability::buffered);
}

base::Result<std::vector<std::string>> RestoreProgress::end() {
    std::vector<std::string> gaps;
    storage::WriteBatch batch;
    RETURN_IF_ERROR(store_.scan(kRestoreRows, [&](std::string_view key, std::string_view) {
        if (key.starts_with(kRestoreGapRows)) gaps.emplace_back(key.substr(kRestoreGapRows.size()));
        batch.remove(std::string(key));
        return true;
    }));
    RETURN_IF_ERROR(store_.write(batch, storage::Store::Durability::synced));
    return gaps;
}

}  // namespace broker
