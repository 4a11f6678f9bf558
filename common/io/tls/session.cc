#include "common/io/tls/session.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <cstring>
#include <utility>

#include "common/base/check.h"
#include "common/security/identity/certificate.h"

namespace io::tls {

namespace {

constexpr size_t kMaxInputBytes = 64 << 10;

/// Describes an OpenSSL error in terms that an operator can act on.
std::string reason_of(unsigned long error) {
    switch (ERR_GET_REASON(error)) {
        case SSL_R_HTTP_REQUEST:
        case SSL_R_WRONG_VERSION_NUMBER:
        case SSL_R_PACKET_LENGTH_TOO_LONG:
            return "the peer does not speak TLS; a Kafka client needs security.protocol=SSL or "
                   "SASL_SSL here";
        case SSL_R_NO_SHARED_CIPHER:
            return "the peer knows none of the cipher suites";
        case SSL_R_UNSUPPORTED_PROTOCOL:
            return "the peer has no version of TLS that is enabled";
        case SSL_R_PEER_DID_NOT_RETURN_A_CERTIFICATE:
            return "the peer has shown no certificate";
        default:
            break;
    }
    const char* text = ERR_reason_error_string(error);
    return text != nullptr ? text : "unknown error of OpenSSL";
}

}  // namespace

void Session::Free::operator()(SSL* ssl) const { SSL_free(ssl); }

BIO_METHOD* Session::method() {
    static BIO_METHOD* const instance = [] {
        BIO_METHOD* method = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "memory");
        CHECK(method != nullptr);
        BIO_meth_set_read_ex(method, bio_read);
        BIO_meth_set_write_ex(method, bio_write);
        BIO_meth_set_ctrl(method, control);
        return method;
    }();
    return instance;
}

int Session::bio_read(BIO* bio, char* to, size_t capacity, size_t* bytes_read) {
    Wire& wire = *static_cast<Wire*>(BIO_get_data(bio));
    BIO_clear_retry_flags(bio);
    *bytes_read = std::min(capacity, wire.input.size());
    if (*bytes_read == 0) {
        if (wire.ended) return 0;
        BIO_set_retry_read(bio);
        return -1;
    }
    std::memcpy(to, wire.input.data(), *bytes_read);
    wire.input = wire.input.subspan(*bytes_read);
    return 1;
}

int Session::bio_write(BIO* bio, const char* from, size_t size, size_t* bytes_written) {
    base::Bytes& output = static_cast<Wire*>(BIO_get_data(bio))->output;
    const auto* bytes = reinterpret_cast<const std::byte*>(from);
    BIO_clear_retry_flags(bio);
    output.insert(output.end(), bytes, bytes + size);
    *bytes_written = size;
    return 1;
}

long Session::control(BIO* bio, int command, long, void*) {
    const Wire& wire = *static_cast<Wire*>(BIO_get_data(bio));
    if (command == BIO_CTRL_EOF) return wire.ended && wire.input.empty() ? 1 : 0;
    return command == BIO_CTRL_FLUSH ? 1 : 0;
}

Session::Session(const Context& context) : ssl_(SSL_new(context.get())) {
    BIO* bio = BIO_new(method());
    CHECK(ssl_ != nullptr && bio != nullptr);
    BIO_set_data(bio, &wire_);
    BIO_set_init(bio, 1);
    SSL_set_bio(ssl_.get(), bio, bio);
}
Session::~Session() = default;

std::unique_ptr<Session> Session::for_server(const Context& context) {
    std::unique_ptr<Session> session(new Session(context));
    SSL* ssl = session->ssl_.get();
    SSL_set_accept_state(ssl);
    session->revocations_ = context.revocations();
    if (session->revocations_ != nullptr) {
        SSL_set_app_data(ssl, session.get());
        SSL_set_verify(ssl, SSL_get_verify_mode(ssl), reject_revoked);
    }
    return session;
}

/// OpenSSL calls this for each certificate in the peer's chain.
int Session::reject_revoked(int verified, X509_STORE_CTX* check) {
    if (verified != 1) return verified;
    const auto* ssl =
        static_cast<SSL*>(X509_STORE_CTX_get_ex_data(check, SSL_get_ex_data_X509_STORE_CTX_idx()));
    auto& session = *static_cast<Session*>(SSL_get_app_data(ssl));
    const identity::Certificate current = identity::share(*X509_STORE_CTX_get_current_cert(check));
    session.revoked_ = session.revocations_->load()->check({&current, 1});
    if (session.revoked_.ok()) return 1;
    X509_STORE_CTX_set_error(check, X509_V_ERR_CERT_REVOKED);
    return 0;
}

bool Session::revocable() const {
    return revocations_ != nullptr && SSL_get0_peer_certificate(ssl_.get()) != nullptr;
}

