#include "common/kafka_client/call.h"

#include "absl/strings/cord.h"
#include "absl/strings/str_cat.h"

namespace kafka_client {

namespace {

constexpr char code_payload[] = "kafka/error_code";
constexpr char message_payload[] = "kafka/error_message";

}  // namespace

base::Status response_error(kafka::ErrorCode code, const std::optional<std::string>& message) {
    if (code == kafka::ErrorCode::none) return base::ok();
    const std::string detail = message.value_or("");
    base::Status out = absl::UnknownError(std::string(kafka::name(code)) +
                                          (detail.empty() ? "" : " (" + detail + ")"));
    // Not from a temporary string: clang names that constructor differently from the library.
    out.SetPayload(code_payload, absl::Cord(absl::AlphaNum(static_cast<int>(code)).Piece()));
    out.SetPayload(message_payload, absl::Cord(detail));
    return out;
}

kafka::Error kafka_error(const base::Status& status) {
    const auto code = status.GetPayload(code_payload);
    const auto message = status.GetPayload(message_payload);
    if (!code || !message) return {};
    return {static_cast<kafka::ErrorCode>(std::stoi(std::string(*code))), std::string(*message)};
}

}  // namespace kafka_client
