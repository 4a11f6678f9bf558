// ListTransactions and DescribeTransactions, which gather their results from the coordinators.
#include <memory>
#include <utility>

#include "broker/handlers/denials.h"
#include "broker/handlers/gather.h"
#include "broker/handlers/handlers.h"
#include "broker/handlers/listing.h"
#include "broker/shard/fair_worker.h"
#include "common/base/regex.h"
#include "common/kafka/messages/describe_transactions.h"
#include "common/kafka/messages/list_transactions.h"
#include "common/metadata/internal_topics.h"
#include "services/transactions/coordinators.h"

namespace broker::handlers {

namespace {

using kafka::ApiKey;
using rights::Operation;
using rights::ResourceType;

using TransactionListing = coordination::Listing<transactions::ListedTransaction>;

/// Fails if the pattern is invalid, or too costly for these ids.
TransactionListing keep_matching_ids(TransactionListing all, const std::string& text,
                                     const base::TimeLimit::Clock& cpu_clock) {
    constexpr double max_seconds = 2;
    constexpr uint64_t max_work_per_id = 100'000'000;
    constexpr uint64_t work_per_step = 256;
    constexpr auto refusal = kafka::ErrorCode::invalid_regular_expression;
    base::TimeLimit time(cpu_clock, max_seconds);
    const auto pattern = base::Regex::compile_name_pattern(text);
    if (!pattern.ok()) return {refusal};
    TransactionListing kept{.error = all.error};
    auto& rows = kept.pages.emplace_back();
    for (auto& page : all.pages) {
        for (auto& row : page) {
            const uint64_t work = pattern->max_work(row.transactional_id);
            if (work > max_work_per_id || !time.allows(1 + work / work_per_step)) return {refusal};
            if (pattern->matches_whole(row.transactional_id)) rows.push_back(std::move(row));
        }
    }
    kept.size = rows.size();
    return kept;
}

/// Calls `done` on the call's shard.
void filter_off_shard(const Call& call, TransactionListing listing, std::string pattern,
                      base::Function<void(TransactionListing)> done) {
    FairWorker& worker = *call.services.request_worker;
    auto job = [&worker, &home = call.local.shard, listing = std::move(listing),
                pattern = std::move(pattern), done = std::move(done)](bool runs) mutable {
        // Clients retry after this error.
        TransactionListing result{.error = kafka::ErrorCode::coordinator_load_in_progress};
        if (runs) result = keep_matching_ids(std::move(listing), pattern, worker.cpu_clock());
        home.post([result = std::move(result), done = std::move(done)]() mutable {
            done(std::move(result));
        });
    };
    worker.run(user_for_turns(call.principal.get(), call.client_host), std::move(job));
}

void list_local_transactions(CallPtr call, kafka::ListTransactionsRequest request,
                             Reply<kafka::ListTransactionsResponse> reply,
                             ListingQueue::Permit permit) {
    const auto visible = [call](const transactions::ListedTransaction& one) {
        constexpr auto to_describe = kafka::right(ApiKey::list_transactions, Operation::describe,
                                                  ResourceType::transactional_id);
        return is_authorized(*call, to_describe, one.transactional_id);
    };
    auto respond = [call, unknown = transactions::unknown_states(request),
                    reply = std::move(reply)](TransactionListing listing,
                                              ListingQueue::Permit held = nullptr) mutable {
        const size_t rows = listing.size;
        reply.build(*call, rows,
                    [unknown, listing = std::move(listing), held = std::move(held)]() mutable {
                        kafka::ListTransactionsResponse response;
                        response.error_code = listing.error;
                        response.unknown_state_filters = std::move(unknown);
                        response.transaction_states = std::move(listing).rows();
                        return response;
                    });
    };
    auto filter = [call, pattern = std::move(request.transactional_id_pattern).value_or(""),
                   respond = std::move(respond),
                   permit = std::move(permit)](TransactionListing listing) mutable {
        if (pattern.empty()) return respond(std::move(listing), std::move(permit));
        // A costly pattern must not hold up other listings. The worker's queue has its own bound.
        filter_off_shard(*call, std::move(listing), std::move(pattern), std::move(respond));
    };
    call->services.transactions.list(call->local.shard, std::move(request), visible,
                                     std::move(filter));
}

void describe_local_transactions(CallPtr call, kafka::DescribeTransactionsRequest request,
                                 Reply<kafka::DescribeTransactionsResponse> reply) {
    auto& coordinators = call->services.transactions;
    coordinators.describe(call->local.shard, std::move(request),
                          [call, reply = std::move(reply)](auto response) mutable {
                              constexpr auto to_describe =
                                  kafka::right(ApiKey::describe_transactions, Operation::describe,
                                               ResourceType::topic);
                              for (auto& one : response.transaction_states)
                                  std::erase_if(one.topics, [&](const auto& topic) {
                                      return !is_authorized(*call, to_describe, topic.topic);
                                  });
                              reply(response);
                          });
}

}  // namespace

void list_transactions(CallPtr call, kafka::ListTransactionsRequest request,
                       Reply<kafka::ListTransactionsResponse> reply) {
    using Response = kafka::ListTransactionsResponse;
    ask_all(std::move(call), std::move(request), std::move(reply),
            list_in_turn<list_local_transactions, kafka::ListTransactionsRequest, Response>,
            [](Response& all, const Response& part) {
                if (all.error_code == kafka::ErrorCode::none) all.error_code = part.error_code;
                // the same from every broker
                all.unknown_state_filters = part.unknown_state_filters;
                all.transaction_states.insert(all.transaction_states.end(),
                                              part.transaction_states.begin(),
                                              part.transaction_states.end());
            });
}

void describe_transactions(CallPtr call, kafka::DescribeTransactionsRequest request,
                           Reply<kafka::DescribeTransactionsResponse> reply) {
    using Response = kafka::DescribeTransactionsResponse;
    constexpr auto to_describe = kafka::right(ApiKey::describe_transactions, Operation::describe,
                                              ResourceType::transactional_id);
    auto refused = remove_denied(*call, to_describe, request.transactional_ids,
                                 &Response::TransactionState::transactional_id);
    reply = with_denied_rows(std::move(refused), &Response::transaction_states, std::move(reply));
    if (!call->local.image->topic(metadata::transactions_topic)) {
        Response none;
        for (auto& id : request.transactional_ids) {
            auto& out = none.transaction_states.emplace_back();
            out.error_code = kafka::ErrorCode::transactional_id_not_found;
            out.transactional_id = std::move(id);
        }
        return reply(none);
    }
    ask_all(std::move(call), std::move(request), std::move(reply), describe_local_transactions,
            [](Response& all, const Response& part) {
                add_coordinated(all.transaction_states, part.transaction_states,
                                &Response::TransactionState::transactional_id);
            });
}

}  // namespace broker::handlers
