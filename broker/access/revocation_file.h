#pragma once
#include <memory>
#include <span>
#include <string>
#include <utility>

#include "common/base/status.h"
#include "common/io/tls/context.h"

namespace broker {

/// A listener's ssl.crl.location. It is reloaded independently of the keys, so that a revocation
/// takes effect even while a renewal is rejected.
class RevocationFile {
  public:
    using Authorities = std::span<const identity::Certificate>;

    RevocationFile(std::string listener, std::string path)
        : listener_(std::move(listener)), path_(std::move(path)) {}

    /// kInvalidArgument names the option and the file. Blocks; calls must not overlap.
    base::Status load(Authorities);
    /// Calls load() if the file has changed. An error is logged, and the previous list stays in
    /// use.
    void reload_if_changed(Authorities);
    /// The error of the last reload; empty if the file is in use.
    const std::string& rejected() const { return rejected_; }

    /// Holds a list once load() has succeeded. Thread-safe.
    std::shared_ptr<const io::tls::Revocations> current() const { return current_; }

  private:
    const std::string listener_;
    const std::string path_;
    const std::shared_ptr<io::tls::Revocations> current_ = std::make_shared<io::tls::Revocations>();
    std::string stamps_;
    std::string rejected_;
};

}  // namespace broker
