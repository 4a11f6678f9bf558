#include "common/io/transport/peer_certificates.h"

#include <algorithm>
#include <limits>
#include <set>

#include "common/io/shard.h"
#include "common/io/transport/sockets.h"
#include "common/security/identity/certificate.h"
#include "common/security/identity/subject.h"
#include "spdlog/spdlog.h"

namespace transport {

namespace {

constexpr size_t kMaxIntermediates = 64;
/// gRPC does not report that a connection has ended. Sockets are counted when this many more
/// connections are on record than were open at the last count.
constexpr size_t kMaxUncounted = 1024;

}  // namespace

void PeerCertificates::set_trust(std::shared_ptr<const identity::Trust> trust) {
    const std::scoped_lock lock(mutex_);
    trust_ = std::move(trust);
}

void PeerCertificates::set_listening_port(uint16_t port) {
    const std::scoped_lock lock(mutex_);
    listening_port_ = port;
}

base::Result<PeerCertificates::VerdictPtr> PeerCertificates::verify(const std::string& pem,
                                                                    base::TimestampMs now) {
    ASSIGN_OR_RETURN(auto chain, identity::read_trusted({"the certificate", pem}, std::nullopt, 0));
    return verify(std::move(chain), now);
}

PeerCertificates::VerdictPtr PeerCertificates::verify(std::vector<identity::Certificate> chain,
                                                      base::TimestampMs now) {
    auto out = std::make_shared<Verdict>();
    out->expires_ms = std::numeric_limits<base::TimestampMs>::max();
    std::unique_lock lock(mutex_);
    out->trust = trust_;
    for (const auto& [name, one] : intermediates_) chain.push_back(identity::share(*one));
    lock.unlock();
    if (out->trust == nullptr) {
        out->chain = std::move(chain);
        return out;
    }
    auto path = out->trust->verify(chain, now);
    out->status = path.status();
    out->chain = path.ok() ? *std::move(path) : std::move(chain);
    if (!out->status.ok()) return out;
    for (const auto& one : out->chain)
        out->expires_ms = std::min(out->expires_ms, identity::valid_for(*one).until);
    lock.lock();
    if (intermediates_.size() > kMaxIntermediates) intermediates_.clear();
    for (size_t i = 1; i + 1 < out->chain.size(); ++i) {
        const X509& one = *out->chain[i];
        intermediates_[identity::subject_of(one) + identity::serial_of(one)] = identity::share(one);
    }
    return out;
}

void PeerCertificates::add_incoming(const std::string& peer, const VerdictPtr& verdict) {
    const std::scoped_lock lock(mutex_);
    incoming_[peer] = verdict;
}

base::Status PeerCertificates::admit_server(const std::string& pem, const std::string& address) {
    ASSIGN_OR_RETURN(const auto verdict, verify(pem, io::wall_clock()));
    RETURN_IF_ERROR(verdict->status);
    Target target{address, identity::serial_of(*verdict->chain.front())};
    const std::scoped_lock lock(mutex_);
    outgoing_[std::move(target)] = verdict;
    return base::ok();
}

template <class Key>
std::map<Key, base::Status> PeerCertificates::take_invalid(std::map<Key, VerdictPtr>& connections,
                                                           base::TimestampMs now) {
    std::map<VerdictPtr, VerdictPtr> outdated;  // old verdict to new verdict
    std::unique_lock lock(mutex_);
    for (const auto& [key, verdict] : connections)
        if (!verdict->status.ok() || verdict->trust != trust_ || now >= verdict->expires_ms)
            outdated.emplace(verdict, nullptr);
    lock.unlock();
    for (auto& [old, fresh] : outdated) {
        std::vector<identity::Certificate> chain;
        for (const auto& one : old->chain) chain.push_back(identity::share(*one));
        fresh = verify(std::move(chain), now);
    }
    std::map<Key, base::Status> invalid;
    lock.lock();
    for (auto& [key, verdict] : connections) {
        const auto found = outdated.find(verdict);
        if (found == outdated.end()) continue;
        verdict = found->second;
        if (!verdict->status.ok()) invalid.emplace(key, verdict->status);
    }
    for (const auto& [key, error] : invalid) connections.erase(key);
    return invalid;
}

void PeerCertificates::close_invalid(base::TimestampMs now) {
    forget_closed();
    const auto incoming = take_invalid(incoming_, now);
    const auto outgoing = take_invalid(outgoing_, now);
    if (incoming.empty() && outgoing.empty()) return;
    std::map<std::string, base::Status> servers;  // by gRPC's name
    for (const auto& [target, error] : outgoing)
        for (const std::string& name : resolve_peer(target.first)) servers.emplace(name, error);
    std::unique_lock lock(mutex_);
    const uint16_t port = listening_port_;
    lock.unlock();
    for (const OpenSocket& socket : open_sockets()) {
        const auto& invalid = socket.local_port == port ? incoming : servers;
        const auto found = invalid.find(socket.peer);
        if (found != invalid.end() && shut_down(socket))
            spdlog::warn("gRPC connection with {} closed: {}", socket.peer,
                         base::message(found->second));
    }
}

void PeerCertificates::forget_closed() {
    std::set<std::string> closed;
    std::unique_lock lock(mutex_);
    if (incoming_.size() < open_at_last_count_ + kMaxUncounted) return;
    for (const auto& [peer, verdict] : incoming_) closed.insert(peer);
    lock.unlock();
    for (const OpenSocket& socket : open_sockets()) closed.erase(socket.peer);
    lock.lock();
    for (const std::string& peer : closed) incoming_.erase(peer);
    open_at_last_count_ = incoming_.size();
}

}  // namespace transport
