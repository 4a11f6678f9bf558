#include "client/wire/share_messages.h"

#include <span>
#include <utility>

#include "client/wire/fields.h"

namespace client {

namespace {

/// This and the following parsers return false if the message is malformed.
bool parse_header(base::View message, moldau::Header& out) {
    return each_field(message, [&](const base::FieldReader& f) {
        if (f.number() == 1) out.key = f.text();
        if (f.number() == 2) out.value = f.text();
    });
}

bool parse_record(base::View message, moldau::Record& out, HeaderLists& lists) {
    std::vector<moldau::Header> headers;
    bool valid = true;
    out.offset = 0;  // proto3 omits a zero
    const bool complete = each_field(message, [&](const base::FieldReader& f) {
        if (f.number() == 1) out.key = f.text();
        if (f.number() == 2) out.value = f.text();
        if (f.number() == 3) valid = valid && parse_header(f.bytes(), headers.emplace_back());
        if (f.number() == 4) out.timestamp_ms = f.int64();
        if (f.number() == 5) out.offset = f.int64();
    });
    if (!headers.empty()) out.headers = lists.emplace_back(std::move(headers));
    return complete && valid;
}

bool parse_acquired(base::View message, std::vector<moldau::ShareRecord>& out, HeaderLists& lists) {
    const size_t first = out.size();
    std::string_view topic;
    int32_t partition = 0;
    int32_t delivery_count = 0;
    bool valid = true;
    const bool complete = each_field(message, [&](const base::FieldReader& f) {
        if (f.number() == 1) topic = f.text();
        if (f.number() == 2) partition = f.int32();
        if (f.number() == 3) delivery_count = f.int32();
        if (f.number() == 4) valid = valid && parse_record(f.bytes(), out.emplace_back(), lists);
    });
    for (auto& record : std::span(out).subspan(first)) {
        record.topic = topic;
        record.partition = partition;
        record.delivery_count = delivery_count;
    }
    return complete && valid;
}

bool parse_result(base::View message, kafka::Error& out) {
    return each_field(message, [&](const base::FieldReader& f) { parse_error(f, out); });
}

}  // namespace

base::Bytes encode(const ShareRequest& request) {
    base::Bytes out;
    if (!request.group.empty()) base::put_field(out, 1, request.group);
    for (const auto& topic : request.topics) base::put_field(out, 2, topic);
    for (const auto& row : request.acknowledgements) {
        base::Bytes one;
        base::put_field(one, 1, row.topic);
        base::put_field(one, 2, row.partition);
        base::put_field(one, 3, row.first);
        base::put_field(one, 4, row.last);
        base::put_field(one, 5, static_cast<int64_t>(row.type));
        base::put_field(out, 3, one);
    }
    base::put_field(out, 4, request.max_records);
    base::put_field(out, 5, request.max_wait_ms);
    return out;
}

base::Result<ShareReply> read_share_reply(base::View message, HeaderLists& headers) {
    ShareReply out;
    bool valid = true;
    const bool complete = each_field(message, [&](const base::FieldReader& f) {
        parse_error(f, out.error);
        if (f.number() == 3) valid = valid && parse_result(f.bytes(), out.results.emplace_back());
        if (f.number() == 4) valid = valid && parse_acquired(f.bytes(), out.records, headers);
        if (f.number() == 5) out.lock_timeout_ms = f.int32();
    });
    if (!complete || !valid) return unreadable();
    return out;
}

}  // namespace client