std::vector<identity::Certificate> Session::verified_chain() const {
    const auto* verified = SSL_get0_verified_chain(ssl_.get());
    std::vector<identity::Certificate> path;
    for (int i = 0; i < sk_X509_num(verified); ++i)
        path.push_back(identity::share(*sk_X509_value(verified, i)));
    return path;
}

base::Status Session::check_revocation() {
    const auto list = revocations_->load();
    if (list == checked_.lock()) return base::ok();
    RETURN_IF_ERROR(list->check(verified_chain()));
    checked_ = list;
    return base::ok();
}

std::unique_ptr<Session> Session::for_client(const Context& context, const std::string& host,
                                             std::span<const std::string> protocols) {
    std::unique_ptr<Session> session(new Session(context));
    SSL* ssl = session->ssl_.get();
    SSL_set_connect_state(ssl);
    SSL_set_verify(ssl, SSL_VERIFY_PEER, nullptr);
    std::string offer;
    for (const std::string& name : protocols)
        offer.append(1, static_cast<char>(name.size())).append(name);
    CHECK(SSL_set_alpn_protos(ssl, reinterpret_cast<const unsigned char*>(offer.data()),
                              offer.size()) == 0);
    X509_VERIFY_PARAM* parameters = SSL_get0_param(ssl);
    ASN1_OCTET_STRING* address = a2i_IPADDRESS(host.c_str());
    if (address == nullptr) SSL_set_tlsext_host_name(ssl, host.c_str());
    ERR_clear_error();
    int accepted = 1;
    if (context.checks_names())
        accepted = address != nullptr
                       ? X509_VERIFY_PARAM_set1_ip_asc(parameters, host.c_str())
                       : X509_VERIFY_PARAM_set1_host(parameters, host.data(), host.size());
    ASN1_OCTET_STRING_free(address);
    CHECK(accepted == 1) << host;
    return session;
}

base::Status Session::failure() const {
    const unsigned long error = ERR_peek_error();
    const long verified = SSL_get_verify_result(ssl_.get());
    ERR_clear_error();
    if (!revoked_.ok()) return base::unavailable("TLS: " + base::message(revoked_));
    if (ERR_GET_REASON(error) == SSL_R_CERTIFICATE_VERIFY_FAILED)
        return base::unavailable("TLS: the peer's certificate is refused: " +
                                 std::string(X509_verify_cert_error_string(verified)));
    if (error == 0) return base::unavailable("TLS: the peer has ended the connection");
    return base::unavailable("TLS: " + reason_of(error));
}

base::Result<bool> Session::handshake() {
    ERR_clear_error();
    const int done = SSL_do_handshake(ssl_.get());
    if (done == 1) return true;
    if (SSL_get_error(ssl_.get(), done) == SSL_ERROR_WANT_READ) return false;
    return failure();
}

identity::Certificate Session::peer_certificate() const {
    return identity::Certificate(SSL_get1_peer_certificate(ssl_.get()));
}

base::Result<std::optional<size_t>> Session::read(base::MutableView to) {
    ERR_clear_error();
    size_t bytes = 0;
    // OpenSSL returns one record at a time. An error after some bytes recurs in the next call.
    for (size_t more = 0; SSL_read_ex(ssl_.get(), &to[bytes], to.size() - bytes, &more) == 1;) {
        bytes += more;
        if (bytes == to.size() || wire_.input.empty()) return bytes;
    }
    if (bytes > 0) {
        ERR_clear_error();
        return bytes;
    }
    switch (SSL_get_error(ssl_.get(), 0)) {
        case SSL_ERROR_WANT_READ:
            return std::nullopt;
        case SSL_ERROR_ZERO_RETURN:
            return size_t{0};
        default:
            return failure();
    }
}

base::Status Session::write(base::View bytes) {
    if (bytes.empty()) return base::ok();
    ERR_clear_error();
    size_t written = 0;
    if (SSL_write_ex(ssl_.get(), bytes.data(), bytes.size(), &written) != 1) return failure();
    CHECK(written == bytes.size());
    return base::ok();
}

void Session::end_writing() {
    ERR_clear_error();
    SSL_shutdown(ssl_.get());
    ERR_clear_error();
}

base::MutableView Session::input() {
    CHECK(wire_.input.empty());
    if (wire_.buffer.size() != next_input_) wire_.buffer = base::Bytes(next_input_);
    return wire_.buffer;
}

void Session::received(size_t bytes) {
    CHECK(wire_.input.empty() && bytes <= wire_.buffer.size());
    wire_.ended = bytes == 0;
    wire_.input = base::View(wire_.buffer).first(bytes);
    if (bytes == wire_.buffer.size()) next_input_ = std::min(2 * bytes, kMaxInputBytes);
    if (bytes <= kMinInputBytes / 2) next_input_ = kMinInputBytes;
}

base::Bytes Session::take_output() { return std::exchange(wire_.output, {}); }

}  // namespace io::tls
