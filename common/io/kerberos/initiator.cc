#include "common/io/kerberos/initiator.h"

#include <deque>
#include <mutex>
#include <optional>
#include <system_error>
#include <thread>
#include <utility>

#include "common/base/function.h"
#include "common/io/kerberos/gss.h"
#include "common/io/kerberos/keytab.h"
#include "common/io/kerberos/memory_file.h"
#include "common/io/shard.h"

namespace io::kerberos {
namespace {

/// A ticket cache in memory, which no other initiator sees.
class PrivateCache {
  public:
    static base::Result<std::unique_ptr<PrivateCache>> create() {
        ASSIGN_OR_RETURN(Library library, open_library());
        krb5_ccache cache = nullptr;
        if (const auto error = krb5_cc_new_unique(library.get(), "MEMORY", nullptr, &cache))
            return library_failure(library.get(), error, "create a ticket cache");
        return std::make_unique<PrivateCache>(std::move(library), cache);
    }
    PrivateCache(Library library, krb5_ccache cache)
        : library_(std::move(library)), cache_(cache) {}
    PrivateCache(const PrivateCache&) = delete;
    PrivateCache& operator=(const PrivateCache&) = delete;
    ~PrivateCache() { krb5_cc_destroy(library_.get(), cache_); }

    std::string name() const {
        return std::string("MEMORY:") + krb5_cc_get_name(library_.get(), cache_);
    }
    int64_t age_ms() const { return monotonic_clock() - created_at_; }

  private:
    const Library library_;
    krb5_ccache cache_;
    const base::InstantMs created_at_ = monotonic_clock();
};

/// Adds the remedy for the library's error, which depends on whether it has reached a KDC.
base::Status explained(const std::string& failed, const base::Status& cause,
                       const std::string& remedy) {
    const std::string text = failed + ": " + base::message(cause) + "\n";
    if (absl::IsUnavailable(cause))
        return base::unavailable(text + "Check the KDC, and its address in krb5.conf.");
    return absl::UnauthenticatedError(text + remedy);
}

}  // namespace

class Initiator : public std::enable_shared_from_this<Initiator> {
  public:
    Initiator(identity::KerberosLogin login, std::unique_ptr<MemoryFile> keytab)
        : login_(std::move(login)), keytab_(std::move(keytab)) {}

    const std::string& service() const { return login_.service; }

    /// Runs the jobs in order. Fails if it can't start a thread.
    base::Status run(base::Function<void()> job) {
        const std::scoped_lock lock(mutex_);
        try {
            if (!has_thread_) std::thread([self = shared_from_this()] { self->work(); }).detach();
        } catch (const std::system_error& error) {
            return base::unavailable(std::string("can't use Kerberos: ") + error.what());
        }
        has_thread_ = true;
        jobs_.push_back(std::move(job));
        return base::ok();
    }

    /// For a job. It may get a new ticket-granting ticket.
    base::Result<Credentials> credentials() {
        const std::string failed = "can't log in to Kerberos" +
                                   (login_.principal.empty() ? "" : " as " + login_.principal);
        auto acquired = unexpired_credentials();
        // The library keeps an expired ticket, and does not say why it could not renew it.
        if (absl::IsOutOfRange(acquired.status()) && cache_) {
            cache_.reset();
            acquired = unexpired_credentials();
        }
        if (acquired.ok()) return acquired;
        return explained(failed, missing_key().value_or(acquired.status()),
                         login_.keytab.empty()
                             ? "Run kinit, or name a keytab."
                             : "The keytab must have the principal's current key, and krb5.conf "
                               "its realm.");
    }

    /// For a job. A client that is always rejected must not flood the KDC, so new tickets stay.
    void forget_tickets() {
        constexpr int64_t min_age_ms = 2000;
        if (cache_ && cache_->age_ms() >= min_age_ms) cache_.reset();
    }

  private:
    base::Result<Credentials> unexpired_credentials() {
        ASSIGN_OR_RETURN(const auto store, credential_store());
        ASSIGN_OR_RETURN(Credentials acquired, acquire(login_.principal, GSS_C_INITIATE, store));
        if (has_expired(acquired)) return absl::OutOfRangeError("the ticket has expired");
        return acquired;
    }

    /// In this case the library only says that it has found no ticket cache.
    std::optional<base::Status> missing_key() const {
        if (login_.keytab.empty() || login_.principal.empty()) return std::nullopt;
        const auto present = principals_in_keytab(login_.keytab);
        if (!present.ok()) return present.status();
        if (has_principal(*present, login_.principal)) return std::nullopt;
        return base::not_found(present->empty() ? "the keytab is empty"
                                                : "the keytab has no key for it, but one for " +
                                                      *present->begin());
    }

