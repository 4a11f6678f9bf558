#pragma once
#include <openssl/types.h>

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/status.h"
#include "broker/access/certificate_status.h"
#include "broker/access/revocation_file.h"
#include "config/listener_view.h"
#include "io/tls/options.h"

namespace broker {

/// The keys that one listener shows, and the certificates that it trusts: its ssl.* options. New
/// files are taken over for the connections that begin from then on.
class ListenerKeys {
  public:
    /// For libraries that take no context, such as gRPC.
    struct Pem {
        std::string key;  // not encrypted
        std::string certificates;
        std::string trusted;  // empty: what the system trusts
    };
    /// The content of the files at one time.
    struct Loaded {
        std::shared_ptr<const io::tls::Context> context;
        Pem pem;
        std::vector<identity::Certificate> chain;  // its own first
        std::vector<identity::Certificate> trusted;
        std::vector<identity::Expiry> expiries;
        std::vector<std::string> files;  // that of the key first, unless the key is in an option
    };
    /// Called by renew_if_changed(); either may be empty.
    struct Hooks {
        /// An error rejects the renewal, which is tried again at the next call.
        std::function<base::Status(const Loaded& before, const Loaded& after)> try_renewal = {};
        /// At the end of each call, whether or not anything has changed.
        std::function<void(const ListenerKeys&)> after_check = {};
    };

    /// kInvalidArgument names the option and the file. The configs outlive it.
    static base::Result<std::unique_ptr<ListenerKeys>> open(const config::Configs&,
                                                            const std::string& listener);

    /// From any thread.
    std::shared_ptr<const Loaded> loaded() const { return now_.load(); }
    std::shared_ptr<const io::tls::Context> context() const { return loaded()->context; }
    /// Null without ssl.crl.location.
    std::shared_ptr<const identity::RevocationList> revoked() const;
    CertificateStatus status() const { return *status_.load(); }
    void set_hooks(Hooks hooks) { hooks_ = std::make_shared<const Hooks>(std::move(hooks)); }

    /// Takes over files that have changed, if they are in order; if not, says so in the log, and
    /// the old ones stay. Warns of what expires. Blocks; one call at a time.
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
    std::atomic<std::shared_ptr<const Loaded>> now_;
    std::atomic<std::shared_ptr<const CertificateStatus>> status_;
    std::atomic<std::shared_ptr<const Hooks>> hooks_{std::make_shared<const Hooks>()};
    std::string stamps_;          // of the files, when they were looked at last
    std::string refused_;         // why those of now were not taken over
    std::string expiry_warning_;  // the last one logged
    base::InstantMs warned_at_ = 0;
};

}  // namespace broker
