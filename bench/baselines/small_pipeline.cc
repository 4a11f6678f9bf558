// The machine's limit for small batches: a client, a leader and two followers on plain sockets,
// one thread each. The client sends 1,000 batches a second, one at a time. Each server appends a
// batch to a file; with `sync` it also writes it into a preallocated file and calls fdatasync.
// Prints one line of JSON: the three servers' CPU time and context switches per batch, the
// latency from sending to acknowledgement, and the rate that was reached.
//
//     moldau_small_pipeline FOLDER SECONDS [sync [RECORDS_PER_SECOND]]
//
// With a rate, the client sends the records of 5 ms as one batch, like a producer with the default
// linger, and latency counts from when the batch was due. Overdue batches are sent and synced
// together.
#include <fcntl.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <cstdlib>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "bench/baselines/posix.h"
#include "bench/baselines/round_trips.h"

namespace bench {
namespace {

using Batch = std::vector<char>;  // its first byte is the number of batches that were joined in it
using Ack = std::array<char, ack_bytes>;

struct Load {
    bool sync = false;
    size_t bytes = batch_bytes;
    Schedule schedule = {};
};

/// A new file, which is removed when this is destroyed.
class ScratchFile {
  public:
    explicit ScratchFile(std::string path)
        : path_(std::move(path)),
          fd_(check(open(path_.c_str(), O_CREAT | O_TRUNC | O_WRONLY, 0600), path_.c_str())) {}
    ~ScratchFile() {
        close(fd_);
        unlink(path_.c_str());
    }
    ScratchFile(const ScratchFile&) = delete;
    ScratchFile& operator=(const ScratchFile&) = delete;

    int fd() const { return fd_; }

  private:
    const std::string path_;
    const int fd_;
};

/// A zero-filled file that is overwritten in a circle, so that a sync writes no metadata.
class Journal {
  public:
    explicit Journal(std::string path) : file_(std::move(path)) {
        // Larger writes could create large folios, which a sync would write back whole.
        constexpr std::array<char, 4096> page{};
        for (size_t filled = 0; filled < capacity_bytes; filled += page.size())
            write_all(file_.fd(), page.data(), page.size());
        check(fsync(file_.fd()), "fsync");
    }

    void write_and_sync(const Batch& batch) {
        if (position_ + batch.size() > capacity_bytes) position_ = 0;
        position_ += check(pwrite(file_.fd(), batch.data(), batch.size(), position_), "pwrite");
        check(fdatasync(file_.fd()), "fdatasync");
    }

  private:
    static constexpr size_t capacity_bytes = 16 << 20;

    ScratchFile file_;
    size_t position_ = 0;
};

class Replica {
  public:
    Replica(const std::string& path, bool sync) : log_(path + ".log") {
        if (sync) journal_.emplace(path + ".journal");
    }

    void append(const Batch& batch) {
        write_all(log_.fd(), batch.data(), batch.size());
        size_ += static_cast<off_t>(batch.size());
        if (!journal_) return;
        journal_->write_and_sync(batch);
        write_behind();
    }

  private:
    /// Without this, the kernel writes a gigabyte at once, and the syncs wait for seconds.
    void write_behind() {
        constexpr off_t chunk_bytes = 128 << 10;
        const off_t bytes = (size_ - written_) / chunk_bytes * chunk_bytes;
        if (bytes == 0) return;
        check(sync_file_range(log_.fd(), written_, bytes, SYNC_FILE_RANGE_WRITE), "write-behind");
        written_ += bytes;
    }

    ScratchFile log_;
    off_t size_ = 0;
    off_t written_ = 0;
    std::optional<Journal> journal_;
};

bool read_batches(int fd, size_t bytes_each, Batch& batch) {
    batch.resize(bytes_each);
    if (!read_chunk(fd, batch)) return false;
    batch.resize(bytes_each * static_cast<size_t>(batch.front()));
    return read_chunk(fd, std::span(batch).subspan(bytes_each));
}

void await_ack(int fd) {
    Ack ack;
    if (!read_chunk(fd, ack)) std::_Exit(1);  // the peer has printed the reason
}

/// Acknowledges each batch once this server and its followers, if any, have appended it.
void serve(int listener, const std::vector<int>& follower_listeners, const std::string& path,
           const Load& load) {
    // The connections come first, so that the peers notice if the files can't be created.
    const int sender = accept_one(listener);
    std::vector<int> followers;
    for (const int follower : follower_listeners) followers.push_back(connect_to(follower));
    Replica replica(path, load.sync);
    constexpr Ack ack{};
    for (Batch batch; read_batches(sender, load.bytes, batch);) {
        for (const int fd : followers) write_all(fd, batch.data(), batch.size());
        replica.append(batch);
        for (const int fd : followers) await_ack(fd);
        write_all(sender, ack.data(), ack.size());
    }
}

RoundTrips::Figures produce(int listener, double seconds, const Load& load,
                            std::vector<pid_t> servers) {
    const int leader = connect_to(listener);
    const size_t max_joined = std::clamp<size_t>((4 << 20) / load.bytes, 1, 100);
    Batch batch(load.bytes * max_joined, 'x');
    RoundTrips round_trips(seconds, std::move(servers), load.schedule);
    round_trips.run_joined(max_joined, [&](size_t count) {
        batch.front() = static_cast<char>(count);
        write_all(leader, batch.data(), load.bytes * count);
        await_ack(leader);
    });
    const RoundTrips::Figures figures = round_trips.figures();
    close(leader);
    return figures;
}

bool run(const std::string& folder, double seconds, const Load& load) {
    const int leader = listen_anywhere();
    const std::vector<int> followers{listen_anywhere(), listen_anywhere()};
    const RoundTrips::Figures figures =
        produce(leader, seconds, load,
                {in_child([&] { serve(leader, followers, folder + "/leader", load); }),
                 in_child([&] { serve(followers[0], {}, folder + "/follower-0", load); }),
                 in_child([&] { serve(followers[1], {}, folder + "/follower-1", load); })});
    std::printf(
        "{\"cpu_us\": %.1f, \"context_switches\": %.2f, \"p50_ms\": %.3f, \"p99_ms\": %.3f, "
        "\"batches_per_s\": %.0f}\n",
        figures.cpu_us, figures.context_switches, figures.p50_ms, figures.p99_ms,
        figures.per_second);
    return wait_for_children();
}

/// From the arguments after SECONDS.
std::optional<Load> parse_load(std::span<char*> arguments) {
    constexpr std::chrono::milliseconds linger{5};
    constexpr long batches_per_second = std::chrono::seconds(1) / linger;
    if (arguments.empty()) return Load();
    if (arguments.size() > 2 || std::string_view(arguments[0]) != "sync") return std::nullopt;
    if (arguments.size() == 1) return Load{.sync = true};
    const long records = std::strtol(arguments[1], nullptr, 10) / batches_per_second;
    if (records < 1 || records > 10'000) return std::nullopt;
    return Load{.sync = true,
                .bytes = static_cast<size_t>(records) * batch_bytes,
                .schedule = {linger, true}};
}

}  // namespace
}  // namespace bench

int main(int argc, char** argv) {
    const auto seconds = argc >= 3 ? bench::parse_seconds(argv[2]) : std::nullopt;
    const auto load = seconds ? bench::parse_load({argv + 3, argv + argc}) : std::nullopt;
    if (!seconds || !load) {
        std::fprintf(stderr,
                     "usage: moldau_small_pipeline FOLDER SECONDS [sync [RECORDS_PER_SECOND]]\n");
        return 2;
    }
    return bench::run(argv[1], *seconds, *load) ? 0 : 1;
}
