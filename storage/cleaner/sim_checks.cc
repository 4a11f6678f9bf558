#include <algorithm>
#include <ranges>

#include "storage/cleaner/sim.h"
#include "storage/transactions.h"

namespace storage::cleaner {

namespace {

/// A model of Log::find_record over all batches of a log.
NextRecord next_record(const std::vector<base::Bytes>& batches, base::Offset from) {
    NextRecord out{from, false};
    for (const auto& bytes : batches) {
        const kafka::BatchView batch(bytes);
        if (batch.next_offset() <= from) continue;
        const auto unpacked = unpack(batch);
        if (!unpacked.ok()) continue;
        out.from = std::max(from, batch.base_offset());
        kafka::RecordReader reader(batch, unpacked->records);
        while (reader.next()) out.found |= reader.record().offset >= from;
        if (out.found) break;
    }
    return out;
}

}  // namespace

void CleaningSim::check() {
    if (!log_->health().ok()) return;
    if (log_->start() != model_.start) return fail("start " + std::to_string(log_->start()));
    if (log_->end() != model_.end()) return fail("end " + std::to_string(log_->end()));
    const auto found = read_all();
    if (!failure_.empty() || found.empty()) return;
    check_rows(*log_, model_);
    check_records(found);
    check_young(found);
    check_producers(found);
    check_lineage(found);
    check_next_records(found);
}

std::vector<base::Bytes> CleaningSim::read_all() {
    std::vector<base::Bytes> out;
    for (base::Offset at = model_.start; at < model_.end();) {
        const auto read = log_->read(at, model_.end(), 1, true);
        if (absl::IsUnavailable(read.status())) return {};  // the power is off
        if (!read.ok() || read->slices.empty()) {
            fail("nothing is read at offset " + std::to_string(at));
            return {};
        }
        const auto& slice = read->slices[0];
        auto bytes = read_batch(*slice.file, slice.position, slice.size);
        if (absl::IsUnavailable(bytes.status())) return {};
        const bool holds = bytes.ok() && kafka::BatchView(*bytes).base_offset() <= at &&
                           kafka::BatchView(*bytes).next_offset() > at;
        if (!holds) {
            fail("another batch is read at offset " + std::to_string(at));
            return {};
        }
        const auto next = kafka::BatchView(*bytes).next_offset();
        // A reader may also be positioned within the batch, and then gets it again.
        at = next - at > 1 && chance(5) ? at + 1 : next;
        if (at == next) out.push_back(*std::move(bytes));
    }
    return out;
}

void CleaningSim::check_records(const std::vector<base::Bytes>& found) {
    const auto outcomes = model_.outcomes(model_.high_watermark);
    std::map<base::Offset, std::string> seen;
    std::map<int64_t, bool> commits;  // the outcome of each producer's next marker
    auto appended = model_.batches.rbegin();
    for (const auto& bytes : std::views::reverse(found)) {
        const kafka::BatchView batch(bytes);
        if (batch.control()) {
            if (batch.next_offset() <= model_.high_watermark)
                commits[batch.producer_id().value] = kafka::parse_marker(batch)->committed;
            continue;
        }
        if (batch.count() == 0) continue;
        while (appended != model_.batches.rend() && appended->first > batch.base_offset())
            ++appended;
        if (appended == model_.batches.rend() || appended->first != batch.base_offset())
            return fail("a batch that was never appended");
        std::optional<bool> committed = true;
        if (appended->transaction >= 0) {
            const auto marker = commits.find(batch.producer_id().value);
            if (batch.transactional())
                committed = marker == commits.end() ? std::nullopt : std::optional(marker->second);
            const auto outcome = outcomes.find(appended->transaction);
            const bool known = outcome != outcomes.end();
            if (committed.has_value() != known || (known && *committed != outcome->second))
                return fail("the transaction at " + std::to_string(batch.base_offset()) +
                            " ends otherwise");
        }
        check_batch(batch, &*appended, committed, seen);
    }
    check_last_values(seen);
}

void CleaningSim::check_batch(const kafka::BatchView& batch, const Model::Batch* appended,
                              std::optional<bool> committed,
                              std::map<base::Offset, std::string>& seen) {
    const std::string at = std::to_string(batch.base_offset());
    if (batch.base_offset() >= model_.stable() && !base::equal(batch.bytes(), appended->bytes))
        return fail("what is not stable was changed at " + at);
    const auto unpacked = unpack(batch);
    if (!unpacked.ok()) return fail(base::message(unpacked.status()));
    kafka::RecordReader reader(batch, unpacked->records);
    while (reader.next()) {
        const kafka::Record& r = reader.record();
        const Entry& entry = appended->entries[static_cast<size_t>(r.offset_delta)];
        const bool same = r.key && base::as_text(*r.key) == entry.key &&
                          r.value.has_value() == entry.value.has_value() &&
                          (!r.value || base::as_text(*r.value) == *entry.value) &&
                          r.timestamp == appended->appended_at + r.offset_delta;
        if (!same) return fail("offset " + std::to_string(r.offset) + " reads otherwise");
        if (committed == true && r.offset >= model_.start) seen[r.offset] = entry.key;
    }
    if (!reader.ok()) fail(at + ": " + std::string(reader.error()));
}

/// Within min.compaction.lag.ms a batch stays as it was appended.
void CleaningSim::check_young(const std::vector<base::Bytes>& found) {
    auto it = found.begin();
    for (const auto& b : model_.batches) {
        const bool young = b.appended_at + config_.cleaning.min_compaction_lag_ms > now_;
        if (!young || b.entries.empty() || b.first < model_.start) continue;
        while (it != found.end() && kafka::BatchView(*it).base_offset() < b.first) ++it;
        if (it == found.end() || !base::equal(*it, b.bytes))
            return fail("a young batch was changed at " + std::to_string(b.first));
    }
}

/// A consumer of the whole log ends up with the last value of each key, and sees every tombstone
/// that is within its retention.
void CleaningSim::check_last_values(const std::map<base::Offset, std::string>& seen) {
    struct Last {
        base::Offset offset = 0;
        bool deleted = false;
        base::TimestampMs appended_at = 0;
    };
    std::map<std::string, Last> expected;
    const auto stable = model_.stable();
    const auto outcomes = model_.outcomes(model_.high_watermark);
    for (const auto& b : model_.batches) {
        if (b.first >= stable) break;
        if (b.next <= model_.start) continue;
        if (b.transaction >= 0 && !outcomes.at(b.transaction)) continue;
        for (size_t i = 0; i < b.entries.size(); ++i) {
            const auto offset = b.first + static_cast<base::Offset>(i);
            if (offset < model_.start) continue;
            expected[b.entries[i].key] = {offset, !b.entries[i].value, b.appended_at};
        }
    }
    std::map<std::string, base::Offset> last;
    for (const auto& [offset, key] : seen) {
        if (offset < stable) last[key] = offset;
    }
    for (const auto& [key, record] : expected) {
        const auto it = last.find(key);
        const bool expired =
            record.deleted && record.appended_at + config_.cleaning.delete_retention_ms <= now_;
        if (it == last.end() ? !expired : it->second != record.offset) {
            return fail("the last record of " + key + " is " +
                        (it == last.end() ? "lost" : "at " + std::to_string(it->second)) +
                        ", not at " + std::to_string(record.offset));
        }
    }
}

/// Rebuilds the producer state from the batches, as a new replica does.
void CleaningSim::check_producers(const std::vector<base::Bytes>& found) {
    Producers expected;
    Producers actual;
    EndedTransactions ended;
    std::map<int64_t, base::Offset> known_from;  // the last batch that must be there
    for (const auto& b : model_.batches) {
        const kafka::BatchView batch(b.bytes);
        record_batch(expected, ended, batch, -1);
        if (!batch.control() || b.raises_epoch) known_from[batch.producer_id().value] = b.first;
    }
    for (const auto& bytes : found) record_batch(actual, ended, kafka::BatchView(bytes), -1);
    for (const auto& [id, from] : known_from) {
        if (id < 0 || from < model_.start) continue;
        const auto it = actual.states().find({id});
        const std::string producer = "producer " + std::to_string(id);
        if (it == actual.states().end()) return fail(producer + " is forgotten");
        const auto& a = it->second;
        const auto& b = expected.states().at({id});
        const auto last = [](const ProducerState& s) {
            return s.batches.empty() ? -1 : s.batches.back().last_sequence;
        };
        if (a.epoch != b.epoch || last(a) != last(b))
            return fail(producer + " is at sequence " + std::to_string(last(a)) + " of epoch " +
                        std::to_string(a.epoch) + ", not " + std::to_string(last(b)) + " of " +
                        std::to_string(b.epoch));
        if ((a.current_transaction_start < 0) != (b.current_transaction_start < 0))
            return fail(producer + " has an open transaction, or has none");
    }
}

void CleaningSim::check_lineage(const std::vector<base::Bytes>& found) {
    Lineage expected;
    Lineage actual;
    for (const auto& b : model_.batches)
        expected.assign(kafka::BatchView(b.bytes).leader_epoch(), b.first);
    for (const auto& bytes : found)
        actual.assign(kafka::BatchView(bytes).leader_epoch(),
                      kafka::BatchView(bytes).base_offset());
    expected.cut_front(model_.start);
    actual.cut_front(model_.start);
    if (actual.entries() != expected.entries()) fail("leader epochs begin elsewhere");
}

/// Draws no random numbers, so that regression seeds keep their meaning.
void CleaningSim::check_next_records(const std::vector<base::Bytes>& found) {
    const auto length = model_.end() - model_.start;
    for (int i = 0; i < 5; ++i) {
        const auto from = model_.start + (steps_ + i * 7919) % length;
        const auto next = log_->find_record(from, model_.end());
        if (next != next_record(found, from))
            return fail("a reader at offset " + std::to_string(from) + " is sent to " +
                        std::to_string(next.from));
    }
}

}  // namespace storage::cleaner
