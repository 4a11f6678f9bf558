#include "controller/quorum/rows.h"

#include "common/base/check.h"
#include "controller/quorum/sealed.h"

namespace quorum::rows {

namespace {

void put_member(std::string& out, const raft::Member& m) {
    put(out, m.id);
    put(out, m.incarnation.hi);
    put(out, m.incarnation.lo);
}

raft::Member take_member(storage::Decoder& in) {
    raft::Member m;
    m.id = in.get<int32_t>();
    m.incarnation.hi = in.get<uint64_t>();
    m.incarnation.lo = in.get<uint64_t>();
    return m;
}

base::Status unreadable(const std::string& what) { return damaged(what + " can't be read"); }

/// Of another version than this one reads.
base::Status unknown(const std::string& what, int64_t format, int64_t known) {
    return base::precondition(what + " has format " + std::to_string(format) +
                              ", this version reads " + std::to_string(known) +
                              ": start the version that wrote it, or a newer one");
}

std::string name_of(raft::Index index) { return "entry " + std::to_string(index); }

}  // namespace

std::string Member::encode() const {
    std::string body;
    put_member(body, self);
    return seal(kMember, body.append(cluster_id));
}

base::Result<Member> Member::decode(std::string_view row) {
    static const std::string what = "whose it is (row m/member)";
    ASSIGN_OR_RETURN(auto in, unseal(kMember, row, what));
    Member out;
    out.self = take_member(in);
    if (!in.ok() || out.self.id < 0) return unreadable(what);
    out.cluster_id = in.take_rest();
    return out;
}

base::Status Member::check(int32_t id, const std::string& cluster) const {
    if (self.id != id)
        return base::precondition("the metadata directory is of node " + std::to_string(self.id) +
                                  ", but this is node " + std::to_string(id) +
                                  ": check node.id and metadata.log.dir");
    if (!cluster_id.empty() && !cluster.empty() && cluster_id != cluster)
        return base::precondition("the metadata directory is of cluster " + cluster_id +
                                  ", but this node's directories or its configuration say " +
                                  cluster + ": check cluster.id and metadata.log.dir");
    return base::ok();
}

std::string Recovery::encode() const {
    std::string body;
    put(body, static_cast<uint8_t>((may_discard ? 1 : 0) | (rejoining ? 2 : 0)));
    for (const auto* recovery : {&current, &latest}) {
        put(body, recovery->number);
        put_member(body, recovery->founder);
        put(body, recovery->parent.hi);
        put(body, recovery->parent.lo);
        put(body, recovery->base.index);
        put(body, recovery->base.term);
    }
    return seal(kRecovery, body);
}

base::Result<Recovery> Recovery::decode(std::string_view row) {
    static const std::string what = "its forced recovery (row m/recovery)";
    ASSIGN_OR_RETURN(auto in, unseal(kRecovery, row, what));
    const auto flags = in.get<uint8_t>();
    Recovery out{.may_discard = (flags & 1) != 0, .rejoining = (flags & 2) != 0};
    for (auto* recovery : {&out.current, &out.latest}) {
        recovery->number = in.get<int32_t>();
        recovery->founder = take_member(in);
        recovery->parent.hi = in.get<uint64_t>();
        recovery->parent.lo = in.get<uint64_t>();
        recovery->base.index = in.get<raft::Index>();
        recovery->base.term = in.get<raft::Term>();
    }
    if (!in.ok()) return unreadable(what);
    return out;
}

std::string State::encode() const {
    std::string body;
    put(body, hard.term);
    put<uint8_t>(body, hard.vote.has_value());  // above it: the row's format less one
    put_member(body, hard.vote.value_or(raft::Member{}));
    put(body, last.index);
    put(body, last.term);
    return seal(kState, body);
}

base::Result<State> State::decode(std::string_view row) {
    static const std::string what = "its term and vote (row m/state)";
    ASSIGN_OR_RETURN(auto in, unseal(kState, row, what));
    State out;
    out.hard.term = in.get<raft::Term>();
    const auto voted = in.get<uint8_t>();
    if (in.ok() && voted > 1) return unknown(what, voted / 2 + 1, 1);
    const auto vote = take_member(in);
    if (voted == 1) out.hard.vote = vote;
    out.last.index = in.get<raft::Index>();
    out.last.term = in.get<raft::Term>();
    if (!in.exhausted() || out.hard.term < 0 || out.last.index < 0 || out.last.term < 0 ||
        out.last.term > out.hard.term)
        return unreadable(what);
    return out;
}

std::string Snapshot::encode() const {
    std::string body;
    put(body, info.position.index);
    put(body, info.position.term);
    put(body, chunks);
    put(body, kFormat);
    put(body, generation);
    const auto configuration = info.configuration.encode();
    CHECK(raft::Configuration::decode(configuration)) << "a configuration above its bounds";
    return seal(kSnapshot, body.append(configuration));
}

base::Result<Snapshot> Snapshot::decode(std::string_view row) {
    static const std::string what = "where its snapshot is (row m/snapshot)";
    ASSIGN_OR_RETURN(auto in, unseal(kSnapshot, row, what));
    Snapshot out;
    out.info.position.index = in.get<raft::Index>();
    out.info.position.term = in.get<raft::Term>();
    out.chunks = in.get<uint32_t>();
    const auto format = in.get<uint32_t>();
    if (in.ok() && format != kFormat) return unknown("the metadata log", format, kFormat);
    out.generation = in.get<uint64_t>();
    auto configuration = raft::Configuration::decode(in.take_rest());
    if (!in.ok() || !configuration || out.info.position.index < 0 || out.info.position.term < 0)
        return unreadable(what);
    out.info.configuration = *std::move(configuration);
    return out;
}

std::string entry_key(raft::Index index) {
    std::string key(kEntries);
    put(key, index);
    return key;
}

std::optional<raft::Index> index_of(std::string_view key) {
    if (!key.starts_with(kEntries)) return std::nullopt;
    storage::Decoder in(key.substr(kEntries.size()));
    const auto index = in.get<raft::Index>();
    if (!in.exhausted() || index <= 0) return std::nullopt;
    return index;
}

std::string encode(raft::Index index, const raft::Entry& entry) {
    std::string body;
    body.reserve(entry.data.size() + 9);
    put(body, entry.term);
    put(body, static_cast<uint8_t>(entry.kind));
    return seal(entry_key(index), body.append(entry.data));
}

base::Result<raft::Entry> decode_entry(raft::Index index, std::string_view row) {
    ASSIGN_OR_RETURN(auto in, unseal(entry_key(index), row, name_of(index)));
    raft::Entry out;
    out.term = in.get<raft::Term>();
    const auto kind = in.get<uint8_t>();
    if (!in.ok() || out.term < 0 || kind > static_cast<uint8_t>(raft::EntryKind::configuration))
        return unreadable(name_of(index));
    out.kind = static_cast<raft::EntryKind>(kind);
    out.data = in.take_rest();
    return out;
}

std::string chunk_key(uint64_t generation, uint32_t number) {
    std::string key(kChunks);
    put(key, generation);
    put(key, number);
    return key;
}

std::optional<uint64_t> generation_of(std::string_view key) {
    if (!key.starts_with(kChunks)) return std::nullopt;
    storage::Decoder in(key.substr(kChunks.size()));
    const auto generation = in.get<uint64_t>();
    in.get<uint32_t>();
    if (!in.exhausted()) return std::nullopt;
    return generation;
}

std::string encode_chunk(uint64_t generation, uint32_t number, std::string_view bytes) {
    return seal(chunk_key(generation, number), bytes);
}

base::Result<std::string> decode_chunk(uint64_t generation, uint32_t number, std::string_view row) {
    const auto what = "part " + std::to_string(number) + " of its snapshot";
    ASSIGN_OR_RETURN(auto in, unseal(chunk_key(generation, number), row, what));
    return std::string(in.take_rest());
}

}  // namespace quorum::rows
