#pragma once
#include <optional>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "storage/store/store.h"

namespace broker {

/// The finished steps of a node's restore, so that a repeated command continues it. They are rows
/// in the node's store, after the rows of the logs that they stand for. Thread-safe.
class RestoreProgress {
  public:
    enum class Step : uint8_t { replica, tier };

    explicit RestoreProgress(storage::Store& store) : store_(store) {}

    base::Result<bool> has_any() const;
    /// The step's result, if it is finished.
    base::Result<std::optional<std::string>> find(Step, const base::TopicPartition&) const;
    base::Status finish(Step, const base::TopicPartition&, std::string result = {});
    /// The same text counts once.
    base::Status add_gap(const std::string& text);
    /// Removes all rows, and returns the gaps.
    base::Result<std::vector<std::string>> end();

  private:
    base::Status put(std::string key, std::string value);

    storage::Store& store_;
};

}  // namespace broker
