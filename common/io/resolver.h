#pragma once
#include <boost/asio/ip/address.hpp>
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/status.h"

namespace io {

/// Resolves host names in the background. A lookup can't be cancelled and may outlast the
/// connection attempt that started it, so attempts share one lookup per host, and its result is
/// kept for use while DNS is slow or down. Thread-safe.
class Resolver {
  public:
    using Addresses = std::vector<boost::asio::ip::address>;
    /// Blocks. The message of an error starts with "HOST: ". kUnavailable: DNS is down.
    using Lookup = std::function<base::Result<Addresses>(const std::string& host)>;

    class Waiter {
      public:
        virtual ~Waiter() = default;
        /// Runs on any thread, possibly inside resolve().
        virtual void on_resolved(base::Result<Addresses>) = 0;
    };

    /// The result of a host's previous lookups.
    struct Previous {
        Addresses addresses;    // the last that DNS returned; empty if the name was unknown
        bool was_slow = false;  // or DNS was down
        /// The time until the current lookup counts as slow; zero if it already does.
        std::chrono::milliseconds slow_in{0};
    };

    Resolver(Lookup, std::chrono::milliseconds slow_after);

    /// Starts a lookup, unless one of this host is running. The waiter may be empty.
    Previous resolve(const std::string& host, const std::weak_ptr<Waiter>&);

    struct Warning {
        base::Status error;  // OK if the lookups are only slow
        std::chrono::milliseconds waited;
    };
    /// Reports that the host's lookups are slow or fail, at most once a minute.
    std::optional<Warning> take_warning(const std::string& host);

  private:
    struct State;
    std::shared_ptr<State> state_;  // shared with the lookups' threads
};

/// The process's resolver, which uses the system's. Tests may assign another.
Resolver& shared_resolver();

/// The IP address that `host` spells, or nothing if it is a name.
std::optional<boost::asio::ip::address> parse_ip(const std::string& host);

}  // namespace io
