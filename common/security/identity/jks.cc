// Reads Java's JKS key stores. The format and the key cipher follow
// sun.security.provider.JavaKeyStore and KeyProtector.
#include <openssl/evp.h>
#include <openssl/pkcs12.h>
#include <openssl/x509.h>

#include "common/base/bytes.h"
#include "common/base/endian.h"
#include "common/security/identity/crypto.h"
#include "common/security/identity/key_formats.h"

namespace identity {
namespace {

constexpr size_t kSha1 = 20;

std::string sha1(const std::string& bytes) {
    std::string out(kSha1, '\0');
    EVP_Digest(bytes.data(), bytes.size(), writable_octets(out), nullptr, EVP_sha1(), nullptr);
    return out;
}

/// Encodes the password as Java's characters: big-endian UTF-16.
std::string to_utf16(const std::string& password) {
    unsigned char* out = nullptr;
    int size = 0;
    if (OPENSSL_utf82uni(password.data(), static_cast<int>(password.size()), &out, &size) ==
        nullptr)
        return "";
    std::string text(reinterpret_cast<const char*>(out), static_cast<size_t>(size) - 2);
    OPENSSL_clear_free(out, static_cast<size_t>(size));
    return text;
}

/// Reads consecutive fields. Once one extends past the end, all further fields are empty.
class JksReader {
  public:
    explicit JksReader(std::string_view bytes) : rest_(bytes) {}

    template <class I>
    I number() {
        const std::string_view field = bytes(sizeof(I));
        return field.empty() ? I{} : base::load_be<I>(base::as_bytes(field).data());
    }
    std::string_view bytes(size_t size) {
        if (size > rest_.size()) truncated_ = true;
        if (truncated_) return {};
        const std::string_view field = rest_.substr(0, size);
        rest_.remove_prefix(size);
        return field;
    }
    bool truncated() const { return truncated_; }
    size_t left() const { return rest_.size(); }

  private:
    std::string_view rest_;
    bool truncated_ = false;
};

/// Decrypts an EncryptedPrivateKeyInfo in Java's cipher: salt, key XOR a digest stream, digest.
PrivateKey decrypt_jks_key(std::string_view wrapped, const std::string& key_password) {
    const auto* at = octets_of(wrapped);
    const Owned<X509_SIG, X509_SIG_free> parsed(
        d2i_X509_SIG(nullptr, &at, static_cast<long>(wrapped.size())));
    if (!parsed) return nullptr;
    const ASN1_OCTET_STRING* octets = nullptr;
    X509_SIG_get0(parsed.get(), nullptr, &octets);
    const std::string data(content_of(octets));
    if (data.size() <= 2 * kSha1) return nullptr;
    const std::string password = to_utf16(key_password);
    std::string stream = data.substr(0, kSha1);
    std::string key = data.substr(kSha1, data.size() - 2 * kSha1);
    for (size_t i = 0; i < key.size(); ++i) {
        // NOLINTNEXTLINE(performance-inefficient-string-concatenation): `stream` does not grow.
        if (i % kSha1 == 0) stream = sha1(password + stream);
        key[i] = static_cast<char>(key[i] ^ stream[i % kSha1]);
    }
    if (!same_secret(sha1(password + key), data.substr(data.size() - kSha1))) return nullptr;
    return to_key(key);
}

base::Status read_jks_certificate(JksReader& fields, bool keep, KeyStoreContents& contents) {
    const std::string_view type = fields.bytes(fields.number<uint16_t>());
    const std::string_view der = fields.bytes(fields.number<uint32_t>());
    if (fields.truncated() || !keep) return base::ok();
    Certificate certificate = type == "X.509" ? to_certificate(der) : nullptr;
    if (!certificate) return base::invalid("has a certificate that is damaged");
    contents.certificates.push_back(std::move(certificate));
    return base::ok();
}

base::Status read_jks_entry(JksReader& fields, const ReadOptions& options,
                            KeyStoreContents& contents) {
    constexpr uint32_t kKey = 1;
    constexpr uint32_t kTrusted = 2;
    const auto tag = fields.number<uint32_t>();
    fields.bytes(fields.number<uint16_t>());  // its alias
    fields.number<int64_t>();                 // its creation time
    if (!fields.truncated() && tag != kKey && tag != kTrusted)
        return base::invalid("is damaged: it has an entry of an unknown kind");
    if (tag == kTrusted) return read_jks_certificate(fields, true, contents);
    const std::string_view wrapped = fields.bytes(fields.number<uint32_t>());
    const auto certificates = fields.number<uint32_t>();
    // For a key in a trust store, Java trusts the key's own certificate but not its issuers.
    for (uint32_t i = 0; i < certificates && !fields.truncated(); ++i)
        RETURN_IF_ERROR(read_jks_certificate(fields, options.keys || i == 0, contents));
    if (!options.keys || fields.truncated()) return base::ok();
    PrivateKey key = decrypt_jks_key(wrapped, options.effective_key_password());
    if (!key)
        return base::invalid("has a private key that its password does not open: set " +
                             std::string("ssl.key.password to the one that the key was given"));
    contents.keys.push_back(std::move(key));
    return base::ok();
}

}  // namespace

base::Status read_jks(std::string_view bytes, const ReadOptions& options,
                      KeyStoreContents& contents) {
    if (options.keys && !options.store_password)
        return base::invalid("needs a password: set " + options.setting());
    JksReader fields(bytes);
    fields.number<uint32_t>();  // the magic number, already checked
    const auto version = fields.number<uint32_t>();
    const auto entries = fields.number<uint32_t>();
    if (!fields.truncated() && version != 2)
        return base::invalid("is a JKS key store of version " + std::to_string(version) +
                             "; only 2 is supported");
    // Check the digest first: a wrong store password is a more useful error than a key's.
    const size_t content = bytes.size() < kSha1 ? 0 : bytes.size() - kSha1;
    const bool changed = options.store_password &&
                         !same_secret(bytes.substr(content),
                                      sha1(to_utf16(*options.store_password) + "Mighty Aphrodite" +
                                           std::string(bytes.substr(0, content))));
    base::Status status;
    for (uint32_t i = 0; i < entries && !fields.truncated() && status.ok(); ++i)
        status = read_jks_entry(fields, options, contents);
    if (fields.truncated() || (status.ok() && fields.left() < kSha1))
        return base::invalid("is truncated: copy it again");
    if (changed)
        return base::invalid("can't be opened: " + options.setting() +
                             " is wrong, or the file is damaged");
    return status;
}

}  // namespace identity
