#include "broker/console/messages.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "broker/console/offsets.h"
#include "io/shard.h"
#include "kafka/records/compression.h"
#include "kafka/records/records.h"

namespace broker::console {

namespace {

/// What one answer may cost; a search goes on with the next one.
constexpr size_t most_scanned = 100'000;
constexpr size_t most_answered_bytes = 2 << 20;
constexpr base::InstantMs scan_patience_ms = 2000;
constexpr int32_t fetch_bytes = 1 << 20;
/// Of one batch, decompressed.
constexpr size_t most_batch_bytes = 64 << 20;

Json shown(const std::optional<base::View>& bytes, size_t most) {
    if (!bytes) return {};
    const auto part = bytes->first(std::min(bytes->size(), most));
    return absl::Base64Escape(std::string(base::as_text(part)));
}

Json message_json(const kafka::Record& record, const kafka::BatchView& batch, size_t most) {
    auto headers = Json::array();
    for (const auto& header : record.headers) {
        if (headers.size() == 100) break;
        headers.push_back({{"key", std::string(header.key.substr(0, 1000))},
                           {"value", shown(header.value, most_shown_of_many)}});
    }
    const auto size = [](const auto& bytes) { return bytes ? Json(bytes->size()) : Json(); };
    return {{"offset", record.offset},
            {"time", record.timestamp},
            {"key", shown(record.key, most)},
            {"key_bytes", size(record.key)},
            {"value", shown(record.value, most)},
            {"value_bytes", size(record.value)},
            {"headers", std::move(headers)},
            {"transaction", batch.transactional()}};
}

bool full(const MessagesWanted& wanted, const MessagesFound& found) {
    return found.messages.size() == wanted.limit || found.bytes >= most_answered_bytes ||
           found.scanned >= most_scanned;
}

/// False: that is enough.
bool add(const kafka::Record& record, const kafka::BatchView& batch, const MessagesWanted& wanted,
         MessagesFound& found) {
    if (full(wanted, found)) return false;
    found.next = record.offset + 1;
    ++found.scanned;
    if (wanted.key && (!record.key || base::as_text(*record.key) != *wanted.key)) return true;
    const size_t most = wanted.limit == 1 ? most_shown_of_one : most_shown_of_many;
    for (const auto& bytes : {record.key, record.value})
        found.bytes += std::min(bytes ? bytes->size() : 0, most);
    found.messages.push_back(message_json(record, batch, most));
    return true;
}

}  // namespace

base::Result<MessagesWanted> messages_wanted(const Query& query) {
    MessagesWanted out;
    const auto number = [](const std::string& text, auto& to) {
        return absl::SimpleAtoi(text, &to) && to >= 0;
    };
    for (const auto& [name, value] : query) {
        bool good = true;
        if (name == "topic") out.topic = value;
        else if (name == "partition") good = number(value, out.partition);
        else if (name == "offset") good = number(value, out.offset.emplace());
        else if (name == "time") good = number(value, out.time.emplace());
        else if (name == "key") out.key = value;
        else if (name == "limit")
            good = absl::SimpleAtoi(value, &out.limit) && out.limit >= 1 && out.limit <= 500;
        else good = false;
        if (!good) return base::invalid(name + "=" + value + " is not understood");
    }
    return out;
}

base::Result<MessagesFound> read_messages(const kafka::FetchResponse& response,
                                          const MessagesWanted& wanted, base::Offset end,
                                          MessagesFound found) {
    if (response.error_code != kafka::ErrorCode::none)
        return base::unavailable(told(response.error_code));
    if (response.responses.empty() || response.responses[0].partitions.empty())
        return base::internal("the partition is missing in the answer");
    const auto& partition = response.responses[0].partitions[0];
    if (partition.error_code == kafka::ErrorCode::topic_authorization_failed)
        return absl::PermissionDeniedError(told(partition.error_code));
    if (partition.error_code != kafka::ErrorCode::none)
        return base::unavailable(told(partition.error_code));
    base::View bytes = partition.records ? partition.records->bytes() : base::View();
    if (bytes.empty()) found.next = end;
    while (const auto batch = kafka::take_batch(bytes)) {
        if (batch->next_offset() <= found.next) continue;
        if (!batch->control()) {
            const auto codec = batch->codec();
            if (!codec) return base::data_loss("a batch is compressed in an unknown way");
            kafka::Decompressed plain;
            if (*codec != kafka::Codec::none) {
                ASSIGN_OR_RETURN(plain,
                                 kafka::decompress(*codec, batch->records(), most_batch_bytes));
            }
            kafka::RecordReader reader(
                *batch, *codec == kafka::Codec::none ? batch->records() : plain.bytes());
            while (reader.next()) {
                const auto& record = reader.record();
                if (record.offset < found.next) continue;
                if (record.offset >= end || !add(record, *batch, wanted, found)) return found;
            }
            if (!reader.ok()) return base::data_loss(std::string(reader.error()));
        }
        found.next = batch->next_offset();
    }
    return found;
}

namespace {

/// One look through a partition.
class Scan : public std::enable_shared_from_this<Scan> {
  public:
    Scan(Session session, MessagesWanted wanted, Reply reply)
        : session_(std::move(session)), wanted_(std::move(wanted)), reply_(std::move(reply)) {}

