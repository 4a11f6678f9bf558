#include "io/transport/handshakes.h"

#include <grpc/support/log.h>

#include <map>
#include <mutex>
#include <string_view>

#include "io/shard.h"
#include "spdlog/spdlog.h"

namespace transport {

namespace {

struct Meaning {
    std::string_view said;
    std::string_view meant;
};

constexpr Meaning kMeanings[] = {
    {"wrong version number", "the other side speaks no TLS"},
    {"http request", "the other side speaks no TLS"},
    {"did not return a certificate", "the other side shows no certificate"},
    {"certificate verify failed",
     "the other side's certificate is not signed by an authority that is trusted here, is not "
     "valid now, or lacks the extended key usage clientAuth or serverAuth"},
    {"Hostname Verification Check failed",
     "the other side's certificate is not for the address that was dialled"},
    {"alert", "the other side refuses the certificate that it is shown"},
};

constexpr std::string_view kFailed = "failed to connect by TLS: ";
constexpr std::string_view kClosed =
    "; if that lasts, one side speaks TLS and the other does not, or it does not trust the "
    "certificate that it is shown";
constexpr base::InstantMs kTellEvery = 600'000;

/// Returns an empty string for an unknown message.
std::string_view meaning_of(std::string_view message) {
    for (const auto& [said, meant] : kMeanings)
        if (message.find(said) != message.npos) return meant;
    return {};
}

/// Rate-limits repeated messages. The map is bounded by the number of OpenSSL's reasons.
bool is_new(const std::string& message) {
    static std::mutex mutex;
    static std::map<std::string, base::InstantMs> told_at;
    const std::scoped_lock lock(mutex);
    const auto now = io::monotonic_clock();
    const auto [told, first] = told_at.try_emplace(message, now);
    if (!first && now - told->second < kTellEvery) return false;
    told->second = now;
    return true;
}

void log(gpr_log_func_args* line) {
    if (line->severity < GPR_LOG_SEVERITY_ERROR) return;
    const std::string_view message = line->message;
    const auto meaning = meaning_of(message);
    if (!is_new(std::string(meaning.empty() ? message : meaning))) return;
    if (meaning.empty()) spdlog::warn("gRPC: {}", message);
    else spdlog::warn("TLS handshake with a node or a gRPC client failed: {}", meaning);
}

}  // namespace

std::string explained(const std::string& message) {
    if (message.find("handshake failed") != message.npos ||
        message.find("verification check failed") != message.npos) {
        const auto meaning = meaning_of(message);
        return std::string(kFailed) + (meaning.empty() ? message : std::string(meaning));
    }
    // In TLS 1.3, an untrusted client sees nothing more than this.
    const bool closed = message.find("Socket closed") != message.npos ||
                        message.find("Connection reset by peer") != message.npos;
    return closed && message.starts_with("failed to connect") ? message + std::string(kClosed)
                                                              : message;
}

bool failed_handshake(const base::Status& status) {
    return base::message(status).starts_with(kFailed);
}

bool closed_at_once(const base::Status& status) { return base::message(status).ends_with(kClosed); }

void log_failed_handshakes() { gpr_set_log_function(log); }

}  // namespace transport
