#include "moldau/cluster.h"

#include <grpcpp/security/credentials.h>

#include <chrono>
#include <utility>

#include "client/cluster/clock.h"
#include "client/cluster/errors.h"
#include "client/cluster/fork.h"
#include "client/cluster/request.h"
#include "client/wire/messages.h"
#include "client/wire/methods.h"
#include "common/base/text_file.h"
#include "common/security/identity/keys.h"

namespace moldau {

namespace {

using kafka::ErrorCode;

constexpr std::chrono::seconds kAdminTimeout{30};

template <class Value>
Value value_of(base::Result<Value> value) {
    if (!value.ok())
        throw client::error("moldau::Tls",
                            {ErrorCode::invalid_config, base::message(value.status())});
    return *std::move(value);
}

identity::KeyText read_key_file(const std::string& path) {
    return {.name = path, .bytes = value_of(base::read_user_file(path))};
}

/// Validates the files first: gRPC accepts anything, then fails each connection without a reason.
std::shared_ptr<grpc::ChannelCredentials> credentials_of(const Tls& tls) {
    if (tls.ca.empty() || tls.certificate.empty() || tls.key.empty())
        throw client::error("moldau::Tls",
                            {ErrorCode::invalid_config,
                             "ca, certificate and key each need a file: brokers refuse clients "
                             "without a certificate"});
    client::note_use_of_grpc();
    const auto now = client::wall_ms();
    const identity::KeyText identity_files[] = {read_key_file(tls.certificate),
                                                read_key_file(tls.key)};
    identity::KeyPasswords passwords;
    if (!tls.password.empty()) passwords.key = tls.password;
    const auto client = value_of(identity::read_identity(identity_files, passwords, now));
    const auto trusted = value_of(identity::read_trusted(read_key_file(tls.ca), std::nullopt, now));
    return grpc::SslCredentials({.pem_root_certs = identity::to_pem(trusted),
                                 .pem_private_key = identity::to_pem(*client.key),
                                 .pem_cert_chain = identity::to_pem(client.chain)});
}

/// Leaks the connections in a forked child, which has no gRPC threads to close them.
void close(client::Links* links) {
    if (!client::forked()) delete links;
}

std::shared_ptr<client::Links> links_to(const std::string& brokers, const Tls* tls) {
    client::Addresses addresses(brokers);
    if (const auto problem = addresses.validation_error())
        throw client::error("the cluster's address", {ErrorCode::invalid_config, *problem});
    auto credentials = tls == nullptr ? nullptr : credentials_of(*tls);
    return {new client::Links(std::move(addresses), std::move(credentials)), close};
}

/// Returns false if the request fails with `already_done`, which means that no change was needed.
bool change(const std::shared_ptr<client::Links>& links, client::Request request,
            ErrorCode already_done) {
    try {
        client::call_and_wait(links, std::move(request), client::read_status_reply,
                              client::monotonic_after(kAdminTimeout));
        return true;
    } catch (const Error& e) {
        if (e.code() != static_cast<int>(already_done)) throw;
        return false;
    }
}

}  // namespace

Cluster::Cluster(const std::string& brokers) : links_(links_to(brokers, nullptr)) {}

Cluster::Cluster(const std::string& brokers, const Tls& tls) : links_(links_to(brokers, &tls)) {}

bool Cluster::create_topic(std::string_view name, const TopicOptions& options) const {
    return change(links_,
                  {.operation = "new topic " + std::string(name),
                   .method = client::method::create_topic,
                   .body = client::create_request(name, options.partitions, options.replicas,
                                                  options.configs)},
                  ErrorCode::topic_already_exists);
}

bool Cluster::delete_topic(std::string_view name) const {
    return change(links_,
                  {.operation = "deletion of topic " + std::string(name),
                   .method = client::method::delete_topic,
                   .body = client::delete_request(name),
                   .new_topic_timeout = {}},
                  ErrorCode::unknown_topic_or_partition);
}

}  // namespace moldau
