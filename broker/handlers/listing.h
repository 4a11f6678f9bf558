#pragma once
#include <utility>

#include "broker/requests/call.h"
#include "broker/shard/fair_worker.h"
#include "broker/shard/listing_queue.h"

namespace broker::handlers {

/// Makes a handler of `list`, which copies what the coordinators hold and keeps the permit as long
/// as it has that copy.
template <auto list, class Request, class Response>
void list_in_turn(CallPtr call, Request request, Reply<Response> reply) {
    ListingQueue& queue = call->local.listings;
    const std::string user = user_for_turns(call->principal.get(), call->client_host);
    queue.run(user, [call = std::move(call), request = std::move(request),
                     reply = std::move(reply)](ListingQueue::Permit permit) mutable {
        if (reply.is_open())
            list(std::move(call), std::move(request), std::move(reply), std::move(permit));
    });
}

}  // namespace broker::handlers
