#include "client/cluster/buffers.h"

#include <grpcpp/support/byte_buffer.h>
#include <grpcpp/support/slice.h>
#include <grpcpp/support/status.h>

#include <span>
#include <utility>

namespace client {

grpc::ByteBuffer buffer_of(base::View head, std::shared_ptr<const void> owner, base::View payload) {
    using Owner = std::shared_ptr<const void>;
    grpc::Slice slices[2] = {grpc::Slice(head.data(), head.size()), grpc::Slice()};
    if (payload.empty()) return {slices, 1};
    // gRPC only reads it.
    auto* bytes = const_cast<std::byte*>(payload.data());
    const auto release = [](void* kept) { delete static_cast<Owner*>(kept); };
    slices[1] = grpc::Slice(bytes, payload.size(), release, new Owner(std::move(owner)));
    return {slices, 2};
}

base::Bytes Received::whole() const {
    base::Bytes out;
    for (const auto& piece : pieces) out.insert(out.end(), piece.begin(), piece.end());
    return out;
}

Received received(const grpc::ByteBuffer& buffer) {
    // Take views only of the stored slices: a short slice holds its bytes inline.
    const auto slices = std::make_shared<std::vector<grpc::Slice>>();
    Received out;
    if (buffer.Length() == 0 || !buffer.Dump(slices.get()).ok()) return out;
    out.pieces.reserve(slices->size());
    for (const auto& slice : *slices)
        out.pieces.push_back(std::as_bytes(std::span(slice.begin(), slice.size())));
    out.memory = slices;
    return out;
}

base::Status status_of(const grpc::Status& status) {
    return {static_cast<absl::StatusCode>(status.error_code()), status.error_message()};
}

}  // namespace client
