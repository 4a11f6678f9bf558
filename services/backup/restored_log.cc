#include "services/backup/restored_log.h"

#include <algorithm>
#include <limits>

#include "common/io/shard.h"
#include "common/kafka/records/builder.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/link.h"
#include "services/registry/core/records.h"
#include "services/registry/core/state.h"
#include "services/registry/core/subject.h"

namespace backup {

namespace {

/// A summary of a subject without versions only raises its context's highest id.
base::Result<base::Bytes> schema_id_gaps(const PartitionReader& reader,
                                         const kafka::BatchBuilder::Options& options,
                                         base::TimestampMs time_ms) {
    registry::State state;
    RETURN_IF_ERROR(reader.read_committed([&](const kafka::Record& record) {
        const auto value =
            record.value ? std::optional(base::as_text(*record.value)) : std::nullopt;
        // The registry skips a malformed record, too.
        if (record.key) state.apply(base::as_text(*record.key), value).IgnoreError();
        return base::ok();
    }));
    kafka::BatchBuilder builder(options);
    for (const std::string& context : state.contexts()) {
        const int32_t highest = state.highest_id(context);
        const int32_t room = std::numeric_limits<int32_t>::max() - highest;
        registry::Summary summary;
        summary.scope = registry::in_context(context, "__moldau_restore");
        summary.highest_id = highest + std::min(kSchemaIdGap, room / 2);
        const registry::Record record = registry::encode(summary);
        builder.add(time_ms, record.key, record.value.value_or(""));
    }
    return std::move(builder).build();
}

}  // namespace

base::Status restore_log(const PartitionReader& reader, const metadata::Topic& topic,
                         base::PartitionIndex index, base::TimestampMs time_ms, storage::Log& log) {
    // The row's own epoch has no leader, so no log may have it.
    const base::LeaderEpoch epoch = topic.partition(index)->leader_epoch - 1;
    const base::Offset start = reader.partition().local_start();
    const auto& copied = metadata::copied_partition(topic, index);
    RETURN_IF_ERROR(log.copy().set_epochs(
        {copied.promotion_epoch, copied.reversal_epoch, copied.reversal_offset}));
    const auto append = [&](base::View batches) {
        // The first batch may begin before the log start offset.
        const base::Offset first = kafka::BatchView(batches).base_offset();
        if (first != log.end() && first <= start) RETURN_IF_ERROR(log.restart_at(first));
        return log.append_replicated(batches, epoch, io::wall_clock());
    };
    RETURN_IF_ERROR(reader.read_batches(start, reader.partition().end(), append));
    if (log.end() < start) RETURN_IF_ERROR(log.restart_at(start));
    if (log.start() < start) RETURN_IF_ERROR(log.advance_start(start));
    if (!metadata::is_read_only_copy(topic))
        RETURN_IF_ERROR(log.copy().finish(epoch, time_ms).status());
    if (metadata::is_registry_topic(topic) && !metadata::is_read_only_copy(topic)) {
        kafka::BatchBuilder::Options options;
        options.base_offset = log.end();
        options.leader_epoch = epoch;
        ASSIGN_OR_RETURN(const base::Bytes gaps, schema_id_gaps(reader, options, time_ms));
        RETURN_IF_ERROR(append(gaps));
    }
    return log.close(log.end());
}

}  // namespace backup
