#pragma once
#include <climits>
#include <string>
#include <string_view>

#include "common/base/bytes.h"
#include "common/base/endian.h"
#include "common/base/status.h"
#include "common/base/uuid.h"
#include "common/kafka/errors.h"

/// Helpers for the generated messages of proto/broker.proto.
namespace broker::rpc {

inline constexpr size_t kUuidBytes = 16;

inline base::Bytes uuid_bytes(const base::Uuid& id) {
    base::Bytes out(kUuidBytes);
    base::store_be(out.data(), id.hi);
    base::store_be(out.data() + 8, id.lo);
    return out;
}

inline base::Status malformed_message() { return base::invalid("malformed message"); }

template <class Message>
base::Result<Message> parse_proto(base::View bytes, size_t max_bytes = INT_MAX) {
    Message out;
    if (bytes.size() > max_bytes ||
        !out.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())))
        return malformed_message();
    return out;
}

template <class Message>
base::Bytes serialize_proto(const Message& message) {
    base::Bytes out(message.ByteSizeLong());
    message.SerializeToArray(out.data(), static_cast<int>(out.size()));
    return out;
}

/// The message of an error defaults to its name.
template <class Reply>
void set_reply_error(Reply& reply, kafka::ErrorCode code, std::string_view message = {}) {
    reply.set_error_code(static_cast<int32_t>(code));
    if (code != kafka::ErrorCode::none)
        reply.set_error_message(std::string(message.empty() ? kafka::name(code) : message));
}

}  // namespace broker::rpc
