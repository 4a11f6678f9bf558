#pragma once
#include <chrono>
#include <condition_variable>
#include <deque>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "common/io/resolver.h"

namespace io {

/// Replaces shared_resolver() while it exists. Each lookup blocks until the test responds to it.
class FakeDns {
  public:
    explicit FakeDns(std::chrono::milliseconds slow_after)
        : replaced_(std::exchange(
              shared_resolver(),
              Resolver([state = state_](const auto&) { return state->next(); }, slow_after))) {}
    ~FakeDns() {
        shared_resolver() = replaced_;
        const std::scoped_lock lock(state_->mutex);
        state_->stopped = true;
        state_->changed.notify_all();
    }

    /// Responds to the host's running lookup, or to a new one, and waits until that has ended.
    void respond(const std::string& host, base::Result<Resolver::Addresses> response) {
        shared_resolver().resolve(host, state_);
        std::unique_lock lock(state_->mutex);
        state_->resolved = false;
        state_->responses.push_back(std::move(response));
        state_->changed.notify_all();
        state_->changed.wait(lock, [&] { return state_->resolved; });
    }
    void respond_with_ip(const std::string& host, const std::string& ip) {
        respond(host, Resolver::Addresses{boost::asio::ip::make_address(ip)});
    }

  private:
    struct State final : Resolver::Waiter {
        base::Result<Resolver::Addresses> next() {
            std::unique_lock lock(mutex);
            changed.wait(lock, [&] { return stopped || !responses.empty(); });
            if (stopped) return base::unavailable("the test has ended");
            auto response = std::move(responses.front());
            responses.pop_front();
            return response;
        }
        void on_resolved(base::Result<Resolver::Addresses> /*result*/) override {
            const std::scoped_lock lock(mutex);
            resolved = true;
            changed.notify_all();
        }

        std::mutex mutex;
        std::condition_variable changed;
        std::deque<base::Result<Resolver::Addresses>> responses;
        bool resolved = false;
        bool stopped = false;
    };

    const std::shared_ptr<State> state_ = std::make_shared<State>();
    const Resolver replaced_;
};

}  // namespace io
