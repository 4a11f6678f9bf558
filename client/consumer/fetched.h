#pragma once
#include <array>
#include <memory>
#include <string>
#include <vector>

#include "client/cluster/buffers.h"
#include "client/wire/messages.h"
#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/kafka/records/aborted_batches.h"
#include "common/kafka/records/batch.h"
#include "common/kafka/records/compression.h"

namespace client {

/// Verified and decompressed batches, with the memory that holds them.
class Batches {
  public:
    using Header = std::array<std::byte, kafka::batch_header_size>;
    struct Entry {
        Header header;
        base::View records;
    };

    Batches() = default;
    explicit Batches(std::shared_ptr<const void> message) : message_(std::move(message)) {}

    /// Adds the records of one batch. If they are not contiguous, they become several batches whose
    /// headers differ only in the count. A record is copied only if it spans pieces itself.
    void add(Header header, Pieces records);
    const std::vector<Entry>& all() const { return all_; }
    /// These return a view that lives as long as this object, and copy only if they must.
    base::View contiguous(const Pieces&);
    base::View retain(kafka::Decompressed);
    /// The total size of the copies and the decompressed batches.
    size_t copied() const { return copied_; }

  private:
    base::MutableView allocate(size_t size);

    std::vector<Entry> all_;
    std::shared_ptr<const void> message_;
    std::vector<std::unique_ptr<std::byte[]>> copies_;
    std::vector<kafka::Decompressed> decompressed_;
    size_t copied_ = 0;
};

/// The batches of a fetch reply that have not been returned yet. They are read in place from gRPC's
/// slices; only a record or compressed batch that spans slices is copied. Pure.
class Fetched {
  public:
    /// `reply` was parsed from `message`. `label` names the partition in errors. Batches that end
    /// before `from` are skipped.
    Fetched(std::string label, Received message, FetchReply reply, base::Offset from);
    Fetched(const Fetched&) = delete;

    /// Returns the remaining batches that a consumer should see, stopping early once
    /// `max_copied_bytes` were copied. Throws moldau::Error at a corrupt batch, but only after
    /// returning the batches before it.
    Batches next(size_t max_copied_bytes);
    bool empty() const { return remaining_.empty(); }
    /// The offset that follows the batches returned by next().
    base::Offset position() const { return remaining_.empty() ? reply_.next_offset : position_; }

  private:
    std::string prepare(const Batches::Header& header, Pieces batch, Batches& out) const;
    [[noreturn]] void fail(const std::string& cause) const;

    const std::string label_;
    const Received message_;
    const FetchReply reply_;
    const base::Offset from_;
    Pieces remaining_;
    kafka::AbortedBatches<AbortedTransaction> aborted_;
    base::Offset position_;
};

}  // namespace client
