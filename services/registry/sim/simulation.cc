#include "services/registry/sim/simulation.h"

#include <fmt/format.h>

#include <set>

#include "services/registry/core/subject.h"

namespace registry::sim {

namespace {

constexpr int64_t kSteps = 400;
constexpr int64_t kStepMs = 10;
constexpr int64_t kWholeLog = INT64_MAX;

}  // namespace

std::optional<std::string> Simulation::run() {
    for (int64_t i = 0; i < kSteps; ++i) world_.after(i * kStepMs, [this] { step(); });
    while (!violation_ && world_.step(100 * kSteps * kStepMs)) {
    }
    compact();
    brokers_[0] = Broker();
    for (size_t broker = 0; broker < brokers_.size(); ++broker) fetch(broker, kWholeLog);
    return violation_;
}

void Simulation::fail(std::string violation) {
    if (!violation_) violation_ = std::move(violation);
}

Request Simulation::draw_request() {
    constexpr std::array kSubjects = {"a", "a", "b", "lib", ":.x:a", ":.x:lib"};
    constexpr std::array kLevels = {Compatibility::none, Compatibility::backward,
                                    Compatibility::full_transitive};
    using enum Request::Kind;
    constexpr std::array kKinds = {
        register_schema, register_schema, register_schema, register_schema, register_schema,
        register_schema, delete_version,  delete_version,  delete_version,  delete_subject,
        delete_subject,  set_config,      delete_config,   delete_mode};
    const auto pick = [&](const auto& list) { return list.at(world_.draw() % list.size()); };
    // Mostly of the latest versions, as the earlier ones are soon removed.
    const auto recent_version = [&](const std::string& subject) {
        const int64_t back = world_.below(3);
        return static_cast<int32_t>(
            std::max<int64_t>(1, brokers_[0].state.highest_version(subject) - back));
    };
    Request request{.kind = world_.chance(2) ? set_read_only : pick(kKinds),
                    .subject = pick(kSubjects)};
    request.content.type = static_cast<Content::Type>(world_.below(3));
    request.content.doc = static_cast<int32_t>(world_.below(3));
    if (name_in_context(request.subject) != "lib" && world_.chance(25))
        request.content.reference = recent_version(in_context(context_of(request.subject), "lib"));
    request.version = recent_version(request.subject);
    request.permanent = world_.chance(55);
    request.level = pick(kLevels);
    return request;
}

void Simulation::step() {
    const Request request = draw_request();
    submit(request);
    if (world_.chance(15)) submit(request);  // as instances of one application do
    const size_t index = world_.draw() % brokers_.size();
    Broker& broker = brokers_[index];
    if (world_.chance(3)) {
        world_.trace("broker %zu restarts", index);
        ++totals_.restarts;
        broker = Broker{.incarnation = broker.incarnation + 1};
    } else if (world_.chance(4)) {
        broker.isolated_until = world_.now() + world_.below(60 * kStepMs);
    } else if (world_.now() >= broker.isolated_until) {
        fetch(index, 1 + world_.below(8));
    }
    if (world_.chance(15)) compact();
}

void Simulation::submit(const Request& request) {
    ++totals_.requests;
    const size_t broker = world_.draw() % brokers_.size();
    const Attempt attempt{request, broker, brokers_[broker].incarnation};
    world_.after(world_.below(kStepMs), [this, attempt] { decide(attempt); });
}

void Simulation::decide(const Attempt& attempt) {
    Broker& broker = brokers_[attempt.broker];
    const bool isolated = world_.now() < broker.isolated_until;
    if (isolated && broker.loaded) check_without_leader(attempt.request, broker);
    if (broker.incarnation != attempt.incarnation || isolated)
        return submit(attempt.request);  // the client retries, at any broker
    fetch(attempt.broker, kWholeLog);
    const HttpRequest http = to_http(attempt.request);
    const auto operation = api::route(http.method, http.target, http.body);
    const Snapshot snapshot = broker.state.snapshot();
    api::Outcome outcome = api::run(*operation, {*snapshot, options_, &broker.cache});
    world_.trace("broker %zu at %lld: %s %s %s -> %s", attempt.broker,
                 static_cast<long long>(end_offset_), std::string(name(http.method)).c_str(),
                 http.target.c_str(), http.body.c_str(), outcome.response.body.c_str());
    if (outcome.records.empty()) {
        Model after = model_;
        check_response(attempt.request, outcome.response, after);
        if (const std::string difference = after.difference(*snapshot); !difference.empty())
            fail(fmt::format("{} wrote no records, but {}", http.target, difference));
        return;
    }
    // The append can arrive late, even after its broker has restarted.
    const int64_t delay = world_.below(world_.chance(5) ? 20 * kStepMs : 2 * kStepMs);
    world_.after(delay, [this, attempt, end = end_offset_, outcome = std::move(outcome)] {
        append(attempt, end, outcome);
    });
}

void Simulation::check_without_leader(const Request& request, Broker& broker) {
    using enum api::LagTolerance;
    const auto run = [&](const HttpRequest& http) {
        const auto operation = api::route(http.method, http.target, http.body);
        return api::run(*operation, {broker.state, options_, &broker.cache});
    };
    if (const api::Outcome outcome = run(to_http(request)); outcome.lag_tolerance != never) {
        ++totals_.stale_responses;
        if (!outcome.records.empty() || !model_.was_registered(request, outcome.response.body))
            fail(fmt::format("without a leader, {} returned {}", to_http(request).target,
                             outcome.response.body));
    }
    // The documented exception: the broker has missed the creation of the first context.
    const bool misses_context =
        context_of(request.subject) != kDefaultContext && broker.state.contexts().size() == 1;
    for (const auto& [id, text] : model_.texts_by_id(request.subject)) {
        const std::string target =
            fmt::format("/schemas/ids/{}/schema?subject={}", id, name_in_context(request.subject));
        const api::Outcome outcome = run({.target = target});
        const bool is_checked = outcome.lag_tolerance == always ||
                                (outcome.lag_tolerance == without_leader && !misses_context);
        if (is_checked && outcome.response.body != text)
            fail(fmt::format("before catching up, {} returned {}", target, outcome.response.body));
    }
}

void Simulation::append(const Attempt& attempt, int64_t expected_end, const api::Outcome& outcome) {
    const bool conflict = expected_end != end_offset_;
    const bool appended = !conflict && !world_.chance(5);
    if (appended) {
        world_.trace("appended at %lld", static_cast<long long>(end_offset_));
        for (const Record& record : outcome.records) log_[end_offset_++] = record;
        check_response(attempt.request, outcome.response, model_);
    }
    const bool response_lost = appended && world_.chance(10);
    totals_.conflicts += conflict;
    totals_.appends += appended;
    totals_.lost_responses += response_lost;
    if (!appended || response_lost)
        world_.after(world_.below(kStepMs), [this, attempt] { decide(attempt); });
}

void Simulation::check_response(const Request& request, const api::Response& response,
                                Model& model) {
    const Prediction expected = model.apply(request);
    if (response.error_code != expected.error_code ||
        !response.body.starts_with(expected.body_start))
        fail(fmt::format("{} returned {}, not error {} or {}", to_http(request).target,
                         response.body, expected.error_code, expected.body_start));
}

void Simulation::fetch(size_t index, int64_t max_records) {
    Broker& broker = brokers_[index];
    auto at = log_.lower_bound(broker.next_offset);
    for (; at != log_.end() && max_records-- > 0; ++at) {
        const base::Status applied = broker.state.apply(at->second.key, at->second.value);
        if (!applied.ok()) fail(base::message(applied));
        broker.next_offset = at->first + 1;
    }
    if (at != log_.end()) return;
    broker.next_offset = end_offset_;
    broker.loaded = true;
    if (const std::string difference = model_.difference(broker.state); !difference.empty())
        fail(fmt::format("broker {} has caught up, but {}", index, difference));
}

void Simulation::compact() {
    const int64_t clean_end = std::max<int64_t>(0, end_offset_ - world_.below(4));
    const bool drop_tombstones = world_.chance(60);
    world_.trace("compacted up to %lld", static_cast<long long>(clean_end));
    std::set<std::string> later_keys;
    for (auto at = log_.lower_bound(clean_end); at != log_.begin();) {
        const Record& record = (--at)->second;
        const bool superseded = !later_keys.insert(record.key).second;
        if (!superseded && (record.value || !drop_tombstones)) continue;
        for (const Broker& broker : brokers_)
            totals_.missed_tombstones +=
                !superseded && broker.next_offset > 0 && broker.next_offset <= at->first;
        at = log_.erase(at);
    }
}

}  // namespace registry::sim
