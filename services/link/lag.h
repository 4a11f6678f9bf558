#pragma once
#include <cstddef>
#include <cstdint>
#include <vector>

#include "common/base/ids.h"
#include "common/base/time.h"

namespace links {

/// How far a copied partition is behind its source, in time: for how long the source has had a
/// record that is not committed here. A silent source counts as one that has such a record.
class Lag {
  public:
    /// A source that responds to each fetch is never silent for this long.
    static constexpr int64_t silence_ms = 2000;
    static constexpr size_t max_marks = 32;

    /// The source responded with this high watermark.
    void observe(base::Offset source_end, base::InstantMs now);
    /// The age of a batch that was just fetched, by its timestamp. Used only for records that the
    /// source had before its first response, as nothing else shows how old they are.
    void set_record_age(int64_t age_ms, base::InstantMs now);
    /// The copy has committed all offsets below this one.
    void commit(base::Offset committed);

    /// These return -1 until the source has responded.
    int64_t lag_ms(base::InstantMs now) const;
    base::Offset source_end() const { return source_end_; }
    int64_t idle_ms(base::InstantMs now) const { return known() ? now - moved_at_ : -1; }
    int64_t response_age_ms(base::InstantMs now) const { return known() ? now - seen_at_ : -1; }

  private:
    /// The offsets between the previous mark and `end` appeared at `since` or later.
    struct Mark {
        base::Offset end = 0;
        base::InstantMs since = 0;
    };

    bool known() const { return source_end_ >= 0; }
    void merge_closest_marks();

    std::vector<Mark> marks_;
    base::Offset source_end_ = -1;
    base::Offset first_end_ = -1;  // in the first response
    base::InstantMs first_seen_at_ = 0;
    base::InstantMs seen_at_ = 0;
    base::InstantMs moved_at_ = 0;
};

}  // namespace links
