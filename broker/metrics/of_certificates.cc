// When the certificates of listeners expire, and whether renewed files are in use.
#include "broker/metrics/table.h"

namespace broker::metrics {

namespace {

template <class Value>
void add_each_expiry(const Scrape& s, Samples& to, Value value) {
    for (const CertificateStatus& status : s.certificates)
        for (const identity::Expiry& one : status.expiries)
            to.add(value(one), {status.listener, std::string(one.kind), one.subject, one.serial});
}

}  // namespace

Section of_certificates() {
    return {"Certificates",
            {
                {"moldau_certificate_expiry_seconds",
                 Kind::gauge,
                 "seconds",
                 {"listener", "kind", "subject", "serial"},
                 "Time until a certificate in use expires; negative after that. The kind is "
                 "\"own\", \"chain\", \"trusted\", or \"crl\" for the next update of a "
                 "revocation list.",
                 [](const Scrape& s, Samples& to) {
                     add_each_expiry(s, to, [&s](const identity::Expiry& one) {
                         return (one.expires_ms - s.wall_clock) / 1000;
                     });
                 }},
                {"moldau_certificate_renewal_due",
                 Kind::gauge,
                 "0 or 1",
                 {"listener", "kind", "subject", "serial"},
                 "Whether a certificate has less than 30 days and less than a fifth of its "
                 "lifetime left, or a revocation list is past its next update.",
                 [](const Scrape& s, Samples& to) {
                     add_each_expiry(s, to, [&s](const identity::Expiry& one) {
                         return s.wall_clock >= one.due_ms ? 1 : 0;
                     });
                 }},
                {"moldau_certificate_reload_rejected",
                 Kind::gauge,
                 "0 or 1",
                 {"listener"},
                 "Whether a listener's key files or revocation list have changed, but the old ones "
                 "are still in use.",
                 [](const Scrape& s, Samples& to) {
                     for (const CertificateStatus& one : s.certificates)
                         to.add(one.keys_rejected.empty() && one.crl_rejected.empty() ? 0 : 1,
                                {one.listener});
                 }},
            }};
}

}  // namespace broker::metrics
