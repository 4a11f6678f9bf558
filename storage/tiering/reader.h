#pragma once
#include <array>
#include <cstdint>
#include <optional>
#include <string>

#include "storage/tiering/context.h"

namespace tiering {

/// A partition's tier at one moment.
struct TierView {
    const base::Tier& tier;
    Bucket::ManifestPtr manifest;  // null: it is downloaded if it is needed
};

/// Reads the tier of one partition from the cache. A call that needs a download starts it, and
/// returns nothing; repeat it after Cache::wait(). An error means that an object is missing,
/// damaged or encrypted with an unknown key, never that the store is unavailable.
class Reader {
  public:
    struct Search {
        base::TimestampMs target = -1;
        storage::PostponedSearches batches;  // the first that finds a record has the result
    };
    /// For find(): the largest timestamp in the tier.
    static constexpr base::TimestampMs max_timestamp = -3;

    Reader(Context&, const Leadership&);

    /// The block that has the offset, which must not be below the tier's start.
    Lookup<Block> block_at(const TierView&, base::Offset);
    /// Lowers `to` to the end of the block that has `from`, or to `from` if that is not loaded.
    storage::AbortedSearch aborted(const TierView&, base::Offset from, base::Offset& to);
    /// See Block::read(). Sequential reads start the downloads of the next blocks.
    base::Result<storage::LogRead> read(const TierView&, base::Offset from, base::Offset limit,
                                        uint32_t max_bytes, bool at_least_one);
    /// Where the first record with at least this timestamp is, if the tier has one.
    base::Result<std::optional<Search>> find(const TierView&, base::TimestampMs target);

    /// Whether a read has failed in the last minute, or has waited for a download that keeps
    /// failing.
    bool is_failing() const;

  private:
    struct Located {
        enum State : uint8_t { found, loading, absent };
        State state = absent;
        std::string key = {};
        BlockRef block = {};
        base::Offset object_end = 0;
    };

    Lookup<Manifest> manifest_of(const TierView&);
    Lookup<Manifest> page_of(const Entry&);
    /// The first block that ends after the offset, and has a timestamp of at least the given one.
    base::Result<Located> locate(const TierView&, base::Offset, base::TimestampMs = INT64_MIN);
    base::Result<Located> locate_in(const Manifest&, base::Offset, base::TimestampMs);
    Lookup<Block> load(const TierView&, base::Offset, Located&);
    base::Result<std::optional<Search>> search(const TierView&, base::TimestampMs target);
    base::Result<std::optional<base::TimestampMs>> largest_timestamp(const TierView&);
    base::Result<std::optional<base::TimestampMs>> largest_in(const Manifest&, base::Offset from);
    void widen_window(base::Offset awaited);
    void read_ahead(const TierView&, base::Offset from);
    /// Logs a failure, unless there was one lately.
    template <class T>
    base::Result<T> reported(base::Result<T>);

    Context& context_;
    const std::string name_;
    const std::string folder_;
    size_t window_blocks_;  // how many are read ahead
    base::Offset last_awaited_ = -1;
    std::optional<base::InstantMs> failed_at_;
    /// Where the last reads ended: a reader that continues at one of them is sequential.
    std::array<base::Offset, 4> recent_ends_{-1, -1, -1, -1};
    size_t reads_ = 0;
};

}  // namespace tiering
