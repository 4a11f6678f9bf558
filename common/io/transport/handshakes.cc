#include "common/io/transport/handshakes.h"

#include <grpc/support/log.h>
#include <grpcpp/version_info.h>

#include <map>
#include <mutex>
#include <string_view>

#include "common/io/shard.h"
#include "spdlog/spdlog.h"

// Since 1.65, gRPC logs through abseil.
#if GRPC_CPP_VERSION_MINOR >= 65
#include "absl/log/globals.h"
#include "absl/log/initialize.h"
#include "absl/log/log_sink_registry.h"
#endif

namespace transport {

namespace {

struct Explanation {
    std::string_view pattern;
    std::string_view text;
};

constexpr std::string_view kNoTls = "the other side speaks no TLS";
constexpr std::string_view kUntrusted =
    "the other side's certificate is not signed by an authority that is trusted here, is not "
    "valid now, or lacks the extended key usage clientAuth or serverAuth";

/// The patterns are from OpenSSL, gRPC and common/io/tls.
constexpr Explanation kExplanations[] = {
    {"wrong version number", kNoTls},
    {"http request", kNoTls},
    {"does not speak TLS", kNoTls},
    {"did not return a certificate", "the other side shows no certificate"},
    {"certificate verify failed", kUntrusted},
    {"certificate is refused", kUntrusted},
    {"Hostname Verification Check failed",
     "the other side's certificate is not for the address that was dialled"},
    {"alert", "the other side refuses the certificate that it is shown"},
};

constexpr std::string_view kHandshakeFailedPrefix = "failed to connect by TLS: ";
constexpr std::string_view kClosedHint =
    "; if that lasts, one side speaks TLS and the other does not, or it does not trust the "
    "certificate that it is shown";
constexpr base::InstantMs kLogIntervalMs = 600'000;

/// Returns an empty string for an unknown message.
std::string_view explanation_of(std::string_view message) {
    for (const auto& [pattern, text] : kExplanations)
        if (message.find(pattern) != message.npos) return text;
    return {};
}

/// Rate-limits repeated messages. The map is bounded by the number of OpenSSL's reasons.
bool should_log(const std::string& message) {
    static std::mutex mutex;
    static std::map<std::string, base::InstantMs> logged_at;
    const std::scoped_lock lock(mutex);
    const auto now = io::monotonic_clock();
    const auto [logged, first] = logged_at.try_emplace(message, now);
    if (!first && now - logged->second < kLogIntervalMs) return false;
    logged->second = now;
    return true;
}

void log_grpc_error(const std::string& message) {
    if (!explanation_of(message).empty()) log_handshake_failure(message);
    else if (should_log(message)) spdlog::warn("gRPC: {}", message);
}

}  // namespace

base::Status handshake_failure(const std::string& reason) {
    const auto explanation = explanation_of(reason);
    return base::unavailable(std::string(kHandshakeFailedPrefix) +
                             (explanation.empty() ? reason : std::string(explanation)));
}

base::Status early_failure(const base::Status& status) {
    const std::string reason = base::message(status);
    if (!explanation_of(reason).empty()) return handshake_failure(reason);
    return base::unavailable("failed to connect: " + reason + std::string(kClosedHint));
}

std::string explain_connect_error(const std::string& message) {
    if (message.find("handshake failed") != message.npos ||
        message.find("verification check failed") != message.npos)
        return base::message(handshake_failure(message));
    // In TLS 1.3, an untrusted client sees nothing more than this.
    const bool closed = message.find("Socket closed") != message.npos ||
                        message.find("Connection reset by peer") != message.npos;
    return closed && message.starts_with("failed to connect") ? message + std::string(kClosedHint)
                                                              : message;
}

bool is_handshake_failure(const base::Status& status) {
    return base::message(status).starts_with(kHandshakeFailedPrefix);
}

bool closed_immediately(const base::Status& status) {
    return base::message(status).ends_with(kClosedHint);
}

void log_handshake_failure(const std::string& reason) {
    const auto explanation = explanation_of(reason);
    const std::string text = explanation.empty() ? reason : std::string(explanation);
    if (should_log(text))
        spdlog::warn("TLS handshake with a node or a gRPC client failed: {}", text);
}

void log_failed_handshakes() {
#if GRPC_CPP_VERSION_MINOR >= 65
    struct Sink final : absl::LogSink {
        void Send(const absl::LogEntry& line) override {
            const std::string message(line.text_message());
            // A failed handshake has the severity INFO.
            if (line.log_severity() >= absl::LogSeverity::kError ||
                !explanation_of(message).empty())
                log_grpc_error(message);
        }
    };
    static std::once_flag once;
    std::call_once(once, [] {
        absl::InitializeLog();
        absl::SetStderrThreshold(absl::LogSeverityAtLeast::kFatal);
        absl::AddLogSink(new Sink);  // gRPC's threads may log until the process ends
    });
#else
    gpr_set_log_function([](gpr_log_func_args* line) {
        if (line->severity >= GPR_LOG_SEVERITY_ERROR) log_grpc_error(line->message);
    });
#endif
}

}  // namespace transport
