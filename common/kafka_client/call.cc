#include "common/kafka_client/call.h"

#include "absl/strings/cord.h"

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
    out.SetPayload(code_payload, absl::Cord(std::to_string(static_cast<int>(code))));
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
