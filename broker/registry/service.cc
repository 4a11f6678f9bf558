#include "broker/registry/service.h"

#include <chrono>
#include <utility>

#include "common/config/view.h"
#include "common/io/host.h"
#include "common/io/run_on.h"
#include "spdlog/spdlog.h"

namespace broker::schemas {

namespace api = registry::api;

namespace {

base::Status not_serving() { return base::unavailable("the broker is starting or stopping"); }
base::Status worker_busy() {
    return base::unavailable("too many schemas are waiting to be parsed; try again");
}

/// The codes are Confluent's. Its clients retry all but the one for a read-only registry.
api::Response store_error(const base::Status& status) {
    constexpr int store_failed = 50001, timed_out = 50002, read_only = 42205;
    if (absl::IsPermissionDenied(status))
        return api::error_response(read_only,
                                   "The schema registry is read-only: " + base::message(status));
    return api::error_response(absl::IsDeadlineExceeded(status) ? timed_out : store_failed,
                               "The schema registry is unavailable: " + base::message(status));
}

api::Response over_quota(const Throttle::Delay& delay) {
    constexpr int too_many_requests = 42901;
    return api::error_response(too_many_requests,
                               fmt::format("The user has exceeded the quota {}. Try again in {} s.",
                                           rights::name(delay.quota), delay.ms / 1000));
}

registry::Options registry_options(const Settings& settings) {
    const config::ConfigView view(settings.static_configs);
    registry::Options options;
    options.max_subject_memory_bytes =
        static_cast<size_t>(view.broker_int("schema.registry.subject.max.bytes"));
    options.max_memory_bytes = static_cast<size_t>(view.broker_int("schema.registry.max.bytes"));
    return options;
}

/// The start of a response: the id and version of a schema, the deleted versions, or the setting.
std::string result_for_audit(std::string_view body) {
    constexpr size_t max_bytes = 200;
    const std::string_view start = body.substr(0, max_bytes);
    const size_t text = start.find(",\"schema\":");
    return text == std::string_view::npos ? std::string(start)
                                          : std::string(start.substr(0, text)) + "}";
}

}  // namespace

http::Response to_http(api::Response response) {
    http::Response out{response.status, std::move(response.body), std::string(api::kMediaType)};
    if (!response.allow.empty()) out.headers.emplace_back("Allow", std::move(response.allow));
    return out;
}

Service::Service(const Settings& settings, io::Shard& home, Log& log,
                 std::shared_ptr<audit::Trail> trail)
    : settings_(settings),
      options_(registry_options(settings)),
      home_(home),
      trail_(std::move(trail)),
      threads_(io::Shards::start(1, 1)),
      worker_(threads_->at(0), options_.limits),
      replayer_(
          home, log, [this](base::Function<void()> work) { threads_->block(std::move(work)); },
          [this](const View& view, const auto& batches) { on_replayed(view, batches); }),
      writer_(home, log, replayer_.view(), io::wall_clock),
      throttle_(settings.quota_windows),
      rules_(std::make_shared<const Rules>(settings, metadata::Image::empty())),
      view_(replayer_.view()) {}

Service::~Service() { threads_->stop(); }

void Service::set_image(metadata::ImagePtr image) {
    auto rules = std::make_shared<const Rules>(settings_, std::move(image));
    const std::lock_guard lock(mutex_);
    rules_.swap(rules);
}

metadata::ImagePtr Service::image() const {
    const std::lock_guard lock(mutex_);
    return rules_->image;
}

void Service::start() {
    home_.post([this] { replayer_.start(); });
    serving_ = true;
}

void Service::stop() {
    serving_ = false;
    worker_.stop();
    io::run_on(home_, [this] {
        replayer_.stop();
        writer_.stop();
        for (const Delayed& delayed : std::exchange(delayed_, {}))
            respond(*delayed.request, store_error(not_serving()));
    });
    threads_->stop();
}

void Service::on_replayed(const View& view, const std::vector<BatchId>& batches) {
    View previous = view;  // freed outside the lock
    {
        const std::lock_guard lock(mutex_);
        std::swap(view_, previous);
    }
    ++version_;
    writer_.on_replayed(batches);
}

registry::Snapshot Service::snapshot() const {
    const std::lock_guard lock(mutex_);
    return view_.loaded ? view_.state : nullptr;
}

void Service::catch_up(base::Function<void(base::Result<registry::Snapshot>)> done) {
    if (!serving_) return done(not_serving());
    home_.post([this, done = std::move(done)]() mutable { replayer_.catch_up(std::move(done)); });
}

void Service::parse(registry::Snapshot state, const registry::Version& version,
                    base::Function<void(base::Result<registry::SchemaPtr>)> done) {
    worker_.run("console", [state = std::move(state), version,
                            done = std::move(done)](registry::SchemaCache* cache) mutable {
        if (cache == nullptr) return done(worker_busy());
        const auto parsed = cache->parse(*state, version);
        if (parsed.ok()) done(parsed->schema);
        else done(parsed.status());
    });
}

void Service::handle(const http::Request& http, std::shared_ptr<const Principal> principal,
                     base::Function<void(http::Response)> done) {
    auto request = std::make_shared<Request>(
        Request{.operation = {.name = metrics::RegistryFigures::kNoOperation},
                .caller = {.principal = std::move(principal), .address = io::host_of(http.peer)},
                .done = std::move(done)});
    auto routed = api::route(http.method, http.raw_target, http.body);
    if (!routed.ok()) return respond(*request, routed.error());
    request->operation = *std::move(routed);
    if (!serving_) return respond(*request, store_error(not_serving()));

    View view;
    {
        const std::lock_guard lock(mutex_);
        request->caller.rules = rules_;
        view = view_;
    }
    const api::Operation& operation = request->operation;
    if (const auto denial = request->caller.denial(operation.right, operation.name))
        return respond(*request, api::denial_response(operation.right, denial->message));
    if (operation.consistency == api::Consistency::none)
        return respond(*request, run(*request, *view.state, nullptr).response);
    if (const Throttle::Delay delay = admit(*request); delay.ms > 0)
        return run_after(std::move(request), delay);
    // Halfway through the first replay, an id may still have a schema that an import has replaced.
    if (operation.consistency != api::Consistency::cached || !view.loaded)
        return run_with_fallback(request);

    auto on_outcome = [this, request](base::Result<api::Outcome> outcome) {
        if (!outcome.ok()) return respond(*request, store_error(outcome.status()));
        if (outcome->lag_tolerance != api::LagTolerance::always) return run_with_fallback(request);
        respond(*request, std::move(outcome->response));
    };
    if (operation.slow) run_on_worker(request, std::move(view.state), std::move(on_outcome));
    else on_outcome(run(*request, *view.state, nullptr));
}

Throttle::Delay Service::admit(const Request& request) {
    const Throttle::Client client = request.caller.quota_client();
    const base::InstantMs now = io::monotonic_clock();
    return request.operation.consistency == api::Consistency::write
               ? throttle_.admit_write(client, request.operation.body.size(), now)
               : throttle_.admit_read(client, now);
}

void Service::run_after(RequestPtr request, Throttle::Delay delay) {
    {
        const std::lock_guard lock(mutex_);
        counters_.throttled.at(static_cast<size_t>(delay.quota))
            .add({1, delay.is_rejection() ? 0 : static_cast<uint64_t>(delay.ms)});
    }
    if (delay.is_rejection()) return respond(*request, over_quota(delay));
    home_.post([this, request = std::move(request), delay] {
        if (!serving_) return respond(*request, store_error(not_serving()));
        const auto entry = delayed_.insert(delayed_.end(), {request, nullptr});
        entry->timer = home_.after(std::chrono::milliseconds(delay.ms), [this, entry] {
            run_with_fallback(entry->request);
            delayed_.erase(entry);
        });
    });
}

void Service::run_when_current(RequestPtr request, Replayer::Fallback without_leader) {
    if (!serving_) return respond(*request, store_error(not_serving()));
    auto done = [this, request = std::move(request)](base::Result<registry::Snapshot> state) {
        if (!state.ok()) return respond(*request, store_error(state.status()));
        if (request->operation.consistency == api::Consistency::write) return write(request);
        run_off_shard(request, *std::move(state), [this, request](base::Result<api::Outcome> out) {
            respond(*request, out.ok() ? std::move(out->response) : store_error(out.status()));
        });
    };
    home_.post(
        [this, done = std::move(done), without_leader = std::move(without_leader)]() mutable {
            replayer_.catch_up(std::move(done), std::move(without_leader));
        });
}

void Service::run_with_fallback(const RequestPtr& request) {
    run_when_current(request, [this, request](registry::Snapshot state) {
        run_without_leader(request, std::move(state));
    });
}

void Service::run_without_leader(const RequestPtr& request, registry::Snapshot state) {
    run_off_shard(request, std::move(state), [this, request](base::Result<api::Outcome> outcome) {
        if (!outcome.ok() || outcome->lag_tolerance == api::LagTolerance::never)
            return run_when_current(request);
        {
            const std::lock_guard lock(mutex_);
            ++counters_.stale_responses;
        }
        respond(*request, std::move(outcome->response));
    });
}

void Service::run_off_shard(RequestPtr request, registry::Snapshot state, Writer::Done done) {
    if (request->operation.slow)
        return run_on_worker(std::move(request), std::move(state), std::move(done));
    // Even a quick query copies a schema, which is no work for a shard that serves records.
    threads_->block([this, request = std::move(request), state = std::move(state),
                     done = std::move(done)]() mutable { done(run(*request, *state, nullptr)); });
}

api::Outcome Service::run(const Request& request, const registry::State& state,
                          registry::SchemaCache* cache) {
    const Caller& caller = request.caller;
    api::Environment environment{.state = state,
                                 .options = options_,
                                 .cache = cache,
                                 .cluster_id = caller.rules->image->cluster_id(),
                                 .version = MOLDAU_VERSION};
    if (caller.rules->authorizer)
        environment.allows = [&caller](rights::Operation operation, std::string_view subject) {
            return caller.may(operation, subject);
        };
    const auto start = std::chrono::steady_clock::now();
    api::Outcome outcome = api::run(request.operation, environment);
    throttle_.charge_time(caller.quota_client(), std::chrono::steady_clock::now() - start,
                          io::monotonic_clock());
    return outcome;
}

void Service::run_on_worker(RequestPtr request, registry::Snapshot state, Writer::Done done) {
    const std::string user = request->caller.user();
    worker_.run(user, [this, request = std::move(request), state = std::move(state),
                       done = std::move(done)](registry::SchemaCache* cache) mutable {
        if (cache == nullptr) done(worker_busy());
        else done(run(*request, *state, cache));
    });
}

void Service::write(const RequestPtr& request) {
    auto decide = [this, request](registry::Snapshot state, Writer::Done done) {
        run_on_worker(
            request, std::move(state),
            [this, done = std::move(done)](base::Result<api::Outcome> outcome) mutable {
                home_.post([done = std::move(done), outcome = std::move(outcome)]() mutable {
                    done(std::move(outcome));
                });
            });
    };
    writer_.write(request->caller.user(), std::move(decide),
                  [this, request](base::Result<api::Outcome> outcome) {
                      on_written(request, std::move(outcome));
                  });
}

void Service::on_written(const RequestPtr& request, base::Result<api::Outcome> outcome) {
    const bool changed = outcome.ok() && !outcome->records.empty();
    const bool unknown = absl::IsDeadlineExceeded(outcome.status());
    api::Response response =
        outcome.ok() ? std::move(outcome->response) : store_error(outcome.status());
    // Serializers register their schemas at every start, which changes nothing.
    if (!trail_ || response.missing_right || (!changed && response.error_code == 0))
        return respond(*request, std::move(response));

    auto event = request->caller.event(request->operation, changed   ? audit::Outcome::succeeded
                                                           : unknown ? audit::Outcome::unknown
                                                                     : audit::Outcome::failed);
    if (changed) event.details.emplace_back("result", result_for_audit(response.body));
    else event.details.emplace_back("error_code", std::to_string(response.error_code));
    record(request->caller, std::move(event));
    if (!changed) return respond(*request, std::move(response));
    trail_->after_changes_written(
        io::monotonic_clock(), [this, request, response = std::move(response)]() mutable {
            home_.post([this, request, response = std::move(response)]() mutable {
                respond(*request, std::move(response));
            });
        });
}

void Service::respond(Request& request, api::Response response) {
    if (response.missing_right) report_denial(request, *response.missing_right);
    if (response.error_code == 0 && request.operation.consistency != api::Consistency::write)
        throttle_.charge_response(request.caller.quota_client(), response.body.size(),
                                  io::monotonic_clock());
    {
        const std::lock_guard lock(mutex_);
        counters_.count_request(request.operation.name, response.status);
    }
    request.done(to_http(std::move(response)));
}

void Service::report_denial(const Request& request, const api::Right& missing) {
    const auto denial = request.caller.denial(missing, request.operation.name);
    CHECK(denial);  // a caller's rules never change
    std::optional<uint64_t> times;
    {
        const std::lock_guard lock(mutex_);
        ++counters_.denials;
        times = denials_.should_log(denial->log_line, io::monotonic_clock());
    }
    if (times) spdlog::info("authorization failed, {}", denial->log_line);
    record(request.caller, request.caller.denial_event(request.operation, missing));
}

void Service::record(const Caller& caller, audit::Event event) {
    if (!trail_) return;
    event.time = io::wall_clock();
    trail_->record(*caller.rules->image, std::move(event), io::monotonic_clock());
}

void Service::count_failed_login() {
    const std::lock_guard lock(mutex_);
    ++counters_.failed_logins;
}

metrics::RegistryFigures Service::figures() const {
    const size_t waiting_jobs = worker_.waiting();
    const std::lock_guard lock(mutex_);
    metrics::RegistryFigures out = counters_;
    const auto counts = view_.state->counts();
    out.subjects = counts.subjects;
    out.schemas = counts.schemas;
    out.schema_bytes = counts.bytes;
    out.memory_bytes = counts.memory_bytes;
    out.offset = view_.end;
    out.conflicts = writer_.conflicts();
    out.waiting_jobs = waiting_jobs;
    return out;
}

}  // namespace broker::schemas
