#pragma once
#include <memory>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/status.h"

namespace grpc {
class ByteBuffer;
class Status;
}  // namespace grpc

namespace client {

/// Builds a gRPC message. `head` is copied. `payload` is not: `owner` keeps it alive until it is
/// sent.
grpc::ByteBuffer buffer_of(base::View head, std::shared_ptr<const void> owner = nullptr,
                           base::View payload = {});

/// A received message, as the sequence of slices that gRPC delivered.
struct Received {
    std::shared_ptr<const void> memory;
    std::vector<base::View> pieces;

    base::Bytes whole() const;
};
Received received(const grpc::ByteBuffer&);

base::Status status_of(const grpc::Status&);

}  // namespace client
