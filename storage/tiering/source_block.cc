#include "storage/tiering/source_block.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "common/kafka/records/markers.h"
#include "storage/tiering/gap_filler.h"

namespace tiering {

namespace {

/// A transaction that has begun in an earlier chunk counts from its first batch in this one.
std::vector<storage::AbortedTransaction> aborted_in(base::View chunk, const Source& source) {
    std::map<base::Offset, bool> is_aborted_at;
    for (const Source::Ending& ending : source.endings)
        if (ending.producer_id < 0) is_aborted_at[ending.offset] = ending.is_aborted;
    std::vector<storage::AbortedTransaction> aborted;
    std::map<base::ProducerId, base::Offset> open;
    const auto end_at = [&](base::ProducerId producer, base::Offset offset, bool is_aborted) {
        if (const auto ended = open.extract(producer); ended && is_aborted)
            aborted.push_back({producer, ended.mapped(), offset});
    };
    while (const auto batch = kafka::take_batch(chunk)) {
        if (batch->transactional() && !batch->control())
            open.emplace(batch->producer_id(), batch->base_offset());
        const auto outcome = is_aborted_at.find(batch->last_offset());
        if (const auto marker = kafka::parse_marker(*batch))
            end_at(batch->producer_id(), batch->last_offset(), !marker->committed);
        else if (outcome != is_aborted_at.end())
            end_at(batch->producer_id(), outcome->first, outcome->second);
    }
    for (const Source::Ending& ending : source.endings)
        end_at({ending.producer_id}, ending.offset, ending.is_aborted);
    std::ranges::sort(aborted, {}, &storage::AbortedTransaction::first);
    return aborted;
}

}  // namespace

base::Result<std::shared_ptr<const Block>> source_block(std::string key, base::View chunk,
                                                        const Source& source, base::Offset end) {
    constexpr size_t room_for_trailer_bytes = 64 << 10;
    GapFiller out(source.first);
    out.bytes().reserve(chunk.size() + room_for_trailer_bytes);
    out.skip(source.epoch);
    base::View rest = chunk;
    while (const auto batch = kafka::take_batch(rest))
        if (batch->base_offset() < end) out.add(*batch);
    out.fill(end);
    Block::append_trailer(out.bytes(), aborted_in(chunk, source));
    return Block::parse(std::move(key), std::move(out.bytes()));
}

}  // namespace tiering
