#include "storage/tiering/key_ring.h"

#include <openssl/evp.h>
#include <openssl/rand.h>

#include <algorithm>
#include <array>
#include <memory>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "common/base/check.h"
#include "common/base/crc32c.h"
#include "common/base/endian.h"
#include "common/base/text_file.h"
#include "common/security/identity/crypto.h"
#include "storage/tiering/names.h"

namespace tiering {

namespace {

constexpr size_t kKeyBytes = 32, kKeyIdBytes = 8, kNonceBytes = 12, kTagBytes = 16;
/// The last byte of a sealed part. Every format ends with a checksum and this byte, so that damage
/// is never mistaken for a wrong key or a newer version.
constexpr std::byte kSealFormat{1};
constexpr size_t kSealEndBytes = sizeof(uint32_t) + 1;

using CipherContext = std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)>;

unsigned char* raw(std::byte* bytes) { return reinterpret_cast<unsigned char*>(bytes); }

std::string label_of(const SealedPlace& place) {
    return absl::StrCat(place.key, "@", place.position);
}

uint32_t checksum_of(base::View bytes, std::byte format, const SealedPlace& place) {
    const uint32_t of_place = base::crc32c(base::as_bytes(label_of(place)));
    return base::crc32c_extend(base::crc32c_extend(of_place, bytes), {&format, 1});
}

/// Encrypts or decrypts in place, with a key that is derived for this place alone.
CipherContext run_cipher(bool encrypts, const std::string& secret, const SealedPlace& place,
                         std::byte* nonce, base::MutableView bytes) {
    CipherContext context(EVP_CIPHER_CTX_new(), &EVP_CIPHER_CTX_free);
    const std::string key = identity::hmac(identity::Hash::sha256, secret, label_of(place));
    int written = 0;
    CHECK(context != nullptr &&
          EVP_CipherInit_ex(context.get(), EVP_aes_256_gcm(), nullptr,
                            reinterpret_cast<const unsigned char*>(key.data()), raw(nonce),
                            encrypts ? 1 : 0) == 1 &&
          EVP_CipherUpdate(context.get(), raw(bytes.data()), &written, raw(bytes.data()),
                           static_cast<int>(bytes.size())) == 1);
    return context;
}

bool finish_cipher(const CipherContext& context) {
    std::array<unsigned char, EVP_MAX_BLOCK_LENGTH> unused{};
    int written = 0;
    return EVP_CipherFinal_ex(context.get(), unused.data(), &written) == 1;
}

void append(base::Bytes& to, base::View bytes) { to.insert(to.end(), bytes.begin(), bytes.end()); }

}  // namespace

std::string KeyRing::new_key() {
    base::Bytes secret(kKeyBytes);
    CHECK(RAND_bytes(raw(secret.data()), static_cast<int>(secret.size())) == 1);
    return absl::Base64Escape(std::string(base::as_text(secret)));
}

base::Result<KeyRing> KeyRing::parse(std::string_view text) {
    constexpr std::string_view advice = "; make one with: openssl rand -base64 32";
    ASSIGN_OR_RETURN(const auto lines, base::content_lines(text, "#"));
    KeyRing ring;
    for (const auto& line : lines) {
        const auto secret = identity::from_base64(line.text);
        if (!secret || secret->size() != kKeyBytes)
            return base::invalid(absl::StrCat(
                "line ", line.number, " is not a key of 32 bytes in base64", std::string(advice)));
        const std::string id = identity::hmac(identity::Hash::sha256, *secret, "key id");
        ring.keys_.push_back({id.substr(0, kKeyIdBytes), *secret});
    }
    if (!ring.encrypts()) return base::invalid("it has no key" + std::string(advice));
    return ring;
}

std::vector<std::string> KeyRing::ids() const {
    std::vector<std::string> out;
    out.reserve(keys_.size());
    for (const Key& key : keys_) out.push_back(absl::BytesToHexString(key.id));
    return out;
}

KeyRing KeyRing::without_other_keys() const {
    KeyRing ring = *this;
    if (has_other_keys()) ring.keys_.resize(1);
    return ring;
}

void KeyRing::seal(base::Bytes& object, const SealedPlace& place) const {
    CHECK(is_encrypted(place.key) == encrypts()) << place.key;
    if (encrypts()) {
        std::array<std::byte, kNonceBytes> nonce{};
        std::array<std::byte, kTagBytes> tag{};
        CHECK(RAND_bytes(raw(nonce.data()), nonce.size()) == 1);
        const auto context = run_cipher(true, keys_.front().secret, place, nonce.data(),
                                        base::MutableView(object).subspan(place.position));
        CHECK(finish_cipher(context) &&
              EVP_CIPHER_CTX_ctrl(context.get(), EVP_CTRL_GCM_GET_TAG, kTagBytes, tag.data()) == 1);
        append(object, base::as_bytes(keys_.front().id));
        append(object, nonce);
        append(object, tag);
    }
    std::array<std::byte, kSealEndBytes> end{};
    base::store_be(end.data(),
                   checksum_of(base::View(object).subspan(place.position), kSealFormat, place));
    end.back() = kSealFormat;
    append(object, end);
}

base::Status KeyRing::open(base::Bytes& sealed, const SealedPlace& place) const {
    if (sealed.size() < kSealEndBytes) return base::data_loss("it is truncated");
    const size_t size = sealed.size() - kSealEndBytes;
    if (base::load_be<uint32_t>(&sealed[size]) !=
        checksum_of(base::View(sealed).first(size), sealed.back(), place))
        return base::data_loss("its checksum is wrong: it is damaged, or another object's content");
    if (sealed.back() != kSealFormat)
        return base::precondition("a newer version of Moldau wrote it");
    sealed.resize(size);
    return is_encrypted(place.key) ? decrypt(sealed, place) : base::ok();
}

base::Status KeyRing::decrypt(base::Bytes& sealed, const SealedPlace& place) const {
    constexpr size_t trailer_bytes = kKeyIdBytes + kNonceBytes + kTagBytes;
    if (sealed.size() < trailer_bytes) return base::data_loss("it is truncated");
    const size_t size = sealed.size() - trailer_bytes;
    const std::string id(base::as_text(base::View(sealed).subspan(size, kKeyIdBytes)));
    const auto key = std::ranges::find(keys_, id, &Key::id);
    if (key == keys_.end())
        return base::precondition("it is encrypted with key " + absl::BytesToHexString(id) +
                                  ", which is not in bucket.key.file");
    std::byte* const nonce = &sealed[size + kKeyIdBytes];
    const auto context =
        run_cipher(false, key->secret, place, nonce, base::MutableView(sealed).first(size));
    CHECK(EVP_CIPHER_CTX_ctrl(context.get(), EVP_CTRL_GCM_SET_TAG, kTagBytes,
                              nonce + kNonceBytes) == 1);
    if (!finish_cipher(context)) return base::data_loss("it was changed after its encryption");
    sealed.resize(size);
    return base::ok();
}

}  // namespace tiering
