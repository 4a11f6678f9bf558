#pragma once
#include <openssl/types.h>

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/access/certificate_status.h"
#include "broker/access/revocation_file.h"
#include "common/base/status.h"
#include "common/config/listener_view.h"
#include "common/io/tls/options.h"

namespace broker {

/// One listener's TLS identity and trusted certificates, from its ssl.* options. Changed files are
/// reloaded, and apply to new connections.
class ListenerKeys {
  public:
    /// For libraries that accept no TLS context, such as gRPC.
    struct Pem {
        std::string key;  // not encrypted
        std::string certificates;
        std::string trusted;  // empty: the system's trust store
    };
    /// A snapshot of the files' content.
    struct Loaded {
        std::shared_ptr<const io::tls::Context> context;
        Pem pem;
        std::vector<identity::Certificate> chain;  // leaf first
        std::vector<identity::Certificate> trusted;
        std::vector<identity::Expiry> expiries;
        std::vector<std::string> files;  // the key file first, unless the key is inline
    };
    /// Called by renew_if_changed(); either may be empty.
    struct Hooks {
        /// An error rejects the renewal, which is retried on the next call.
        std::function<base::Status(const Loaded& before, const Loaded& after)> try_renewal = {};
        /// Runs at the end of each call, whether or not anything has changed.
        std::function<void(const ListenerKeys&)> after_check = {};
    };

    /// kInvalidArgument names the option and the file. The configs must outlive the result.
    static base::Result<std::unique_ptr<ListenerKeys>> open(const config::Configs&,
                                                            const std::string& listener);

    /// Thread-safe.
    std::shared_ptr<const Loaded> loaded() const { return loaded_.load(); }
    std::shared_ptr<const io::tls::Context> context() const { return loaded()->context; }
    /// Null without ssl.crl.location.
    std::shared_ptr<const identity::RevocationList> revoked() const;
    CertificateStatus status() const { return *status_.load(); }
    void set_hooks(Hooks hooks) { hooks_ = std::make_shared<const Hooks>(std::move(hooks)); }

    /// Reloads changed files if they are valid; otherwise logs why and keeps the old keys. Warns
    /// about expiring certificates. Blocks; calls must not overlap.
    void renew_if_changed();

  private:
    ListenerKeys(const config::Configs& configs, const std::string& listener)
        : listener_(listener), options_(configs, listener) {}

    base::Result<std::shared_ptr<const Loaded>> read() const;
    void renew_keys(const Hooks&);
    base::Status check_renewal(const Loaded& after, const Hooks&) const;
    void update_status();

    const std::string listener_;
    const config::ListenerView options_;
    std::optional<RevocationFile> crl_;
    std::atomic<std::shared_ptr<const Loaded>> loaded_;
    std::atomic<std::shared_ptr<const CertificateStatus>> status_;
    std::atomic<std::shared_ptr<const Hooks>> hooks_{std::make_shared<const Hooks>()};
    std::string stamps_;          // of the files, at the last check
    std::string rejection_;       // why the current files were rejected
    std::string expiry_warning_;  // the last one logged
    base::InstantMs warned_at_ = 0;
};

}  // namespace broker
