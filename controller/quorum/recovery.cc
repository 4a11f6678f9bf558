#include "controller/quorum/recovery.h"

#include "controller/quorum/chunks.h"

namespace quorum {

namespace {

struct NewLog {
    rows::Member member;
    rows::Recovery recovery;
    raft::Term term = 0;
    raft::SnapshotInfo snapshot = {};
    std::vector<std::string> chunks = {};
};

base::Status replace_log(storage::Store& store, const NewLog& log) {
    constexpr uint64_t generation = 1;
    storage::WriteBatch batch;
    RETURN_IF_ERROR(store.scan(rows::kAll, [&](std::string_view key, std::string_view) {
        batch.remove(std::string(key));
        return true;
    }));
    const auto count = static_cast<uint32_t>(log.chunks.size());
    for (uint32_t i = 0; i < count; ++i)
        batch.put(rows::chunk_key(generation, i), rows::encode_chunk(generation, i, log.chunks[i]));
    batch.put(std::string(rows::kSnapshot),
              rows::Snapshot{log.snapshot, count, count > 0 ? generation : 0}.encode());
    batch.put(std::string(rows::kState),
              rows::State{{log.term, std::nullopt}, log.snapshot.position}.encode());
    batch.put(std::string(rows::kMember), log.member.encode());
    batch.put(std::string(rows::kRecovery), log.recovery.encode());
    return store.write(batch, storage::Store::Durability::synced);
}

}  // namespace

base::Result<rows::Recovery> load_recovery(const storage::Store& store) {
    ASSIGN_OR_RETURN(const auto row, store.get(rows::kRecovery));
    if (!row) return rows::Recovery{};
    return rows::Recovery::decode(*row);
}

base::Status save_recovery(storage::Store& store, const rows::Recovery& recovery) {
    storage::WriteBatch batch;
    batch.put(std::string(rows::kRecovery), recovery.encode());
    return store.write(batch, storage::Store::Durability::synced);
}

raft::Configuration recovered_configuration(const raft::Configuration& old,
                                            const raft::Member& founder,
                                            const std::string& address) {
    raft::Configuration out;
    out.voters[founder] = address;
    for (const auto& [member, member_address] : old.members()) {
        if (member.id == founder.id) continue;
        const raft::Member placeholder{member.id, founder.incarnation};
        out.learners[placeholder] = member_address;
        if (old.has_voter(member) || old.promised.contains(member))
            out.promised.insert(placeholder);
    }
    return out;
}

base::Status write_recovered_log(storage::Store& store, const raft::Recovery& recovery,
                                 const metadata::Image& image,
                                 const raft::Configuration& configuration) {
    ASSIGN_OR_RETURN(const auto before, load_recovery(store));
    const auto& at = image.position();
    return replace_log(
        store,
        {.member = {recovery.founder, image.cluster_id()},
         .recovery = {.current = recovery, .latest = recovery, .rejoining = before.rejoining},
         .term = at.term,
         .snapshot = {{at.index, at.term}, configuration},
         .chunks = chunks_of(image)});
}

base::Status write_rejoining_log(storage::Store& store, const raft::Recovery& recovery,
                                 const rows::Member& member) {
    // With a term the node is not blank, so it never bootstraps a cluster of its own.
    return replace_log(store,
                       {.member = member,
                        .recovery = {.current = recovery, .latest = recovery, .rejoining = true},
                        .term = 1});
}

}  // namespace quorum
