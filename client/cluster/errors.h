#pragma once
#include <cstdint>
#include <string>
#include <string_view>

#include "common/kafka/errors.h"
#include "moldau/error.h"

namespace client {

/// The remedy when the topic exists but the partition does not.
inline constexpr std::string_view kChooseAnotherPartition =
    "choose another partition, or give the topic more of them";

/// Names a partition in messages: "orders-3".
std::string partition_label(std::string_view topic, int32_t partition);

/// Builds an error whose message has the subject that failed, the cause and a remedy. An empty
/// `remedy` selects the usual one for the error code.
moldau::Error error(const std::string& subject, const kafka::Error& cause,
                    std::string_view remedy = {});

}  // namespace client
