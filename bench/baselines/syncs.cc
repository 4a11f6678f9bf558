// Measures how long it takes to make appends to many partitions durable with each log.sync.method.
// A round appends a 1 KiB batch to every partition and then syncs them all. It uses the broker's
// logs and disk code, without network or clients.
//
//     moldau_syncs FOLDER [ROUNDS]
#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <future>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "common/base/check.h"
#include "common/io/descriptors.h"
#include "common/io/posix_disk.h"
#include "common/kafka/records/builder.h"
#include "storage/journal/journal.h"
#include "storage/log.h"
#include "storage/store/memory_store.h"

namespace {

using Clock = std::chrono::steady_clock;
using storage::SyncMethod;

constexpr size_t record_bytes = 1024;
constexpr size_t pool_threads = 4;  // num.io.threads
constexpr int warm_up_rounds = 3;   // the first also syncs files, directories and rows

base::Bytes one_record() {
    kafka::BatchBuilder builder;
    builder.add(1, "", std::string(record_bytes, 'v'));
    return std::move(builder).build();
}

/// `count` logs in a temporary directory, which the destructor removes.
class Logs {
  public:
    Logs(const std::string& parent, size_t count, SyncMethod method)
        : folder_(parent + "/moldau_syncs.XXXXXX") {
        CHECK(mkdtemp(folder_.data()) != nullptr) << folder_;
        storage::Journal* journal = share(method);
        for (size_t i = 0; i < count; ++i) {
            const base::TopicPartition id{{1, 2}, static_cast<int32_t>(i)};
            storage::Log::Place place{directory_of(id), id, disk_.get(), &store_};
            place.journal = journal;
            auto opened = storage::Log::open(place, {}, 1);
            CHECK(opened.ok()) << opened.status();
            logs_.push_back(*std::move(opened));
        }
    }
    ~Logs() {
        if (write_back_.valid()) write_back_.wait();
        logs_.clear();
        shared_.reset();
        disk_->remove_all(folder_).IgnoreError();
    }

    /// Appends to every log and returns the time it took to sync them.
    Clock::duration round() {
        for (auto& log : logs_) {
            base::Bytes bytes = batch_;
            CHECK(log->append(bytes, 0, 1).ok());
        }
        const auto start = Clock::now();
        std::vector<storage::Sync> syncs;
        for (auto& log : logs_) syncs.push_back(*log->take_sync());
        const bool together = shared_ && std::ranges::all_of(syncs, [&](const storage::Sync& s) {
                                  return shared_->accepts(s);
                              });
        if (together) {
            CHECK(shared_->run(syncs).ok());
        } else {
            run_each(syncs);
        }
        const auto elapsed = Clock::now() - start;
        for (size_t i = 0; i < logs_.size(); ++i) logs_[i]->synced(syncs[i], base::ok());
        write_back_if_due();
        return elapsed;
    }

  private:
    std::string directory_of(const base::TopicPartition& id) const {
        return folder_ + "/" + std::to_string(id.index);
    }

    storage::Journal* share(SyncMethod method) {
        if (method == SyncMethod::partition) return nullptr;
        if (method == SyncMethod::filesystem) {
            auto volume_sync = storage::sync_by_volume(*disk_, folder_);
            CHECK(volume_sync.ok()) << volume_sync.status();
            shared_ = *std::move(volume_sync);
            return nullptr;
        }
        const auto directory = [this](const base::TopicPartition& id) { return directory_of(id); };
        auto opened = storage::Journal::open({folder_, {disk_.get(), &store_, directory}, 1});
        CHECK(opened.ok()) << opened.status();
        CHECK((*opened)->prepare().ok());
        storage::Journal* journal = opened->get();
        shared_ = *std::move(opened);
        return journal;
    }

    /// Runs the syncs on as many threads as the broker's pool has.
    static void run_each(std::vector<storage::Sync>& syncs) {
        std::atomic<size_t> next = 0;
        std::vector<std::jthread> pool;
        for (size_t i = 0; i < pool_threads; ++i) {
            pool.emplace_back([&] {
                for (size_t at = next++; at < syncs.size(); at = next++)
                    CHECK(syncs[at].run().ok());
            });
        }
    }

    void write_back_if_due() {
        if (!shared_ || !shared_->wants_write_back()) return;
        if (write_back_.valid()) write_back_.wait();
        write_back_ = std::async(std::launch::async, [this] { CHECK(shared_->write_back().ok()); });
    }

    std::string folder_;
    const base::Bytes batch_ = one_record();
    std::unique_ptr<io::Disk> disk_ = io::posix_disk();
    storage::MemoryStore store_;
    std::unique_ptr<storage::SharedSync> shared_;
    std::vector<std::unique_ptr<storage::Log>> logs_;
    std::future<void> write_back_;
};

void measure(const std::string& folder, size_t count, const char* name, SyncMethod method,
             int rounds) {
    Logs logs(folder, count, method);
    for (int i = 0; i < warm_up_rounds; ++i) logs.round();
    std::vector<double> ms;
    for (int i = 0; i < rounds; ++i)
        ms.push_back(std::chrono::duration<double, std::milli>(logs.round()).count());
    std::ranges::sort(ms);
    std::printf("| %zu | %s | %.1f | %.1f | %.1f |\n", count, name, ms[ms.size() / 2],
                ms[ms.size() * 99 / 100], ms.back());
    std::fflush(stdout);
}

}  // namespace

int main(int argc, char** argv) {
    const int rounds = argc == 3 ? std::atoi(argv[2]) : 200;
    if (argc < 2 || argc > 3 || rounds < 1) {
        std::fprintf(stderr, "usage: %s FOLDER [ROUNDS]\n", argv[0]);
        return 2;
    }
    io::raise_descriptor_limit();
    std::puts("| Partitions | log.sync.method | p50 ms | p99 ms | longest |");
    std::puts("|---|---|---|---|---|");
    for (const size_t count : {12, 100, 1000}) {
        measure(argv[1], count, "partition", SyncMethod::partition, rounds);
        measure(argv[1], count, "filesystem", SyncMethod::filesystem, rounds);
        measure(argv[1], count, "journal", SyncMethod::journal, rounds);
    }
}
