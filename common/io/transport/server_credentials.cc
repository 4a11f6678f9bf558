#include "common/io/transport/server_credentials.h"

#include <grpc/grpc.h>
#include <grpc/grpc_security.h>
#include <grpcpp/security/server_credentials.h>
#include <grpcpp/version_info.h>

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "common/io/transport/security.h"

namespace transport {

namespace {

/// State for gRPC's callbacks, which run on its threads until the last connection is closed.
struct CallbackState {
    std::shared_ptr<const Security> security;
    /// The value last passed to gRPC, which fetches for one connection at a time.
    std::optional<uint64_t> renewals;
};

grpc_ssl_certificate_config_reload_status fetch_server_keys(
    void* state, grpc_ssl_server_certificate_config** to) {
    auto& [security, known] = *static_cast<CallbackState*>(state);
    const uint64_t now = security->renewals();
    if (known == now) return GRPC_SSL_CERTIFICATE_CONFIG_RELOAD_UNCHANGED;
    const Keys keys = security->keys();
    const grpc_ssl_pem_key_cert_pair pair{keys.key.c_str(), keys.certificates.c_str()};
    *to = grpc_ssl_server_certificate_config_create(keys.trusted.c_str(), &pair, 1);
    known = now;
    return GRPC_SSL_CERTIFICATE_CONFIG_RELOAD_NEW;
}

std::string_view slice_view(const grpc_slice& slice) {
    return {reinterpret_cast<const char*>(GRPC_SLICE_START_PTR(slice)), GRPC_SLICE_LENGTH(slice)};
}

std::string_view method_in(const grpc_metadata* metadata, size_t count) {
    for (size_t i = 0; i < count; ++i)
        if (slice_view(metadata[i].key) == ":path") return slice_view(metadata[i].value);
    return {};
}

std::string_view property_in(const grpc_auth_context* context, const char* name) {
    auto found = grpc_auth_context_find_properties_by_name(context, name);
    const auto* property = grpc_auth_property_iterator_next(&found);
    if (property == nullptr) return {};
    return {property->value, property->value_length};
}

void admit_call(void* state, grpc_auth_context* context, const grpc_metadata* metadata,
                size_t count, grpc_process_auth_metadata_done_cb done, void* call) {
    const auto status = static_cast<CallbackState*>(state)->security->admit(
        {property_in(context, GRPC_X509_PEM_CERT_PROPERTY_NAME),
         property_in(context, GRPC_X509_PEM_CERT_CHAIN_PROPERTY_NAME)},
        method_in(metadata, count));
    done(call, nullptr, 0, nullptr, 0, static_cast<grpc_status_code>(status.raw_code()),
         status.ok() ? nullptr : base::message(status).c_str());
}

/// gRPC's C++ class accepts keys only once, or from files that it does not validate.
grpc_server_credentials* renewable_credentials(std::shared_ptr<const Security> security) {
    auto* state = new CallbackState{std::move(security), std::nullopt};
    auto* credentials = grpc_ssl_server_credentials_create_with_options(
        grpc_ssl_server_credentials_create_options_using_config_fetcher(
            GRPC_SSL_REQUEST_AND_REQUIRE_CLIENT_CERTIFICATE_AND_VERIFY, fetch_server_keys, state));
    grpc_server_credentials_set_auth_metadata_processor(
        credentials,
        {admit_call, [](void* last) { delete static_cast<CallbackState*>(last); }, state});
    return credentials;
}

/// Owns credentials of gRPC's C API.
class Credentials final : public grpc::ServerCredentials {
  public:
#if GRPC_CPP_VERSION_MINOR >= 63
    explicit Credentials(grpc_server_credentials* credentials) : ServerCredentials(credentials) {}
#else
    explicit Credentials(grpc_server_credentials* credentials) : credentials_(credentials) {}
    ~Credentials() override { grpc_server_credentials_release(credentials_); }
    void SetAuthMetadataProcessor(const std::shared_ptr<grpc::AuthMetadataProcessor>&) override {}

  private:
    int AddPortToServer(const std::string& address, grpc_server* server) override {
        return grpc_server_add_http2_port(server, address.c_str(), credentials_);
    }

    grpc_server_credentials* credentials_;
#endif
};

}  // namespace

base::Result<std::shared_ptr<grpc::ServerCredentials>> server_credentials(
    std::shared_ptr<const Security> security) {
    if (security == nullptr) return grpc::InsecureServerCredentials();
    const Keys keys = security->keys();
    if (keys.key.empty())
        return base::precondition("there is no key to show: set ssl.keystore.location");
    if (keys.trusted.empty())
        return base::precondition(
            "nobody is trusted to sign the certificates of nodes: set ssl.truststore.location");
    return std::make_shared<Credentials>(renewable_credentials(std::move(security)));
}

}  // namespace transport
