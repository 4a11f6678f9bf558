#include "common/io/transport/direct/shard_hint.h"

#include <charconv>
#include <string_view>

#include "common/base/endian.h"
#include "common/io/transport/connection.h"

namespace transport {

namespace {

constexpr std::string_view protocol_prefix = "moldau-shard/";

ShardHint decode_hint(uint32_t value) {
    const bool has_flag = (value & transaction_stream_flag) != 0;
    return {has_flag ? StreamKind::transactions : StreamKind::replication,
            value & ~transaction_stream_flag};
}

/// The name is found without parsing the ClientHello, as no other field can contain it by chance.
std::optional<ShardHint> hint_in_client_hello(std::string_view hello) {
    const size_t at = hello.find(protocol_prefix);
    if (at == hello.npos || at == 0) return std::nullopt;
    const auto name = hello.substr(at, static_cast<uint8_t>(hello[at - 1]));
    if (!name.starts_with(protocol_prefix)) return std::nullopt;
    uint32_t shard = 0;
    const char* const end = name.data() + name.size();
    const auto parsed = std::from_chars(name.data() + protocol_prefix.size(), end, shard);
    if (parsed.ec != std::errc() || parsed.ptr != end) return std::nullopt;
    return decode_hint(shard);
}

/// The hint is the first setting of the frame that follows the client's preface.
std::optional<ShardHint> hint_in_settings(base::View bytes) {
    constexpr uint16_t header_table_size_id = 1;
    constexpr std::string_view preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    constexpr size_t id_at = preface.size() + 9;  // past the frame's header
    constexpr size_t value_at = id_at + sizeof(uint16_t);
    if (bytes.size() < value_at + sizeof(uint32_t) || !base::as_text(bytes).starts_with(preface))
        return std::nullopt;
    const auto id = base::load_be<uint16_t>(bytes.data() + id_at);
    const auto value = base::load_be<uint32_t>(bytes.data() + value_at);
    if (id == shard_setting_id) return decode_hint(value);
    if (id == header_table_size_id && value == produce_stream_table_bytes)
        return ShardHint{StreamKind::produce};
    return std::nullopt;
}

}  // namespace

std::string shard_protocol_name(uint32_t shard) {
    return std::string(protocol_prefix) + std::to_string(shard);
}

bool is_tls(base::View first_bytes) {
    constexpr std::byte handshake_record{0x16};  // HTTP/2 begins with a letter
    return !first_bytes.empty() && first_bytes.front() == handshake_record;
}

std::optional<ShardHint> find_shard_hint(base::View first_bytes) {
    return is_tls(first_bytes) ? hint_in_client_hello(base::as_text(first_bytes))
                               : hint_in_settings(first_bytes);
}

}  // namespace transport
