#pragma once
#include <atomic>
#include <list>
#include <memory>
#include <mutex>

#include "broker/audit/trail.h"
#include "broker/metrics/registry_figures.h"
#include "broker/registry/caller.h"
#include "broker/registry/replayer.h"
#include "broker/registry/throttle.h"
#include "broker/registry/worker.h"
#include "broker/registry/writer.h"
#include "broker/schema_registry.h"
#include "broker/shard/log_limiter.h"
#include "common/io/http/server.h"

namespace broker::schemas {

http::Response to_http(registry::api::Response);

/// Authorizes and throttles the registry's requests, and runs each on a state that is recent enough
/// for it. Every response leaves through respond(), which logs and audits the denials. The replayer
/// and the writer live on the `home` shard, which this must outlive; they leave all work that grows
/// with a schema to two threads of their own.
class Service final : public SchemaRegistry {
  public:
    /// `trail` is null if auditing is off.
    Service(const Settings&, io::Shard& home, Log&, std::shared_ptr<audit::Trail> trail);
    ~Service() override;

    /// Uses the image's ACLs from now on. Thread-safe.
    void set_image(metadata::ImagePtr);
    metadata::ImagePtr image() const;
    /// Starts to replay. Requests fail until then.
    void start();
    /// Fails all requests, and joins the threads. Stop the log first. Not from a shard.
    void stop();
    bool is_serving() const { return serving_; }
    void count_failed_login();

    void handle(const http::Request&, std::shared_ptr<const Principal>,
                base::Function<void(http::Response)> done) override;
    registry::Snapshot snapshot() const override;
    uint64_t version() const override { return version_; }
    void catch_up(base::Function<void(base::Result<registry::Snapshot>)> done) override;
    void parse(registry::Snapshot, const registry::Version&,
               base::Function<void(base::Result<registry::SchemaPtr>)> done) override;
    metrics::RegistryFigures figures() const override;

  private:
    struct Request {
        registry::api::Operation operation;
        Caller caller;
        base::Function<void(http::Response)> done;
    };
    using RequestPtr = std::shared_ptr<Request>;
    struct Delayed {
        RequestPtr request;
        std::unique_ptr<io::Timer> timer;
    };

    void on_replayed(const View&, const std::vector<BatchId>&);
    Throttle::Delay admit(const Request&);
    void run_after(RequestPtr, Throttle::Delay);
    void run_when_current(RequestPtr, Replayer::Fallback without_leader = nullptr);
    void run_with_fallback(const RequestPtr&);
    void run_without_leader(const RequestPtr&, registry::Snapshot);
    registry::api::Outcome run(const Request&, const registry::State&, registry::SchemaCache*);
    void run_off_shard(RequestPtr, registry::Snapshot, Writer::Done);
    void run_on_worker(RequestPtr, registry::Snapshot, Writer::Done);
    void write(const RequestPtr&);
    void on_written(const RequestPtr&, base::Result<registry::api::Outcome>);
    void respond(Request&, registry::api::Response);
    void report_denial(const Request&, const registry::api::Right& missing);
    void record(const Caller&, audit::Event);

    const Settings& settings_;
    const registry::Options options_;
    io::Shard& home_;
    const std::shared_ptr<audit::Trail> trail_;
    const std::unique_ptr<io::Shards> threads_;  // the worker's shard, and a pool thread to replay
    Worker worker_;
    Replayer replayer_;
    Writer writer_;
    Throttle throttle_;
    std::list<Delayed> delayed_;  // on the home shard
    std::atomic<bool> serving_ = false;
    std::atomic<uint64_t> version_ = 0;

    mutable std::mutex mutex_;  // for the rest, which all shards and HTTP threads use
    std::shared_ptr<const Rules> rules_;
    View view_;
    metrics::RegistryFigures counters_;
    LogLimiter denials_;
};

}  // namespace broker::schemas
