#include "common/io/transport/channel_credentials.h"

#include <grpcpp/security/credentials.h>
#include <grpcpp/security/tls_certificate_provider.h>
#include <grpcpp/security/tls_certificate_verifier.h>
#include <grpcpp/security/tls_credentials_options.h>

#include <utility>
#include <vector>

namespace transport {

namespace {

namespace tls = grpc::experimental;

/// Runs after gRPC has verified the server's chain.
class ServerVerifier final : public tls::ExternalCertificateVerifier {
  public:
    ServerVerifier(bool check_names, std::string address,
                   std::shared_ptr<PeerCertificates> certificates)
        : check_names_(check_names),
          address_(std::move(address)),
          certificates_(std::move(certificates)) {}

    bool Verify(tls::TlsCustomVerificationCheckRequest* request,
                std::function<void(grpc::Status)> callback, grpc::Status* status) override {
        // gRPC's host name verifier completes synchronously, like this one.
        if (check_names_)
            tls::HostNameCertificateVerifier().Verify(request, std::move(callback), status);
        if (!status->ok()) return true;
        const auto own = request->peer_cert(), chain = request->peer_cert_full_chain();
        const auto verified = certificates_->admit_server(
            std::string(own.begin(), own.end()) + std::string(chain.begin(), chain.end()),
            address_);
        if (!verified.ok()) *status = {grpc::StatusCode::UNAUTHENTICATED, base::message(verified)};
        return true;
    }
    void Cancel(tls::TlsCustomVerificationCheckRequest*) override {}

  private:
    const bool check_names_;
    const std::string address_;
    const std::shared_ptr<PeerCertificates> certificates_;
};

}  // namespace

std::shared_ptr<grpc::ChannelCredentials> tls_channel_credentials(
    const Keys& keys, bool check_names, const std::string& address,
    std::shared_ptr<PeerCertificates> certificates) {
    tls::TlsChannelCredentialsOptions options;
    std::vector<tls::IdentityKeyCertPair> own;
    if (!keys.key.empty()) own.push_back({keys.key, keys.certificates});
    if (!own.empty() || !keys.trusted.empty())
        options.set_certificate_provider(
            std::make_shared<tls::StaticDataCertificateProvider>(keys.trusted, own));
    if (!own.empty()) options.watch_identity_key_cert_pairs();
    if (!keys.trusted.empty()) options.watch_root_certs();
    options.set_certificate_verifier(tls::ExternalCertificateVerifier::Create<ServerVerifier>(
        check_names, address, std::move(certificates)));
    if (!check_names) options.set_check_call_host(false);
    return tls::TlsCredentials(options);
}

}  // namespace transport
