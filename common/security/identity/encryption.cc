#include "common/security/identity/encryption.h"

#include <openssl/evp.h>

#include <array>

#include "common/base/check.h"
#include "common/security/identity/crypto.h"
#include "common/security/identity/key_formats.h"

namespace identity {
namespace {

constexpr int kGcmTagBytes = 16;

/// One pass of the cipher over one input.
class Gcm {
  public:
    enum class Direction : uint8_t { decrypt, encrypt };

    Gcm(Direction direction, std::string_view key, std::string_view salt) {
        constexpr std::array<unsigned char, 12> nonce{};
        const std::string derived = hmac(Hash::sha256, key, salt);
        CHECK(context_ != nullptr);
        CHECK(EVP_CipherInit_ex(context_.get(), EVP_aes_256_gcm(), nullptr, octets_of(derived),
                                nonce.data(), direction == Direction::encrypt ? 1 : 0) == 1);
    }

    std::string transform(std::string_view input) {
        std::string out(input.size(), '\0');
        int size = 0;
        CHECK(EVP_CipherUpdate(context_.get(), writable_octets(out), &size, octets_of(input),
                               static_cast<int>(input.size())) == 1);
        return out;
    }
    /// False if the tag that was set does not match.
    bool finish() {
        unsigned char unused = 0;
        int size = 0;
        return EVP_CipherFinal_ex(context_.get(), &unused, &size) == 1;
    }
    std::string tag() {
        std::string out(kGcmTagBytes, '\0');
        control(EVP_CTRL_GCM_GET_TAG, out);
        return out;
    }
    void set_tag(std::string tag) { control(EVP_CTRL_GCM_SET_TAG, tag); }

  private:
    void control(int command, std::string& tag) {
        CHECK(EVP_CIPHER_CTX_ctrl(context_.get(), command, kGcmTagBytes, tag.data()) == 1);
    }

    const QuietErrors quiet_;
    const Owned<EVP_CIPHER_CTX, EVP_CIPHER_CTX_free> context_{EVP_CIPHER_CTX_new()};
};

}  // namespace

std::string encrypt(std::string_view key, std::string_view salt, std::string_view text) {
    Gcm cipher(Gcm::Direction::encrypt, key, salt);
    const std::string encrypted = cipher.transform(text);
    CHECK(cipher.finish());
    return encrypted + cipher.tag();
}

std::optional<std::string> decrypt(std::string_view key, std::string_view salt,
                                   std::string_view bytes) {
    if (bytes.size() < size_t{kGcmTagBytes}) return std::nullopt;
    const size_t size = bytes.size() - kGcmTagBytes;
    Gcm cipher(Gcm::Direction::decrypt, key, salt);
    std::string text = cipher.transform(bytes.substr(0, size));
    cipher.set_tag(std::string(bytes.substr(size)));
    if (!cipher.finish()) return std::nullopt;
    return text;
}

}  // namespace identity
