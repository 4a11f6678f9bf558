// Clients that connect, send ApiVersions and disconnect. Measures what TLS handshakes and logins
// cost a broker.
#include <unistd.h>

#include <algorithm>
#include <map>
#include <thread>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "bench/load/load.h"
#include "cli/client/kafka_client.h"
#include "common/io/shard.h"
#include "common/kafka/messages/sasl_authenticate.h"
#include "common/kafka/messages/sasl_handshake.h"
#include "common/kafka_client/secret.h"
#include "common/security/identity/crypto.h"

namespace bench {
namespace {

using identity::Hash;

/// Reads the same --set options as librdkafka.
cli::Access access_of(const Options& options) {
    std::map<std::string, std::string, std::less<>> set;
    for (const std::string& entry : options.set)
        set.insert(absl::StrSplit(entry, absl::MaxSplits('=', 1)));
    auto access = cli::parse_access(
        [&set](std::string_view name) -> std::optional<std::string> {
            const auto found = set.find(name);
            return found == set.end() ? std::nullopt : std::optional(found->second);
        },
        io::wall_clock());
    if (!access.ok()) fail(base::message(access.status()));
    if (!access->tls) fail("--set security.protocol=SASL_SSL is missing");
    return *std::move(access);
}

/// Opens connections one after another, each as a new client.
class Visits {
  public:
    Visits(const Options& options, const cli::Access& access, bool log_in)
        : brokers_(cli::parse_endpoints(options.brokers).value()),
          access_(access),
          log_in_(log_in) {
        access_.protocol = config::Protocol::ssl;  // log_in() does the SASL exchange
    }

    void run(Clock::time_point begin, Clock::time_point end) {
        for (size_t attempt = 0; Clock::now() < end; ++attempt) {
            const auto started = Clock::now();
            const base::Status status = visit(brokers_[attempt % brokers_.size()]);
            const auto finished = Clock::now();
            if (!status.ok()) {
                if (report_.errors++ == 0) report_.first_error = base::message(status);
            } else if (finished >= begin && finished <= end) {
                ++report_.records;
                report_.latency_us.add(static_cast<uint64_t>(
                    std::chrono::duration_cast<std::chrono::microseconds>(finished - started)
                        .count()));
            }
        }
    }
    const Report& report() const { return report_; }

  private:
    base::Status visit(const cli::Endpoint& broker) {
        const auto deadline = Clock::now() + std::chrono::seconds(30);
        ASSIGN_OR_RETURN(const auto connection, cli::Connection::open(broker, access_, deadline));
        return log_in_ ? log_in(*connection, deadline) : base::ok();
    }

    /// Uses SCRAM-SHA-256. The salted password is cached, so that the broker does most of the work.
    base::Status log_in(cli::Connection& to, cli::Deadline deadline) {
        kafka::SaslHandshakeRequest request;
        request.mechanism = "SCRAM-SHA-256";
        ASSIGN_OR_RETURN(const auto response,
                         to.call<kafka::SaslHandshakeResponse>(request, deadline));
        if (response.error_code != kafka::ErrorCode::none)
            return cli::failure(response.error_code, {}, "SCRAM-SHA-256");
        const std::string bare =
            absl::StrCat("n=", access_.user, ",r=", kafka_client::random_secret());
        ASSIGN_OR_RETURN(const std::string first, authenticate(to, "n,," + bare, deadline));
        const std::string final = "c=biws," + first.substr(0, first.find(','));
        const std::string client_key = identity::hmac(Hash::sha256, salted(first), "Client Key");
        std::string proof = identity::hmac(Hash::sha256, identity::digest(Hash::sha256, client_key),
                                           absl::StrCat(bare, ",", first, ",", final));
        for (size_t i = 0; i < proof.size(); ++i)
            proof[i] = static_cast<char>(proof[i] ^ client_key[i]);
        return authenticate(to, absl::StrCat(final, ",p=", absl::Base64Escape(proof)), deadline)
            .status();
    }

    /// `first` is the server's first message: "r=NONCE,s=SALT,i=ITERATIONS".
    const std::string& salted(const std::string& first) {
        const std::string parameters = first.substr(std::min(first.find(",s="), first.size()));
        if (parameters != salted_for_) {
            const std::vector<std::string> parts =
                absl::StrSplit(parameters, absl::MaxSplits(',', 2));
            std::string salt;
            int iterations = 0;
            if (parts.size() != 3 || !absl::Base64Unescape(parts[1].substr(2), &salt) ||
                !absl::SimpleAtoi(parts[2].substr(2), &iterations))
                fail("not an answer of SCRAM: " + first);
            salted_ = identity::pbkdf2(Hash::sha256, access_.secret, salt, iterations);
            salted_for_ = parameters;
        }
        return salted_;
    }

    static base::Result<std::string> authenticate(cli::Connection& to, const std::string& text,
                                                  cli::Deadline deadline) {
        kafka::SaslAuthenticateRequest request;
        const base::View bytes = base::as_bytes(text);
        request.auth_bytes.assign(bytes.begin(), bytes.end());
        ASSIGN_OR_RETURN(const auto response,
                         to.call<kafka::SaslAuthenticateResponse>(request, deadline));
        if (response.error_code != kafka::ErrorCode::none)
            return cli::failure(response.error_code, response.error_message, "the log-in fails");
        return std::string(base::as_text(response.auth_bytes));
    }

    std::vector<cli::Endpoint> brokers_;
    cli::Access access_;
    bool log_in_;
    std::string salted_, salted_for_;
    Report report_;
};

}  // namespace

Report visit(const Options& options, bool log_in) {
    // Yield the CPU to brokers and their other clients on the same machine.
    if (nice(19) < 0) fail("it can't give way to others");
    const cli::Access access = access_of(options);
    const auto begin = Clock::now() + to_duration(options.warmup_seconds);
    const auto end = begin + to_duration(options.seconds);
    std::vector<Visits> visits(static_cast<size_t>(options.producers),
                               Visits(options, access, log_in));
    std::vector<std::thread> threads;
    for (Visits& client : visits) threads.emplace_back([&, begin, end] { client.run(begin, end); });
    for (std::thread& thread : threads) thread.join();
    Report out;
    for (const Visits& client : visits) out.add(client.report());
    out.seconds = options.seconds;
    return out;
}

}  // namespace bench
