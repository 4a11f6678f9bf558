#pragma once
#include <memory>
#include <vector>

#include "base/function.h"
#include "base/status.h"
#include "lab/checker/history_files.h"
#include "lab/load/shared.h"

namespace cli::load {

/// Clients that send, read and commit, in threads of their own, and write down what they saw.
class Load {
  public:
    /// Begins at once if the partitions of all topics are known, and else as soon as somebody tells
    /// of them. kDeadlineExceeded: nobody does.
    static base::Result<std::unique_ptr<Load>> start(const Options&);
    /// Without end(): the history stops where it is.
    ~Load();
    Load(const Load&) = delete;

    /// So far.
    const Shared& seen() const { return *shared_; }
    /// Of what was acknowledged since the last call.
    Histogram take_latencies() { return shared_->latencies.take(); }
    /// The same of how long partitions stood still, as the report has it.
    Histogram take_pauses() { return shared_->pauses.take(); }

    /// Sends nothing more, lets all clients read to the end, and then reads everything once more.
    /// `done` hears of each part of that. False: not all could be read in time.
    base::Result<bool> end(base::Function<void(const char* part)> done);
    /// Makes an end() that is at work in another thread return soon.
    void give_up() { shared_->given_up = true; }

  private:
    class Processes;

    Load(std::unique_ptr<lab::HistoryFile>, const Options&, std::vector<Partition>);

    std::unique_ptr<lab::HistoryFile> history_;
    std::unique_ptr<Shared> shared_;
    uint32_t last_reader_ = 0;
    std::unique_ptr<Processes> processes_;
};

}  // namespace cli::load
