#include "storage/cleaner/sim_workload.h"

#include "absl/strings/escaping.h"

namespace storage::cleaner {

void Model::cut_back(base::Offset to) {
    while (!batches.empty() && batches.back().next > to) batches.pop_back();
}

std::map<int, bool> Model::outcomes(base::Offset limit) const {
    std::map<int, bool> out;
    for (const Batch& b : batches) {
        if (b.entries.empty() && b.next <= limit) out[b.transaction] = b.commits;
    }
    return out;
}

base::Offset Model::stable() const {
    const auto ended = outcomes(high_watermark);
    for (const Batch& b : batches) {
        if (b.first >= high_watermark) break;
        if (b.next <= start) continue;  // a replica that begins there knows nothing of it
        if (b.transaction >= 0 && !ended.contains(b.transaction)) return b.first;
    }
    return high_watermark;
}

std::map<std::string, std::string> Model::table(base::Offset limit) const {
    const auto ended = outcomes(high_watermark);
    std::map<std::string, std::string> out;
    for (const Batch& b : batches) {
        if (b.first >= limit) break;
        if (b.next <= start) continue;
        if (b.transaction >= 0 && !ended.at(b.transaction)) continue;
        for (size_t i = 0; i < b.entries.size(); ++i) {
            const Entry& e = b.entries[i];
            if (b.first + static_cast<base::Offset>(i) < start) continue;
            if (e.value) out[e.key] = *e.value;
            else out.erase(e.key);
        }
    }
    return out;
}

/// Draws in separate statements, as compilers evaluate arguments in different orders.
KeyMap Workload::random_map() {
    const Seed seed{random_(), random_()};
    const size_t bytes = 16 * (2 + below(40));
    return {bytes, seed};
}

void Workload::fail(const std::string& what) {
    if (!failure_.empty()) return;
    failure_ = "step " + std::to_string(steps_) + ": " + absl::CHexEscape(what) + "\n  after";
    for (const auto& line : trace_) failure_ += " | " + line;
}

Workload::Writer Workload::writer(int64_t id) const {
    Writer out;
    for (const auto& b : model_.batches) {
        const kafka::BatchView batch(b.bytes);
        if (batch.producer_id().value != id) continue;
        if (batch.producer_epoch() != out.epoch) out = {.epoch = batch.producer_epoch()};
        if (batch.control()) {
            out.transaction = -1;
        } else {
            out.next_sequence = batch.last_sequence() + 1;
            out.transaction = b.transaction;
        }
    }
    return out;
}

/// With odd seeds two keys equal those of markers, which must make no difference.
std::string Workload::key_of(uint64_t number) const {
    if (odd_ && number < 2) return {0, 0, 0, static_cast<char>(number)};
    return {static_cast<char>('a' + number)};
}

Model::Batch Workload::random_batch() {
    Model::Batch batch{.first = model_.end(), .appended_at = now_};
    for (uint64_t n = 1 + below(4); n > 0; --n) {
        Entry entry{.key = key_of(below(key_count))};
        if (!chance(25)) entry.value = std::to_string(random_() % 100'000);
        batch.entries.push_back(std::move(entry));
    }
    batch.next = batch.first + static_cast<base::Offset>(batch.entries.size());
    kafka::BatchBuilder::Options options;
    if (chance(20)) options.compression.codec = kafka::Codec::lz4;
    const auto id = static_cast<int64_t>(below(producer_count + 1));
    if (id < producer_count) {
        const Writer from = writer(id);
        options.producer_id = {id};
        options.producer_epoch = from.epoch;
        options.base_sequence = from.next_sequence;
        options.transactional = from.transaction >= 0 || chance(60);
        if (options.transactional)
            batch.transaction = from.transaction >= 0 ? from.transaction : transactions_++;
    }
    options.base_offset = batch.first;
    batch.bytes = batch_of(batch.entries, options, now_);
    return batch;
}

std::optional<Model::Batch> Workload::random_marker(int64_t producer) {
    const Writer from = writer(producer);
    if (from.transaction < 0) return std::nullopt;
    Model::Batch batch{.first = model_.end(),
                       .next = model_.end() + 1,
                       .appended_at = now_,
                       .transaction = from.transaction,
                       .commits = chance(60),
                       .raises_epoch = chance(30)};
    const auto epoch = static_cast<int16_t>(from.epoch + (batch.raises_epoch ? 1 : 0));
    batch.bytes =
        marker_of(batch.commits,
                  {.base_offset = batch.first, .producer_id = {producer}, .producer_epoch = epoch});
    return batch;
}

bool Workload::copy(const PartitionLog& from, PartitionLog& to, base::Offset limit) {
    const auto max_bytes = static_cast<uint32_t>(below(1000));
    const auto read = from.read(to.end(), limit, max_bytes, true);
    if (!read.ok()) return false;
    for (const auto& slice : read->slices) {
        base::Bytes bytes(slice.size);
        if (!slice.file->read_at(slice.position, bytes).ok()) return false;
        const auto done = to.append_replicated(bytes, epoch_, now_);
        if (!done.ok()) fail("the replica: " + base::message(done));
    }
    return true;
}

bool Workload::fill(SegmentCopy& copy, const PartitionLog& source, base::Offset limit) {
    while (!copy.complete()) {
        const auto read = source.read(copy.next(), limit, 1000, true);
        if (!read.ok() || read->slices.empty()) return false;
        for (const auto& slice : read->slices) {
            base::Bytes bytes(slice.size);
            if (!slice.file->read_at(slice.position, bytes).ok()) return false;
            if (const auto done = copy.take(bytes); !done.ok()) {
                fail("the repair: " + base::message(done));
                return false;
            }
        }
    }
    return true;
}

}  // namespace storage::cleaner