    base::Result<std::map<std::string, std::string>> credential_store() {
        std::map<std::string, std::string> store;
        if (login_.keytab.empty()) {
            if (!login_.ticket_cache.empty()) store["ccache"] = login_.ticket_cache;
            return store;
        }
        if (!cache_) {
            ASSIGN_OR_RETURN(cache_, PrivateCache::create());
        }
        store["ccache"] = cache_->name();
        store["client_keytab"] = "FILE:" + login_.keytab;
        return store;
    }

    void work() {
        while (auto job = take_job()) job();
    }

    /// Returns null if the thread is to end.
    base::Function<void()> take_job() {
        const std::scoped_lock lock(mutex_);
        has_thread_ = !jobs_.empty();
        if (!has_thread_) return nullptr;
        auto job = std::move(jobs_.front());
        jobs_.pop_front();
        return job;
    }

    const identity::KerberosLogin login_;
    const std::unique_ptr<MemoryFile> keytab_;  // null unless login_.keytab is its path
    std::unique_ptr<PrivateCache> cache_;       // used only by jobs

    std::mutex mutex_;  // guards the rest
    std::deque<base::Function<void()>> jobs_;
    bool has_thread_ = false;
};

base::Result<std::shared_ptr<Initiator>> make_initiator(identity::KerberosLogin login,
                                                        const std::string& keytab_contents) {
    std::unique_ptr<MemoryFile> keytab;
    if (!keytab_contents.empty()) {
        ASSIGN_OR_RETURN(keytab, MemoryFile::create(keytab_contents));
        login.keytab = keytab->path();
    }
    return std::make_shared<Initiator>(std::move(login), std::move(keytab));
}

/// Only the initiator's jobs change it.
struct ClientExchange::State {
    std::string host;
    std::string broker;  // its principal, without the realm
    Credentials credentials;
    Name target;
    Context context;
    bool is_established = false;

    base::Result<ClientMessage> respond(Initiator& initiator, const std::string& challenge) {
        if (is_established) {
            const base::Status offer = unwrap_no_security_layer(context, challenge);
            const auto choice = offer.ok() ? wrap_no_security_layer(context) : offer;
            if (!choice.ok()) return unproven(choice.status());
            return ClientMessage{.token = *choice, .is_last = true};
        }
        const bool is_first = context.get() == GSS_C_NO_CONTEXT;
        if (is_first) {
            ASSIGN_OR_RETURN(credentials, initiator.credentials());
            ASSIGN_OR_RETURN(
                target, import_name(initiator.service() + "@" + host, GSS_C_NT_HOSTBASED_SERVICE));
        }
        auto message = establish(challenge);
        if (message.ok()) return message;
        if (!is_first) return unproven(message.status());
        return explained("can't get a Kerberos ticket for " + broker, message.status(),
                         std::string("The broker's principal must be ") +
                             identity::kKerberosServiceOption +
                             " and the host name by which the broker is reached.");
    }

    base::Result<ClientMessage> establish(const std::string& challenge) {
        OM_uint32 minor = 0;
        gss_buffer_desc bytes = input(challenge);
        Buffer token;
        const OM_uint32 major = gss_init_sec_context(
            &minor, credentials.get(), context.out(), target.get(), gss_mech_krb5,
            GSS_C_MUTUAL_FLAG | GSS_C_SEQUENCE_FLAG | GSS_C_INTEG_FLAG, GSS_C_INDEFINITE,
            GSS_C_NO_CHANNEL_BINDINGS, &bytes, nullptr, token.out(), nullptr, nullptr);
        if (GSS_ERROR(major) != 0) return failure(major, minor);
        is_established = major == GSS_S_COMPLETE;
        return ClientMessage{.token = text_of(token)};
    }

    base::Status unproven(const base::Status& cause) const {
        return absl::UnauthenticatedError("the broker has not proved to be " + broker + ": " +
                                          base::message(cause));
    }
};

ClientExchange::ClientExchange(std::shared_ptr<Initiator> initiator, const std::string& host)
    : initiator_(std::move(initiator)), state_(std::make_shared<State>()) {
    state_->host = host;
    state_->broker = initiator_->service() + "/" + host;
}

std::future<base::Result<ClientMessage>> ClientExchange::respond(std::string challenge) {
    const auto response = std::make_shared<std::promise<base::Result<ClientMessage>>>();
    auto future = response->get_future();
    const base::Status queued =
        initiator_->run([&initiator = *initiator_, weak = std::weak_ptr(state_), response,
                         challenge = std::move(challenge)] {
            const auto state = weak.lock();
            response->set_value(state ? state->respond(initiator, challenge)
                                      : absl::CancelledError("the log-in has ended"));
        });
    if (!queued.ok()) response->set_value(queued);
    return future;
}

base::Status ClientExchange::timeout_error() const {
    return explained("can't get a Kerberos ticket for " + state_->broker,
                     base::unavailable("the KDC does not respond"), "");
}

void ClientExchange::on_rejected() {
    // Without a thread the tickets stay, until the next rejection.
    initiator_->run([&initiator = *initiator_] { initiator.forget_tickets(); }).IgnoreError();
}

}  // namespace io::kerberos
