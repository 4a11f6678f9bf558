// Serves a request that lists many independent things in slices, each in its own turn of the shard.
#pragma once
#include <algorithm>
#include <iterator>
#include <memory>
#include <string>
#include <type_traits>
#include <utility>

#include "broker/requests/call.h"
#include "common/kafka/header.h"
#include "common/kafka/messages/consumer_group_describe.h"
#include "common/kafka/messages/delete_groups.h"
#include "common/kafka/messages/describe_configs.h"
#include "common/kafka/messages/describe_groups.h"
#include "common/kafka/messages/describe_share_group_offsets.h"
#include "common/kafka/messages/describe_transactions.h"
#include "common/kafka/messages/find_coordinator.h"
#include "common/kafka/messages/offset_fetch.h"
#include "common/kafka/messages/share_group_describe.h"
#include "common/kafka/messages/streams_group_describe.h"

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
MOLDAU_SLICED(StreamsGroupDescribe, group_ids, groups, 1000);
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

/// The topics and partitions that a request names for one group.
template <class Entry>
size_t nested_entries(const Entry& entry) {
    size_t count = 0;
    if constexpr (requires { entry.topics; }) {
        if (!entry.topics) return 0;
        for (const auto& topic : *entry.topics) {
            if constexpr (requires { topic.partitions; }) count += 1 + topic.partitions.size();
            else count += 1 + topic.partition_indexes.size();
        }
    }
    return count;
}

/// Where the slice that begins at `first` ends. Large entries count as several.
template <class Entries>
size_t slice_end(const Entries& entries, size_t first, size_t slice_size) {
    constexpr size_t bytes_per_entry = 256, nested_per_entry = 4;
    size_t end = first;
    for (size_t size = 0; end < entries.size() && size < slice_size; ++end)
        size += 1 + entry_name(entries[end]).size() / bytes_per_entry +
                nested_entries(entries[end]) / nested_per_entry;
    return end;
}

template <IsSliced Request>
bool exceeds_a_slice(const Request& request) {
    const auto& entries = request.*Sliced<Request>::entries;
    return slice_end(entries, 0, Sliced<Request>::slice_size) < entries.size();
}

/// Each slice is served, and audited, as a request of its own.
template <class Request, class Response>
class Slices final : public Responder,
                     public std::enable_shared_from_this<Slices<Request, Response>> {
  public:
    using Serve = void (*)(CallPtr, Request, std::shared_ptr<Responder>, int32_t correlation);

    Slices(Serve serve, CallPtr call, Request request, Reply<Response> reply)
        : serve_(serve),
          call_(std::move(call)),
          entries_(std::exchange(request.*Lists::entries, {})),
          empty_request_(std::move(request)),
          reply_(std::move(reply)) {}

    void serve_next() {
        Request slice = empty_request_;
        const size_t end = slice_end(entries_, next_, Lists::slice_size);
        for (; next_ < end; ++next_) (slice.*Lists::entries).push_back(std::move(entries_[next_]));
        slice_version_ = call_->version;  // which a handler may lower
        serve_(call_, std::move(slice), this->shared_from_this(), 0);
    }

    void respond(kafka::Encoded frame, std::vector<std::vector<storage::FileSlice>>) override {
        add_part(base::View(frame.bytes).subspan(kafka::frame_size_bytes));
    }
    void respond(Frame frame) override { add_part(frame.bytes); }
    void no_response() override { reply_.none(); }
    void close(const std::string& why) override { reply_.close(why); }
    bool is_open() const override { return reply_.is_open(); }

  private:
    using Lists = Sliced<Request>;

    void add_part(base::View frame) {
        const auto header = kafka::read_response_header(frame, Request::api, slice_version_);
        auto part = kafka::decode<Response>(frame, slice_version_, kafka::Budget{});
        if (!header.ok() || !part.ok()) return close("a part of its response is too large");
        parts_.push_back(*std::move(part));
        if (next_ == entries_.size()) return respond_with_all();
        if (is_open())
            call_->local.shard.post([self = this->shared_from_this()] { self->serve_next(); });
    }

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

    const Serve serve_;
    const CallPtr call_;
    std::remove_cvref_t<decltype(std::declval<Request>().*Lists::entries)> entries_;
    const Request empty_request_;
    Reply<Response> reply_;
    std::vector<Response> parts_;
    size_t next_ = 0;
    kafka::Version slice_version_ = 0;
};

}  // namespace broker
