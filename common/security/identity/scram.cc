#include "common/security/identity/scram.h"

#include <openssl/bn.h>

#include <algorithm>
#include <charconv>
#include <iterator>

#include "absl/strings/escaping.h"
#include "common/base/check.h"
#include "common/security/identity/key_formats.h"
#include "common/security/identity/scram_text.h"

namespace identity {
namespace {

constexpr size_t kMaxScramMessageBytes = 16u << 10;
/// A client accepts more iterations than Kafka allows, but not so many that it would hang.
constexpr int kMaxClientIterations = 1'000'000;
constexpr const char* kScramFailure = "wrong user name or password";

std::string to_base64(std::string_view bytes) {
    return absl::Base64Escape({bytes.data(), bytes.size()});
}

std::string xor_bytes(std::string a, std::string_view b) {
    for (size_t i = 0; i < a.size(); ++i) a[i] = static_cast<char>(a[i] ^ b[i]);
    return a;
}

ScramCredential credential_of(Hash hash, std::string_view salted_password, std::string salt,
                              int iterations) {
    return {std::move(salt), digest(hash, hmac(hash, salted_password, "Client Key")),
            hmac(hash, salted_password, "Server Key"), iterations};
}

bool is_nonce(std::string_view text) {
    return !text.empty() && std::all_of(text.begin(), text.end(),
                                        [](char c) { return c > 0x20 && c < 0x7f && c != ','; });
}

base::Status check_accepted(std::string_view response) {
    if (!response.starts_with("e=")) return base::ok();
    return base::invalid("the server refuses the log-in: " + std::string(response.substr(2)));
}

/// Derives at least `size` (and at least 64) pseudo-random bytes from `secret` and `text`.
std::string random_bytes(std::string_view secret, const std::string& text, size_t size) {
    std::string out = hmac(Hash::sha512, secret, text);
    while (out.size() < size)
        out += hmac(Hash::sha512, secret, out.substr(out.size() - size_of(Hash::sha512)));
    return out;
}

/// A fake credential for an unknown name. It is deterministic, and resembles a real user's.
ScramCredential fake_credential(Hash hash, std::string_view secret, const ScramName& scram_name,
                                const std::set<ScramParameters>& all) {
    // If a user and a token of the same name shared a salt, that would reveal that neither exists.
    const std::string name =
        std::to_string(size_of(hash)) + (scram_name.token ? " token " : " user ") + scram_name.name;
    ScramParameters parameters;  // all tokens use the defaults
    if (!scram_name.token && !all.empty()) {
        const auto chosen = static_cast<unsigned char>(hmac(Hash::sha512, secret, name).front());
        parameters = *std::next(all.begin(), static_cast<ptrdiff_t>(chosen % all.size()));
    }
    // The salt changes with the parameters, as it would if the user had a new password.
    const std::string random = random_bytes(secret,
                                            std::to_string(parameters.iterations) + " " +
                                                std::to_string(parameters.salt_size) + " " + name,
                                            parameters.salt_size);
    const std::string key = random.substr(0, size_of(hash));
    return {parameters.salt_size == 0 ? to_salt(random) : random.substr(0, parameters.salt_size),
            key, key, parameters.iterations};
}

}  // namespace

std::optional<Hash> scram_hash(std::string_view mechanism) {
    if (mechanism == "SCRAM-SHA-256") return Hash::sha256;
    if (mechanism == "SCRAM-SHA-512") return Hash::sha512;
    return std::nullopt;
}

ScramCredential to_credential(Hash hash, std::string_view password, std::string salt,
                              int iterations) {
    const std::string salted = pbkdf2(hash, password, salt, iterations);
    return credential_of(hash, salted, std::move(salt), iterations);
}

base::Result<ScramCredential> to_credential_of_salted(Hash hash, std::string_view salted_password,
                                                      std::string salt, int iterations) {
    if (salted_password.empty()) return base::invalid("the salted password must not be empty");
    return credential_of(hash, salted_password, std::move(salt), iterations);
}

std::string to_salt(std::string_view random) {
    // Writes 130 bits in base 36, like Java's BigInteger.toString(36).
    CHECK(random.size() >= 17);
    const Owned<BIGNUM, BN_free> number(BN_bin2bn(octets_of(random), 17, nullptr));
    BN_mask_bits(number.get(), 130);
    std::string text;
    do {
        text += "0123456789abcdefghijklmnopqrstuvwxyz"[BN_div_word(number.get(), 36)];
    } while (BN_is_zero(number.get()) == 0);
    std::reverse(text.begin(), text.end());
    return text;
}

ScramParameters scram_parameters_of(const ScramCredential& credential) {
    const std::string& salt = credential.salt;
    // 130 bits in base 36 have 25 or 26 digits, rarely fewer.
    const auto digit = [](char c) { return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z'); };
    const bool kafka_style =
        salt.size() > 20 && salt.size() <= 26 && std::all_of(salt.begin(), salt.end(), digit);
    return {credential.iterations, kafka_style ? 0 : salt.size()};
}

ScramServer::ScramServer(Hash hash, std::string nonce, std::string cluster_secret, Lookup lookup,
                         std::set<ScramParameters> parameters)
    : hash_(hash),
      nonce_(std::move(nonce)),
      secret_(std::move(cluster_secret)),
      lookup_(std::move(lookup)),
      parameters_(std::move(parameters)) {
    CHECK(is_nonce(nonce_) && !secret_.empty());
}

base::Result<std::string> ScramServer::respond(std::string_view message) {
    const State now = state_;
    state_ = State::failed;
    if (now != State::first && now != State::final)
        return base::invalid("a message of SCRAM after the last one");
    if (message.size() > kMaxScramMessageBytes)
        return base::invalid("a message of SCRAM is too long");
    auto response = now == State::first ? first(message) : final(message);
    if (response.ok()) state_ = now == State::first ? State::final : State::done;
    return response;
}

base::Result<std::string> ScramServer::first(std::string_view message) {
    std::string_view rest = message;
    const auto authzid = take_gs2_header(rest);
    if (!authzid)
        return base::invalid("the first message of SCRAM must begin with n,, (no channel binding)");
    header_ = to_base64(message.substr(0, message.size() - rest.size()));
    const std::string_view bare = rest;
    const auto name = take_attribute(rest, "n=");
    const auto user = name ? from_saslname(*name) : std::nullopt;
    const auto nonce = take_attribute(rest, "r=");
    if (!user || !nonce || !is_nonce(*nonce))
        return base::invalid("the first message of SCRAM is malformed");
    if (!authzid->empty() && *authzid != *user)
        return base::invalid("a client can't act for another user: authzid must be the user name");
    user_.name = *user;
    while (!rest.empty())
        if (take_attribute(rest, "") == "tokenauth=true") user_.token = true;

    std::optional<ScramCredential> found = lookup_(user_);
    known_ = found && found->stored_key.size() == size_of(hash_) && found->iterations > 0;
    ScramCredential other = fake_credential(hash_, secret_, user_, parameters_);
    credential_ = known_ ? *std::move(found) : std::move(other);
    nonce_ = std::string(*nonce) + nonce_;
    std::string response = "r=" + nonce_ + ",s=" + to_base64(credential_.salt) +
                           ",i=" + std::to_string(credential_.iterations);
    auth_message_ = std::string(bare) + "," + response + ",";
    return response;
}

base::Result<std::string> ScramServer::final(std::string_view message) {
    const size_t signed_size = message.rfind(",p=");
    if (signed_size == std::string_view::npos)
        return base::invalid("the last message of SCRAM has no proof");
    std::string_view rest = message;
    const auto header = take_attribute(rest, "c=");
    const auto nonce = take_attribute(rest, "r=");
    if (!header || !nonce) return base::invalid("the last message of SCRAM is malformed");
    // librdkafka before 2.6.1 writes its own part of the nonce twice.
    if (*header != header_ || !nonce->ends_with(nonce_))
        return base::invalid("the last message of SCRAM does not belong to the first");
    const auto proof = from_base64(message.substr(signed_size + 3));
    if (!proof || proof->size() != size_of(hash_))
        return base::invalid("the last message of SCRAM has a malformed proof");

    auth_message_ += message.substr(0, signed_size);
    const std::string key = xor_bytes(*proof, hmac(hash_, credential_.stored_key, auth_message_));
    const bool same = same_secret(digest(hash_, key), credential_.stored_key);
    std::string response = "v=" + to_base64(hmac(hash_, credential_.server_key, auth_message_));
    if (!same || !known_) return base::invalid(kScramFailure);
    return response;
}

ScramClient::ScramClient(Hash hash, ScramName scram_name, std::string password, std::string nonce)
    : hash_(hash),
      user_(std::move(scram_name)),
      password_(std::move(password)),
      nonce_(std::move(nonce)) {
    CHECK(is_nonce(nonce_));
}

std::string ScramClient::bare() const {
    return "n=" + to_saslname(user_.name) + ",r=" + nonce_ + (user_.token ? ",tokenauth=true" : "");
}

std::string ScramClient::first() const { return "n,," + bare(); }

base::Result<std::string> ScramClient::prove(std::string_view server_first) {
    std::string_view rest = server_first;
    RETURN_IF_ERROR(check_accepted(rest));
    const auto nonce = take_attribute(rest, "r=");
    const auto salt_text = take_attribute(rest, "s=");
    const auto rounds = take_attribute(rest, "i=");
    const auto salt = salt_text ? from_base64(*salt_text) : std::nullopt;
    if (!nonce || !salt || !rounds) return base::invalid("the server's answer is no SCRAM");
    if (!nonce->starts_with(nonce_) || nonce->size() == nonce_.size() || !is_nonce(*nonce))
        return base::invalid("the server's answer belongs to another log-in");
    int iterations = 0;
    const auto read = std::from_chars(rounds->data(), rounds->data() + rounds->size(), iterations);
    if (read.ec != std::errc() || read.ptr != rounds->data() + rounds->size() ||
        iterations < kMinIterations || iterations > kMaxClientIterations)
        return base::invalid("the server asks for " + std::string(*rounds) + " iterations, not " +
                             std::to_string(kMinIterations) + " to " +
                             std::to_string(kMaxClientIterations));

    std::string proved = "c=biws,r=" + std::string(*nonce);
    const std::string all = bare() + "," + std::string(server_first) + "," + proved;
    const std::string salted = pbkdf2(hash_, password_, *salt, iterations);
    const std::string key = hmac(hash_, salted, "Client Key");
    proved += ",p=" + to_base64(xor_bytes(key, hmac(hash_, digest(hash_, key), all)));
    signature_ = hmac(hash_, hmac(hash_, salted, "Server Key"), all);
    return proved;
}

base::Status ScramClient::check(std::string_view server_final) const {
    std::string_view rest = server_final;
    RETURN_IF_ERROR(check_accepted(rest));
    const auto text = take_attribute(rest, "v=");
    const auto signature = text ? from_base64(*text) : std::nullopt;
    if (signature_.empty() || !signature || !same_secret(*signature, signature_))
        return base::invalid(
            "the server does not prove that it knows the user: it is not the right one");
    return base::ok();
}

}  // namespace identity
