#pragma once
#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "broker/requests/call.h"
#include "broker/requests/relay.h"
#include "common/kafka/header.h"
#include "common/kafka/wire.h"

namespace broker::handlers {

/// Takes one broker's part of an answer. If that does not come, neither does the answer, and the
/// client's connection is closed: it asks again.
template <class Response>
class PartFromHere final : public ResponseSink<Response> {
  public:
    using Done = base::Function<void(const Response&)>;
    explicit PartFromHere(Done done) : done_(std::move(done)) {}

    void receive(const Response& response, std::vector<std::vector<storage::FileSlice>>) override {
        done_(response);
    }
    void no_response() override {}
    void close(const std::string&) override {}
    bool is_open() const override { return true; }

  private:
    Done done_;
};

/// The same for one that comes as another broker has sent it.
template <class Response>
class PartFromThere final : public Responder {
  public:
    using Done = base::Function<void(const Response&)>;
    PartFromThere(kafka::Version version, Done done) : version_(version), done_(std::move(done)) {}

    void respond(Frame frame) override {
        const auto response = kafka::decode_response<Response>(frame.bytes, version_);
        if (response.ok()) done_(*response);
    }
    void respond(kafka::Encoded, std::vector<std::vector<storage::FileSlice>>) override {}
    void no_response() override {}
    void close(const std::string&) override {}
    bool is_open() const override { return true; }

  private:
    const kafka::Version version_;
    Done done_;
};

/// Answers with what all brokers in service say, where clients can't choose whom they ask.
///
///   here   (CallPtr, Request, Reply<Response>): the handler of this broker's own part
///   add    (Response& all, Response part, base::BrokerId whose)
template <class Request, class Response, class Here, class Add>
void gather(const CallPtr& call, const Request& request, Reply<Response> reply, Here here,
            Add add) {
    struct State {
        Reply<Response> reply;
        Add add;
        Response all = {};
        size_t left = 1;

        void take(const Response& part, base::BrokerId whose) {
            add(all, part, whose);
            if (--left == 0) reply(all);
        }
    };
    const auto state = std::make_shared<State>(State{std::move(reply), std::move(add)});
    const auto take = [&state](base::BrokerId whose) {
        return [state = state, whose](const Response& part) { state->take(part, whose); };
    };
    const auto self = call->services.settings.id;
    const auto image = call->local.image;
    for (const auto& [id, broker] : image->brokers()) {
        if (id == self || !image->active(id)) continue;
        ++state->left;
        auto frame = kafka::encode_request(0, call->client_id, request, call->version);
        call->relay->send(id, {base::Slice(std::move(frame.bytes))},
                          std::make_shared<PartFromThere<Response>>(call->version, take(id)));
    }
    here(call, request, Reply<Response>(std::make_shared<PartFromHere<Response>>(take(self))));
}

/// Asks `here`, and all other brokers too where clients can't choose whom they ask.
template <class Request, class Response, class Here, class Add>
void ask_all(CallPtr call, Request request, Reply<Response> reply, Here here, Add add) {
    if (!call->relay) return here(std::move(call), std::move(request), std::move(reply));
    gather(call, request, std::move(reply), here,
           [add](Response& all, const Response& part, base::BrokerId) { add(all, part); });
}

/// Merges a broker's rows into `all`. For each `key` the row of its coordinator wins, as all other
/// brokers return NOT_COORDINATOR.
template <class Row>
void add_coordinated(std::vector<Row>& all, const std::vector<Row>& part, std::string Row::*key) {
    for (const Row& row : part) {
        const auto known = std::ranges::find(all, row.*key, key);
        if (known == all.end()) all.push_back(row);
        else if (known->error_code == kafka::ErrorCode::not_coordinator) *known = row;
    }
}

}  // namespace broker::handlers
