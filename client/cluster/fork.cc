#include "client/cluster/fork.h"

#include <pthread.h>

#include <atomic>

#include "client/cluster/errors.h"

namespace client {

namespace {

std::atomic<bool> grpc_in_use{false};
std::atomic<bool> is_forked_child{false};

void on_fork_in_child() { is_forked_child.store(grpc_in_use.load()); }

}  // namespace

bool forked() { return is_forked_child.load(std::memory_order_relaxed); }

void note_use_of_grpc() {
    if (forked())
        throw error(
            "the connection to the cluster",
            {kafka::ErrorCode::invalid_request,
             "fork() has made this process after gRPC was in use, and gRPC does not work in "
             "it; fork() before the first use, or call exec()"});
    if (!grpc_in_use.exchange(true)) pthread_atfork(nullptr, nullptr, on_fork_in_child);
}

}  // namespace client
