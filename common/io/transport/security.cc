#include "common/io/transport/security.h"

#include <grpc/grpc_security_constants.h>
#include <grpcpp/security/auth_context.h>
#include <grpcpp/security/credentials.h>
#include <grpcpp/server_context.h>

#include <array>
#include <vector>

#include "common/io/host.h"
#include "common/io/shard.h"
#include "common/io/tls/context.h"
#include "common/io/transport/channel_credentials.h"
#include "common/io/transport/rules.h"
#include "common/security/identity/keys.h"

namespace transport {

namespace {

/// Bounds the cache as clients come and go; evicted certificates are parsed again.
constexpr size_t kMaxHolders = 1024;

base::Result<std::vector<identity::Certificate>> certificates_in(const std::string& pem) {
    return identity::read_trusted({"the certificate", pem}, std::nullopt, 0);
}

base::Result<std::shared_ptr<const io::tls::Context>> make_tls_context(const Keys& keys) {
    io::tls::Config config{
        .client_auth = io::tls::ClientAuth::required, .check_names = false, .serves_http2 = true};
    identity::Identity own;
    if (!keys.key.empty()) {
        const std::array texts{identity::KeyText{"the key", keys.key},
                               identity::KeyText{"the certificate", keys.certificates}};
        ASSIGN_OR_RETURN(own, identity::read_identity(texts, {}, io::wall_clock()));
        config.identity = &own;
    }
    if (!keys.trusted.empty()) {
        ASSIGN_OR_RETURN(config.trusted, certificates_in(keys.trusted));
    }
    return io::tls::Context::make(config);
}

std::string_view property_of(const grpc::AuthContext& context, const char* name) {
    const auto values = context.FindPropertyValues(name);
    if (values.empty()) return {};
    return {values.front().data(), values.front().size()};
}

}  // namespace

base::Result<std::shared_ptr<Security>> Security::make(Settings settings, Keys keys) {
    std::shared_ptr<Security> created(new Security(std::move(settings)));
    RETURN_IF_ERROR(created->renew(std::move(keys)));
    created->renewals_ = 0;
    return created;
}

base::Result<std::shared_ptr<Security>> Security::with_keys(Keys keys) const {
    std::shared_ptr<Security> created(new Security(settings_));
    RETURN_IF_ERROR(created->renew(std::move(keys), state()->revoked));
    return created;
}

std::shared_ptr<const Security::State> Security::state() const {
    const std::scoped_lock lock(mutex_);
    return state_;
}

base::Status Security::renew(Keys keys, std::shared_ptr<const identity::RevocationList> revoked) {
    if (const auto now = state(); now->keys == keys && now->revoked == revoked) return base::ok();
    std::shared_ptr<const X509> own;
    if (!keys.key.empty()) {
        ASSIGN_OR_RETURN(auto chain, certificates_in(keys.certificates));
        own = std::move(chain.front());
    }
    std::shared_ptr<const identity::Trust> trust;
    if (!keys.trusted.empty()) {
        ASSIGN_OR_RETURN(const auto authorities, certificates_in(keys.trusted));
        trust = std::make_shared<const identity::Trust>(authorities, revoked);
    }
    const std::scoped_lock lock(mutex_);
    certificates_->set_trust(std::move(trust));
    if (state_->keys != keys) {
        ++renewals_;
        tls_context_ = nullptr;
    }
    state_ = std::make_shared<const State>(
        State{std::move(keys), std::move(own), std::move(revoked), state_->members});
    holders_.clear();
    return base::ok();
}

uint64_t Security::renewals() const {
    const std::scoped_lock lock(mutex_);
    return renewals_;
}

Keys Security::keys() const { return state()->keys; }

void Security::set_members(const std::map<base::BrokerId, std::string>& addresses) {
    const std::scoped_lock lock(mutex_);
    auto next = std::make_shared<State>(*state_);
    next->members.clear();
    for (const auto& [id, address] : addresses) next->members.insert(address);
    state_ = std::move(next);
    holders_.clear();
}

std::set<std::string> Security::other_nodes() const {
    std::set<std::string> out = state()->members;
    out.insert(settings_.voters.begin(), settings_.voters.end());
    out.erase(settings_.own_address);
    return out;
}

identity::NodeCriteria Security::criteria(const State& state) const {
    identity::NodeCriteria out{.identities = settings_.node_identities,
                               .super_users = settings_.super_users,
                               .hosts = {},
                               .check_names = settings_.check_names};
    if (!settings_.own_address.empty()) out.hosts.insert(io::host_of(settings_.own_address));
    for (const std::string& address : settings_.voters) out.hosts.insert(io::host_of(address));
    for (const std::string& address : state.members) out.hosts.insert(io::host_of(address));
    return out;
}

base::Result<std::shared_ptr<const Security::Holder>> Security::holder_of(
    PeerChain peer_chain) const {
    const base::TimestampMs now = io::wall_clock();
    std::unique_lock lock(mutex_);
    const auto known = holders_.find(peer_chain.own);
    if (known != holders_.end() && now < known->second->verdict->expires_ms) return known->second;
    const auto state = state_;
    lock.unlock();

    auto holder = std::make_shared<Holder>();
    ASSIGN_OR_RETURN(
        holder->verdict,
        certificates_->verify(std::string(peer_chain.own).append(peer_chain.others), now));
    const X509& certificate = *holder->verdict->chain.front();
    ASSIGN_OR_RETURN(holder->principal, settings_.principal_of(certificate));
    holder->is_node = holder->verdict->status;
    if (!holder->verdict->status.ok()) return holder;
    const auto of_nodes = criteria(*state);
    holder->is_node = identity::check_node(certificate, holder->principal, *state->own, of_nodes);
    holder->super_user = identity::is_super_user(holder->principal, of_nodes);

    lock.lock();
    if (holders_.size() >= kMaxHolders) holders_.clear();
    if (state == state_) holders_.insert_or_assign(std::string(peer_chain.own), holder);
    return holder;
}

base::Status Security::admit(PeerChain peer_chain, std::string_view method) const {
    ASSIGN_OR_RETURN(const auto holder, holder_of(peer_chain));
    RETURN_IF_ERROR(holder->verdict->status);
    if (open_to_clients(method) || (holder->super_user && open_to_super_users(method)))
        return base::ok();
    return holder->is_node;
}

base::Result<Peer> Security::identify(PeerChain peer_chain, const std::string& address) const {
    ASSIGN_OR_RETURN(const auto holder, holder_of(peer_chain));
    certificates_->add_incoming(address, holder->verdict);
    return Peer{.principal = holder->principal, .known = true, .node = holder->is_node.ok()};
}

std::shared_ptr<grpc::ChannelCredentials> Security::for_channel(const std::string& address) const {
    if (!settings_.dials_tls) return grpc::InsecureChannelCredentials();
    return tls_channel_credentials(state()->keys, settings_.check_names, address, certificates_);
}

base::Result<std::shared_ptr<const io::tls::Context>> Security::tls_context() const {
    const std::scoped_lock lock(mutex_);
    if (tls_context_ == nullptr) {
        ASSIGN_OR_RETURN(tls_context_, make_tls_context(state_->keys));
    }
    return tls_context_;
}

Peer peer_of(const grpc::ServerContextBase& context, const Security* security) {
    std::string address = context.peer();
    Peer out;
    if (security != nullptr) {
        const auto auth = context.auth_context();
        const Security::PeerChain peer_chain{
            property_of(*auth, GRPC_X509_PEM_CERT_PROPERTY_NAME),
            property_of(*auth, GRPC_X509_PEM_CERT_CHAIN_PROPERTY_NAME)};
        // A caller with a certificate has passed admit(), so it has a principal.
        if (!peer_chain.own.empty()) out = security->identify(peer_chain, address).value_or(Peer());
    }
    out.address = std::move(address);
    return out;
}

}  // namespace transport
