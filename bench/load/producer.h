#pragma once
#include <memory>
#include <mutex>
#include <string_view>

#include "bench/load/load.h"

namespace bench {

/// Shared by all producers. A record counts if it was due inside the window.
struct Window {
    Clock::time_point begin;  // the end of the warm-up
    Clock::time_point end;
};

/// Paces, generates and measures one producer's records, independent of the client library.
class Producer {
  public:
    Producer(const Options& options, const Window& window) : options_(options), window_(window) {}
    virtual ~Producer() = default;
    Producer(const Producer&) = delete;

    /// Sends until the window ends, then waits for all deliveries.
    void run();
    /// Valid after run().
    const Report& report() const { return report_; }
    Clock::time_point last() const { return last_; }

  protected:
    /// Passes a record to the client, which later calls on_delivery() from any thread. Returns
    /// false if the client's buffer is full. A null `key` means no key.
    virtual bool try_send(std::string_view key, std::string_view value, Clock::time_point due) = 0;
    /// Waits for all deliveries.
    virtual void flush() = 0;
    /// `error` is null if the record was acknowledged.
    void on_delivery(Clock::time_point due, const char* error);

    const Options& options_;

  private:
    class Payloads;
    bool send(Payloads&, int64_t record, Clock::time_point due);
    void send_at_rate();
    void send_as_acknowledged();

    const Window& window_;
    std::mutex mutex_;  // guards the members that on_delivery() writes
    Report report_;
    Clock::time_point last_;
};

/// Uses Moldau's own client, which connects to the controller listeners in `brokers`.
std::unique_ptr<Producer> native_producer(const Options&, const Window&);
Report native_consume(const Options&);

}  // namespace bench
