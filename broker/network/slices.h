// Serves a request that lists many independent things in slices, each in its own turn of the shard.
#pragma once
#include <algorithm>
#include <iterator>
#include <memory>
#include <string>
#include <type_traits>
#include <utility>

#include "broker/requests/call.h"
#include "kafka/messages/consumer_group_describe.h"
#include "kafka/messages/delete_groups.h"
#include "kafka/messages/describe_configs.h"
#include "kafka/messages/describe_groups.h"
#include "kafka/messages/describe_share_group_offsets.h"
#include "kafka/messages/describe_transactions.h"
#include "kafka/messages/find_coordinator.h"
#include "kafka/messages/offset_fetch.h"
#include "kafka/messages/share_group_describe.h"

namespace broker {

/// `entries` is the request's list, and `rows` the response's.
template <class Request>
struct Sliced {};

#define MOLDAU_SLICED(name, request_list, response_list, size)               \
    template <>                                                              \
    struct Sliced<kafka::name##Request> {                                    \
        static constexpr auto entries = &kafka::name##Request::request_list; \
        static constexpr auto rows = &kafka::name##Response::response_list;  \
        static constexpr size_t slice_size = size;                           \
    }
MOLDAU_SLICED(FindCoordinator, coordinator_keys, coordinators, 1000);
MOLDAU_SLICED(DescribeGroups, groups, groups, 1000);
MOLDAU_SLICED(ConsumerGroupDescribe, group_ids, groups, 1000);
MOLDAU_SLICED(ShareGroupDescribe, group_ids, groups, 1000);
MOLDAU_SLICED(DescribeTransactions, transactional_ids, transaction_states, 1000);
MOLDAU_SLICED(DeleteGroups, groups_names, results, 1000);
MOLDAU_SLICED(OffsetFetch, groups, groups, 1000);
MOLDAU_SLICED(DescribeShareGroupOffsets, groups, groups, 1000);
MOLDAU_SLICED(DescribeConfigs, resources, results, 100);
#undef MOLDAU_SLICED

template <class Request>
concept IsSliced = requires {
    Sliced<Request>::entries;
};

template <class Entry>
const std::string& entry_name(const Entry& entry) {
    if constexpr (requires { entry.group_id; }) return entry.group_id;
    else if constexpr (requires { entry.resource_name; }) return entry.resource_name;
    else return entry;
}

/// Where the slice that begins at `first` ends. Long names count as several entries.
template <class Entries>
size_t slice_end(const Entries& entries, size_t first, size_t slice_size) {
    constexpr size_t bytes_per_entry = 256;
    size_t end = first;
    for (size_t size = 0; end < entries.size() && size < slice_size; ++end)
        size += 1 + entry_name(entries[end]).size() / bytes_per_entry;
    return end;
}

template <class Request, class Response>
class Slices final : public ResponseSink<Response>,
                     public std::enable_shared_from_this<Slices<Request, Response>> {
  public:
    using Handler = void (*)(CallPtr, Request, Reply<Response>);

    Slices(Handler handler, CallPtr call, Request request, Reply<Response> reply)
        : handler_(handler),
          call_(std::move(call)),
          entries_(std::exchange(request.*Lists::entries, {})),
          empty_request_(std::move(request)),
          reply_(std::move(reply)) {}

    void serve_next() {
        Request slice = empty_request_;
        const size_t end = slice_end(entries_, next_, Lists::slice_size);
        for (; next_ < end; ++next_) (slice.*Lists::entries).push_back(std::move(entries_[next_]));
        handler_(call_, std::move(slice), Reply<Response>(this->shared_from_this()));
    }

    void receive(const Response& part, std::vector<std::vector<storage::FileSlice>>) override {
        parts_.push_back(part);
        if (next_ == entries_.size()) return respond_with_all();
        if (is_open())
            call_->local.shard.post([self = this->shared_from_this()] { self->serve_next(); });
    }
    void no_response() override { reply_.none(); }
    void close(const std::string& why) override { reply_.close(why); }
    bool is_open() const override { return reply_.is_open(); }

  private:
    using Lists = Sliced<Request>;

    void respond_with_all() {
        constexpr size_t rows_per_slice = 1000;  // or fewer that are larger
        const size_t rows = rows_per_slice * parts_.size();
        reply_.build(*call_, rows, [parts = std::move(parts_)]() mutable {
            Response all;
            for (auto& part : std::exchange(parts, {}))
                std::ranges::move(part.*Lists::rows, std::back_inserter(all.*Lists::rows));
            return all;
        });
    }

    const Handler handler_;
    const CallPtr call_;
    std::remove_cvref_t<decltype(std::declval<Request>().*Lists::entries)> entries_;
    const Request empty_request_;
    Reply<Response> reply_;
    std::vector<Response> parts_;
    size_t next_ = 0;
};

/// Calls the handler once, unless the request is longer than a slice.
template <class Request, class Response>
void handle_in_slices(void (*handler)(CallPtr, Request, Reply<Response>), CallPtr call,
                      Request request, Reply<Response> reply) {
    if constexpr (IsSliced<Request>)
        if (const auto& entries = request.*Sliced<Request>::entries;
            slice_end(entries, 0, Sliced<Request>::slice_size) < entries.size())
            return std::make_shared<Slices<Request, Response>>(handler, std::move(call),
                                                               std::move(request), std::move(reply))
                ->serve_next();
    handler(std::move(call), std::move(request), std::move(reply));
}

}  // namespace broker
