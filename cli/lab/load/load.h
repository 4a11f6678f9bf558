#pragma once
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "cli/lab/checker/history_files.h"
#include "cli/lab/load/client_threads.h"
#include "cli/lab/load/shared.h"
#include "common/base/function.h"
#include "common/base/status.h"

namespace lab::load {

/// The order in which the clients of a load end.
enum class Stage : uint8_t { sends, transforms, consumes, runs_to_end, last_reader };

/// The client library that the options select, as reports name it.
std::string client_name(const Options&);

/// Clients that produce, consume and commit, each in its own thread, and record what they observe.
class Load {
  public:
    /// Starts immediately if the partition counts of all topics are known, and otherwise once a
    /// broker reports them. kDeadlineExceeded: none does.
    static base::Result<std::unique_ptr<Load>> start(const Options&);
    /// If end() was not called, the history just stops.
    ~Load();
    Load(const Load&) = delete;

    /// The clients' state so far.
    const Shared& seen() const { return *shared_; }
    /// The client library of each kind of client, such as "producer".
    std::map<std::string, std::string> libraries() const;
    /// The latencies of the acknowledgements since the last call.
    Histogram take_latencies() { return shared_->latencies.take(); }
    /// The durations of partition stalls since the last call, measured as in the report.
    Histogram take_pauses() { return shared_->pauses.take(); }

    void stop_sending() { shared_->no_more_sends = true; }
    /// Stops producing, lets all clients read to the end, and then reads everything once more.
    /// `done` is called after each phase. Returns false if not everything could be read in time.
    /// A client that outlasts its timeout by far is abandoned, and counts as stuck.
    base::Result<bool> end(base::Function<void(const char* phase)> done);
    /// Makes an end() that is running in another thread return soon.
    void give_up() { shared_->given_up = true; }

    /// Stops all clients without waiting for their cluster, which is gone. Fails if one is stuck.
    base::Status abandon_cluster();
    /// After abandon_cluster(): starts them again on a standby whose partitions end at `ends`. Not
    /// for loads with transactions, compacted topics or a share group.
    void resume_on(const cli::Common& standby, const std::vector<base::Offset>& ends);

  private:
    Load(std::unique_ptr<HistoryFile>, const Options&, std::vector<Partition>);
    void start_clients();
    void start_thread(Stage, std::string name, base::Function<void(Shared&)> work);
    /// Returns false if a client is stuck, as does wait_for().
    bool stop_clients();
    bool wait_for(Stage);
    /// Waits briefly for the clients to close.
    void join_all();
    Ends find_ends();
    bool read_everything();

    // An abandoned thread keeps these alive.
    std::shared_ptr<HistoryFile> history_;
    std::shared_ptr<Shared> shared_;
    uint32_t last_reader_ = 0;
    std::map<Stage, ClientThreads> threads_;
};

}  // namespace lab::load
