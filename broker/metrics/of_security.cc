// Metrics of authentication, authorization, auditing and quotas.
#include "broker/metrics/table.h"
#include "common/security/rights/acls.h"

namespace broker::metrics {

namespace {

template <class Value>
void add_throttling(const Scrape& s, Samples& to, Value value) {
    for (size_t i = 0; i < s.throttled.size(); ++i)
        to.add(value(s.throttled[i]), {std::string(rights::name(static_cast<rights::Quota>(i)))});
}

std::string audit_category(size_t index) {
    return std::string(name(static_cast<audit::Category>(index)));
}

void add_audit_events(const Scrape& s, Samples& to) {
    for (size_t i = 0; i < audit::kCategories; ++i) {
        const auto& counts = s.audit_counts.at(i);
        to.add(counts.recorded, {audit_category(i), "recorded"});
        to.add(counts.folded, {audit_category(i), "folded"});
        to.add(counts.dropped, {audit_category(i), "dropped"});
    }
}

}  // namespace

Section of_security() {
    return {"Access",
            {
                {"moldau_logins_total",
                 Kind::counter,
                 "log-ins",
                 {"result"},
                 "SASL log-ins: \"succeeded\" and \"failed\", including failed TLS handshakes "
                 "and wrong passwords over HTTP.",
                 [](const Scrape& s, Samples& to) {
                     to.add(s.logins.succeeded, {"succeeded"});
                     to.add(s.logins.failed, {"failed"});
                 }},
                {"moldau_expired_sessions_total",
                 Kind::counter,
                 "sessions",
                 {},
                 "Sessions that ended because their clients did not log in again in time.",
                 [](const Scrape& s, Samples& to) { to.add(s.logins.expired); }},
                {"moldau_authorizations_total",
                 Kind::counter,
                 "decisions",
                 {"result"},
                 "Authorization decisions on resources that clients request by name: \"allowed\" "
                 "and \"denied\". Denials are also logged.",
                 [](const Scrape& s, Samples& to) {
                     to.add(s.authorizations.allowed, {"allowed"});
                     to.add(s.authorizations.denied, {"denied"});
                 }},
                {"moldau_audit_events_total",
                 Kind::counter,
                 "events",
                 {"category", "result"},
                 "Audit events: \"recorded\" in their own record, \"folded\" into the record of an "
                 "identical event, or \"dropped\".",
                 add_audit_events},
                {"moldau_audit_queued_bytes",
                 Kind::gauge,
                 "bytes",
                 {"category"},
                 "Audit records that wait in memory to be written.",
                 [](const Scrape& s, Samples& to) {
                     for (size_t i = 0; i < audit::kCategories; ++i)
                         to.add(s.audit_counts.at(i).queued_bytes, {audit_category(i)});
                 }},
                {"moldau_acls",
                 Kind::gauge,
                 "ACLs",
                 {},
                 "ACLs of the cluster.",
                 [](const Scrape& s, Samples& to) { to.add(s.image->acls()->size()); }},
                {"moldau_throttled_requests_total",
                 Kind::counter,
                 "requests",
                 {"quota"},
                 "Requests that were throttled by that quota. Under \"connection_creation_rate\": "
                 "delayed connections, including those over max.connection.creation.rate.",
                 [](const Scrape& s, Samples& to) {
                     add_throttling(s, to, [](const Throttling& t) { return t.times; });
                 }},
                {"moldau_throttle_seconds_total",
                 Kind::counter,
                 "seconds",
                 {"quota"},
                 "Total time for which that quota throttled clients.",
                 [](const Scrape& s, Samples& to) {
                     add_throttling(s, to, [](const Throttling& t) {
                         return static_cast<double>(t.ms) / 1000;
                     });
                 }},
            }};
}

}  // namespace broker::metrics
