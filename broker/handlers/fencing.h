#pragma once
#include "common/kafka/api.h"
#include "common/kafka/errors.h"

namespace broker::handlers {

/// Maps PRODUCER_FENCED to INVALID_PRODUCER_EPOCH for versions before `since`, which lack it.
inline kafka::ErrorCode fencing_error_for(kafka::ErrorCode error, kafka::Version version,
                                          kafka::Version since) {
    return error == kafka::ErrorCode::producer_fenced && version < since
               ? kafka::ErrorCode::invalid_producer_epoch
               : error;
}

}  // namespace broker::handlers
