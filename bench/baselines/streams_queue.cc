// gRPC's library at its best: one completion queue, which the process's own thread polls.
#include <grpcpp/generic/async_generic_service.h>
#include <grpcpp/generic/generic_stub.h>
#include <grpcpp/grpcpp.h>

#include <array>
#include <climits>
#include <string>
#include <utility>
#include <vector>

#include "bench/baselines/streams.h"
#include "common/base/check.h"
#include "common/io/transport/connection.h"
#include "common/io/transport/convert.h"

namespace bench {
namespace {

/// Turns off everything that a stream can do without, even keepalives.
std::vector<std::pair<const char*, int>> minimal_arguments() {
    std::vector<std::pair<const char*, int>> arguments{{GRPC_ARG_MINIMAL_STACK, 1},
                                                       {GRPC_ARG_ENABLE_RETRIES, 0},
                                                       {GRPC_ARG_ENABLE_HTTP_PROXY, 0},
                                                       {GRPC_ARG_KEEPALIVE_TIME_MS, INT_MAX}};
    for (const auto& argument : transport::connection_arguments()) arguments.push_back(argument);
    return arguments;
}

/// Returns false as soon as one of the operations fails.
bool complete(grpc::CompletionQueue& queue, size_t operations) {
    void* tag = nullptr;
    bool ok = true;
    for (size_t i = 0; ok && i < operations; ++i) {
        if (!queue.Next(&tag, &ok)) return false;
    }
    return ok;
}

}  // namespace

void lead_by_queue(Measurement& measurement) {
    struct Call {
        grpc::GenericServerContext context;
        grpc::GenericServerAsyncReaderWriter stream{&context};
        grpc::ByteBuffer ack;
    };
    grpc::AsyncGenericService service;
    grpc::ServerBuilder builder;
    for (const auto& [name, value] : minimal_arguments()) builder.AddChannelArgument(name, value);
    int port = 0;
    builder.AddListeningPort(address_of(0), grpc::InsecureServerCredentials(), &port);
    builder.RegisterAsyncGenericService(&service);
    const auto queue = builder.AddCompletionQueue();
    const auto server = builder.BuildAndStart();
    CHECK(server != nullptr) << "can't listen";
    measurement.announce(static_cast<uint16_t>(port));

    std::array<Call, follower_count> calls;
    for (Call& call : calls)
        service.RequestCall(&call.context, &call.stream, queue.get(), queue.get(), &call);
    CHECK(complete(*queue, calls.size())) << "a follower did not connect";
    const grpc::ByteBuffer batch = transport::to_grpc(std::string(batch_bytes, 'x'));
    measurement.round_trips.run([&] {
        for (Call& call : calls) {
            call.stream.Read(&call.ack, &call);
            call.stream.Write(batch, &call);
        }
        CHECK(complete(*queue, 2 * calls.size())) << "a follower's stream ended";
    });
    measurement.finish();
}

void follow_by_queue(uint16_t port) {
    grpc::ChannelArguments arguments;
    for (const auto& [name, value] : minimal_arguments()) arguments.SetInt(name, value);
    grpc::GenericStub stub(grpc::CreateCustomChannel(
        "ipv4:" + address_of(port), grpc::InsecureChannelCredentials(), arguments));
    grpc::CompletionQueue queue;
    grpc::ClientContext context;
    const auto stream = stub.PrepareCall(&context, follow_method, &queue);
    stream->StartCall(&context);
    CHECK(complete(queue, 1)) << "can't connect";
    const grpc::ByteBuffer ack = transport::to_grpc(std::string(ack_bytes, 'x'));
    grpc::ByteBuffer batch;
    stream->Read(&batch, &context);
    for (size_t pending = 1; complete(queue, pending); pending = 2) {
        stream->Write(ack, &context);
        stream->Read(&batch, &context);
    }
    std::_Exit(0);  // an operation may still be pending
}

}  // namespace bench
