#pragma once
#include <variant>

#include "common/kafka/errors.h"
#include "services/share/types.h"

namespace share::state {

using Request =
    std::variant<InitializeRequest, ReadRequest, WriteRequest, DeleteRequest, SummaryRequest>;

inline const Key& key_of(const Request& request) {
    return std::visit([](const auto& r) -> const Key& { return r.key; }, request);
}

struct Response {
    kafka::Error error;  // the code is `none` on success
    State state;         // of a read; of a summary, without batches
};

}  // namespace share::state
