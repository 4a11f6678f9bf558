#pragma once
#include "broker/requests/call.h"
#include "services/groups/coordinators.h"

namespace broker::handlers {

/// The client's details, as group coordinators need them.
inline groups::ClientContext client_of(const Call& call) {
    return {
        .client_id = call.client_id, .host = "/" + call.client_host, .api_version = call.version};
}

}  // namespace broker::handlers
