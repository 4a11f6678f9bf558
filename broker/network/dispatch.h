#pragma once
#include <memory>

#include "broker/requests/call.h"
#include "broker/requests/pipeline.h"
#include "common/base/status.h"
#include "common/kafka/api.h"
#include "common/kafka/header.h"

namespace broker {

/// Decodes a request's body and hands it to the handler of its API. A body that is not what its
/// version says closes the connection.
void dispatch(const kafka::Request&, CallPtr, std::shared_ptr<Responder>);

/// How the request gets along with others on its connection.
Effect effect_of(kafka::ApiKey);

/// The client family that an ApiVersions request names.
config::ClientFamily family_named_by(const kafka::Request&, const Settings&);

}  // namespace broker
