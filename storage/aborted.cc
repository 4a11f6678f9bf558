#include "storage/aborted.h"

#include <algorithm>
#include <iterator>

#include "common/base/varint.h"
#include "storage/checkpoint.h"
#include "storage/encoding.h"

namespace storage {

namespace {

constexpr uint8_t aborted_row_format = 1;

base::Result<AbortedRow> read_aborted_row(const Store& store, const base::TopicPartition& id,
                                          int64_t number) {
    ASSIGN_OR_RETURN(const auto text, store.get(aborted_key(id, number)));
    if (!text) return base::precondition("aborted transactions were removed by retention");
    return AbortedRow::parse(*text);
}

/// The first row in [begin, end) with a marker at or past `offset`.
base::Result<int64_t> first_row_from(const Store& store, const base::TopicPartition& id,
                                     int64_t begin, int64_t end, base::Offset offset) {
    while (begin < end) {
        const int64_t middle = begin + (end - begin) / 2;
        ASSIGN_OR_RETURN(const AbortedRow row, read_aborted_row(store, id, middle));
        if (row.transactions.back().marker < offset) begin = middle + 1;
        else end = middle;
    }
    return begin;
}

/// Adds a decoded delta. Returns false if the sum is not a valid offset or id.
bool add_to(int64_t& value, std::optional<int64_t> delta) {
    return delta && !__builtin_add_overflow(value, *delta, &value) && value >= 0;
}

}  // namespace

/// Fields are delta-encoded, so most take one byte.
std::string AbortedRow::serialize(base::Offset later_from,
                                  std::span<const AbortedTransaction> transactions) {
    base::Bytes rows;
    AbortedTransaction last{.producer = {0}};
    for (const auto& t : transactions) {
        base::put_zigzag(rows, t.producer.value - last.producer.value);
        base::put_zigzag(rows, t.marker - last.marker);
        base::put_zigzag(rows, t.first - t.marker);
        last = t;
    }
    Encoder out;
    out.put<uint8_t>(aborted_row_format);
    out.put<int64_t>(later_from);
    out.put(base::as_text(rows));
    return std::move(out).sealed();
}

base::Result<AbortedRow> AbortedRow::parse(std::string_view text) {
    static const std::string subject = "row of aborted transactions";
    const auto damaged = [] { return base::data_loss(subject + " is damaged"); };
    auto in = Decoder::unseal(text);
    if (!in) return damaged();
    RETURN_IF_ERROR(take_format(*in, aborted_row_format, subject).status());
    AbortedRow out;
    out.later_from = in->get<int64_t>();
    if (!in->ok()) return damaged();
    base::View rest = base::as_bytes(in->take_rest());
    AbortedTransaction t{.producer = {0}};
    while (!rest.empty()) {
        const base::Offset last = t.marker;
        if (!add_to(t.producer.value, base::take_zigzag64(rest)) ||
            !add_to(t.marker, base::take_zigzag64(rest))) {
            return damaged();
        }
        t.first = t.marker;
        if (!add_to(t.first, base::take_zigzag64(rest)) || t.first >= t.marker ||
            t.marker <= last) {
            return damaged();
        }
        out.transactions.push_back(t);
    }
    return out.transactions.empty() ? base::Result<AbortedRow>(damaged()) : out;
}

base::Result<std::vector<AbortedTransaction>> AbortedSearch::run() && {
    if (blocks()) {
        ASSIGN_OR_RETURN(int64_t row, first_row_from(*store_, id_, begin_, end_, from_));
        for (bool more = true; more && row < end_; ++row) {
            ASSIGN_OR_RETURN(const AbortedRow read, read_aborted_row(*store_, id_, row));
            for (const auto& t : read.transactions) {
                if (matches(t)) found_.push_back(t);
            }
            more = read.later_from < to_;
        }
    }
    std::ranges::sort(found_, {}, &AbortedTransaction::first);
    return std::move(found_);
}

AbortedSearch AbortedSearch::among(std::span<const AbortedTransaction> all, base::Offset from,
                                   base::Offset to) {
    AbortedSearch out;
    out.from_ = from;
    out.to_ = to;
    std::ranges::copy_if(all, std::back_inserter(out.found_),
                         [&](const AbortedTransaction& t) { return out.matches(t); });
    return out;
}

AbortedSearch AbortedSearch::within(base::Offset from, base::Offset to) const {
    AbortedSearch out = among(found_, std::max(from, from_), std::min(to, to_));
    out.begin_ = begin_;
    out.end_ = end_;
    out.id_ = id_;
    out.store_ = store_;
    return out;
}

base::Status AbortedIndex::find_oldest(const Store& store, const base::TopicPartition& id) {
    int64_t low = 0;  // no row exists below it
    for (int64_t high = end_; low < high;) {
        const int64_t middle = low + (high - low) / 2;
        ASSIGN_OR_RETURN(const auto row, store.get(aborted_key(id, middle)));
        if (row) high = middle;
        else low = middle + 1;
    }
    begin_ = low;
    return base::ok();
}

void AbortedIndex::store(WriteBatch& batch, const base::TopicPartition& id,
                         base::Offset open_from) {
    if (recent_.empty()) return;
    const size_t rows =
        (recent_.size() + AbortedRow::max_transactions - 1) / AbortedRow::max_transactions;
    base::Offset later_from = open_from;
    for (size_t i = rows; i-- > 0;) {
        const auto from = std::span(recent_).subspan(i * AbortedRow::max_transactions);
        const auto part = from.first(std::min(from.size(), AbortedRow::max_transactions));
        batch.put(aborted_key(id, end_ + static_cast<int64_t>(i)),
                  AbortedRow::serialize(later_from, part));
        for (const auto& t : part) later_from = std::min(later_from, t.first);
    }
    end_ += static_cast<int64_t>(rows);
    stored_to_ = recent_.back().marker;
    recent_ = std::vector<AbortedTransaction>();  // plain {} would keep its memory
}

AbortedSearch AbortedIndex::search(base::Offset from, base::Offset to, const Store& store,
                                   const base::TopicPartition& id) const {
    AbortedSearch out;
    out.from_ = from;
    out.to_ = to;
    auto at = std::ranges::lower_bound(recent_, from, {}, &AbortedTransaction::marker);
    for (; at != recent_.end(); ++at) {
        if (out.matches(*at)) out.found_.push_back(*at);
    }
    if (from > stored_to_) return out;
    out.begin_ = begin_;
    out.end_ = end_;
    out.id_ = id;
    out.store_ = &store;
    return out;
}

base::Status AbortedIndex::remove_below(base::Offset offset, WriteBatch& batch, const Store& store,
                                        const base::TopicPartition& id) {
    if (begin_ == end_) return base::ok();
    ASSIGN_OR_RETURN(const int64_t keep, first_row_from(store, id, begin_, end_, offset));
    remove_rows_to(keep, batch, id);
    return base::ok();
}

void AbortedIndex::remove_all(WriteBatch& batch, const base::TopicPartition& id) {
    remove_rows_to(end_, batch, id);
    recent_ = std::vector<AbortedTransaction>();
    stored_to_ = -1;
}

void AbortedIndex::remove_rows_to(int64_t row, WriteBatch& batch, const base::TopicPartition& id) {
    for (; begin_ < row; ++begin_) batch.remove(aborted_key(id, begin_));
}

}  // namespace storage