    void begin() {
        find(kStart, [self = shared_from_this()](std::optional<base::Offset> start) {
            self->start_ = start.value_or(0);
            self->find(kEnd, [self](std::optional<base::Offset> end) {
                if (!end)
                    return self->reply_(refusal(
                        503, "the partition has no leader that answers, or may not be described"));
                self->end_ = *end;
                self->choose_begin();
            });
        });
    }

  private:
    using Found = base::Function<void(std::optional<base::Offset>)>;

    void find(int64_t time, Found done) {
        find_offsets(session_, {{wanted_.topic, {wanted_.partition}}}, time,
                     [done = std::move(done)](const Offsets& found) mutable {
                         done(found.empty() ? std::nullopt : std::optional(found.begin()->second));
                     });
    }

    void choose_begin() {
        if (wanted_.time)
            return find(*wanted_.time,
                        [self = shared_from_this()](std::optional<base::Offset> first) {
                            self->look_from(first.value_or(self->end_));
                        });
        look_from(wanted_.offset.value_or(end_ - static_cast<base::Offset>(wanted_.limit)));
    }

    void look_from(base::Offset first) {
        found_.next = std::max(first, start_);
        look_on();
    }

    void look_on() {
        const bool late = io::monotonic_clock() - began_ > scan_patience_ms;
        if (found_.next >= end_ || full(wanted_, found_) || late) return tell();
        const auto before = found_.next;
        kafka::FetchRequest request;
        request.max_bytes = fetch_bytes;
        request.topics.push_back({.topic = wanted_.topic,
                                  .topic_id = {},
                                  .partitions = {{.partition = wanted_.partition,
                                                  .fetch_offset = before,
                                                  .partition_max_bytes = fetch_bytes}}});
        // From the next one on a follower may answer, which does not have the newest yet.
        constexpr kafka::Version of_leaders = 10;
        session_.ask<kafka::FetchResponse>(
            request, of_leaders,
            [wanted = wanted_, end = end_,
             found = std::move(found_)](const kafka::FetchResponse& response) mutable {
                return read_messages(response, wanted, end, std::move(found));
            },
            [self = shared_from_this(), before](base::Result<MessagesFound> found) {
                if (!found.ok())
                    return self->reply_(
                        refusal(absl::IsPermissionDenied(found.status()) ? 403 : 503,
                                base::message(found.status())));
                self->found_ = *std::move(found);
                // Whatever there was, it can't be read on from here.
                if (self->found_.next == before) self->found_.next = self->end_;
                self->look_on();
            });
    }

    void tell() {
        reply_(answer({{"start", start_},
                       {"end", end_},
                       {"next", found_.next},
                       {"scanned", found_.scanned},
                       {"messages", std::move(found_.messages)}}));
    }

    const Session session_;
    const MessagesWanted wanted_;
    Reply reply_;
    const base::InstantMs began_ = io::monotonic_clock();
    base::Offset start_ = 0;
    base::Offset end_ = 0;
    MessagesFound found_;
};

}  // namespace

void tell_messages(const Session& session, const Query& query, Reply reply) {
    auto wanted = messages_wanted(query);
    if (!wanted.ok()) return reply(refusal(400, base::message(wanted.status())));
    std::make_shared<Scan>(session, *std::move(wanted), std::move(reply))->begin();
}

}  // namespace broker::console
