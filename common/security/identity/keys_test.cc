#include "common/security/identity/keys.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/pkcs12.h>
#include <openssl/x509.h>

#include <ctime>
#include <fstream>
#include <iterator>

#include "absl/strings/str_replace.h"
#include "common/base/check.h"
#include "common/base/source_tree.h"
#include "common/security/identity/key_fixture.h"
#include "common/security/identity/key_formats.h"

namespace identity {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

constexpr const char* kPassword = "store-secret";

/// One of the key stores in testdata/.
std::string sample(const std::string& name) {
    const auto path = base::source_tree("common/security/identity/testdata/" + name);
    std::ifstream file(path, std::ios::binary);
    CHECK(file.is_open()) << path;
    return {std::istreambuf_iterator<char>(file), {}};
}

base::Result<Identity> identity_of(const std::string& text, const KeyPasswords& passwords = {}) {
    const KeyText from{"here", text};
    return read_identity({&from, 1}, passwords, kTestNow);
}

/// Returns the error message, and checks that it contains no secret.
std::string refusal(const std::string& text, const KeyPasswords& passwords = {}) {
    const auto identity = identity_of(text, passwords);
    if (identity.ok()) return "nothing";
    EXPECT_THAT(base::message(identity.status()),
                AllOf(testing::StartsWith("here: "), Not(HasSubstr("secret"))));
    return base::message(identity.status());
}

std::string refusal_to_trust(const std::string& text,
                             const std::optional<std::string>& password = {}) {
    const auto trusted = read_trusted({"here", text}, password, kTestNow);
    return trusted.ok() ? "nothing" : base::message(trusted.status());
}

bool same(const Certificate& a, const Certificate& b) { return X509_cmp(a.get(), b.get()) == 0; }

template <class Write>
std::string pem(Write write) {
    const Owned<BIO, BIO_free_all> to(BIO_new(BIO_s_mem()));
    CHECK(write(to.get()) == 1);
    char* text = nullptr;
    const long size = BIO_get_mem_data(to.get(), &text);
    return {text, static_cast<size_t>(size)};
}

TEST(KeysTest, PemIsReadInAnyOrderAndFromTwoTexts) {
    const Pair root = make_pair({"root"});
    const Pair middle = make_pair({"middle", &root});
    const Pair own = make_pair({"own", &middle});
    const std::string certificates = "# of ours\r\n" + to_pem(root.certificate) +
                                     to_pem(middle.certificate) + to_pem(own.certificate);
    const std::vector<KeyText> two{{"chain", certificates}, {"key", to_pem(*own.key)}};
    for (const auto& identity :
         {read_identity(two, {}, kTestNow), identity_of(certificates + to_pem(*own.key)),
          identity_of(to_pem(*own.key) + certificates)}) {
        ASSERT_TRUE(identity.ok()) << identity.status();
        ASSERT_EQ(identity->chain.size(), 3u);
        EXPECT_TRUE(same(identity->chain[0], own.certificate));
        EXPECT_TRUE(same(identity->chain[1], middle.certificate));
        EXPECT_TRUE(same(identity->chain[2], root.certificate));
        EXPECT_EQ(EVP_PKEY_eq(identity->key.get(), own.key.get()), 1);
    }
}

TEST(KeysTest, PrefersTheRenewedCertificateOfAnAuthority) {
    const Pair root = make_pair({"root"});
    const Pair before = make_pair({"middle", &root, -2 * kDay, -kDay});
    const Pair other = make_pair({"middle", &root, -kDay, 3 * kDay});  // with another key
    const Pair own = make_pair({"own", &before});
    Certificate after(X509_dup(before.certificate.get()));
    std::time_t now = kTestNow / 1000;
    X509_time_adj(X509_getm_notAfter(after.get()), kDay, &now);
    CHECK(X509_sign(after.get(), root.key.get(), EVP_sha256()) > 0);
    const auto identity =
        identity_of(to_pem(*own.key) + to_pem(own.certificate) + to_pem(before.certificate) +
                    to_pem(other.certificate) + to_pem(after));
    ASSERT_TRUE(identity.ok()) << identity.status();
    ASSERT_EQ(identity->chain.size(), 2u);
    EXPECT_TRUE(same(identity->chain[1], after));
}

TEST(KeysTest, PemInASettingMayHaveItsLinesJoined) {
    const Pair own = make_pair();
    std::string password = "key-secret";
    const std::string old = pem([&](BIO* to) {
        return PEM_write_bio_PrivateKey_traditional(
            to, own.key.get(), EVP_aes_256_cbc(),
            reinterpret_cast<const unsigned char*>(password.data()),
            static_cast<int>(password.size()), nullptr, nullptr);
    });
    ASSERT_THAT(old, HasSubstr("Proc-Type: 4,ENCRYPTED"));
    for (const std::string& text :
         {to_pem(*own.key) + to_pem(own.certificate), old + to_pem(own.certificate)}) {
        for (const char* joint : {" ", "\\n", "\\\\n", "\\r\\n", "\r\n", "\n    "}) {
            const auto joined = absl::StrReplaceAll(text, {{"\n", joint}});
            const auto identity = identity_of(joined, {{}, password});
            EXPECT_TRUE(identity.ok()) << identity.status() << " " << joined;
        }
    }
}

TEST(KeysTest, EncryptedPemNeedsTheRightPassword) {
    const Pair own = make_pair();
    for (const int cipher :
         {-1, int{NID_pbe_WithSHA1And3_Key_TripleDES_CBC}, int{NID_pbeWithMD5AndDES_CBC}}) {
        std::string text = pem([&](BIO* to) {
            char password[] = "key-secret";
            if (cipher == -1)
                return PEM_write_bio_PKCS8PrivateKey(to, own.key.get(), EVP_aes_256_cbc(), password,
                                                     10, nullptr, nullptr);
            const Owned<PKCS8_PRIV_KEY_INFO, PKCS8_PRIV_KEY_INFO_free> plain(
                EVP_PKEY2PKCS8(own.key.get()));
            const Owned<X509_SIG, X509_SIG_free> wrapped(
                PKCS8_encrypt_ex(cipher, nullptr, password, 10, nullptr, 0, 1000, plain.get(),
                                 legacy_context(), nullptr));
            return PEM_write_bio_PKCS8(to, wrapped.get());
        });
        text += to_pem(own.certificate);
        EXPECT_EQ(refusal(text, {{}, "key-secret"}), "nothing") << cipher;
        EXPECT_THAT(refusal(text, {{}, "other-secret"}),
                    HasSubstr("ssl.key.password does not open"));
        EXPECT_THAT(refusal(text), HasSubstr("set ssl.key.password"));
    }
}

TEST(KeysTest, ErrorsNameTheProblem) {
    const Pair own = make_pair();
    const Pair other = make_pair();
    const std::string key = to_pem(*own.key);
    const std::string certificate = to_pem(own.certificate);
    EXPECT_THAT(refusal(""), HasSubstr("is empty"));
    EXPECT_THAT(refusal(" \n"), HasSubstr("is empty"));
    EXPECT_THAT(refusal("secret words"), HasSubstr("neither PEM"));
    EXPECT_THAT(refusal(std::string(9u << 20, 'x')), HasSubstr("too large"));
    EXPECT_THAT(refusal(certificate), HasSubstr("no private key"));
    EXPECT_THAT(refusal(key), HasSubstr("no certificate for it"));
    EXPECT_THAT(refusal(key + to_pem(other.certificate)), HasSubstr("none of its certificates"));
    EXPECT_THAT(refusal(certificate + key.substr(0, key.size() - 10)), HasSubstr("is truncated"));
    EXPECT_THAT(refusal(key.substr(0, 80) + "\n" + certificate), HasSubstr("is truncated"));
    EXPECT_THAT(refusal(absl::StrReplaceAll(certificate, {{"MII", "M?I"}}) + key),
                HasSubstr("certificate that is damaged: number 1"));
    EXPECT_THAT(refusal("\xce\xce\xce\xce\x01"), HasSubstr("JCEKS"));

    const Pair expired = make_pair({"old", nullptr, -2 * kDay, -kDay});
    const Pair future = make_pair({"new", nullptr, kDay, 2 * kDay});
    const Pair fresh = make_pair({"now", nullptr, 30, kDay});
    EXPECT_THAT(refusal(to_pem(*expired.key) + to_pem(expired.certificate)),
                HasSubstr("expired on 2026-12-22 04:26:40 UTC"));
    EXPECT_THAT(refusal(to_pem(*future.key) + to_pem(future.certificate)),
                HasSubstr("valid only from 2026-12-24"));
    EXPECT_EQ(refusal(to_pem(*fresh.key) + to_pem(fresh.certificate)), "nothing");
    EXPECT_EQ(refusal(to_pem(*expired.key) + to_pem(expired.certificate) + key + certificate),
              "nothing");
    EXPECT_EQ(ERR_peek_error(), 0u) << "left for the thread's next connection";
}

TEST(KeysTest, StoresOfKeytoolAreRead) {
    struct Store {
        const char* name;
        KeyPasswords passwords;
    };
    for (const auto& [name, passwords] :
         {Store{"key.jks", {"store-päss", "key-secret"}}, Store{"key.p12", {kPassword, {}}},
          Store{"key.p12", {kPassword, "not-needed"}}, Store{"legacy.p12", {kPassword, {}}}}) {
        const KeyText text{"here", sample(name)};
        const auto identity = read_identity({&text, 1}, passwords, kTestNow);
        ASSERT_TRUE(identity.ok()) << name << ": " << identity.status();
        EXPECT_EQ(identity->chain.size(), 1u);
        EXPECT_EQ(X509_check_private_key(identity->chain[0].get(), identity->key.get()), 1);
        EXPECT_THAT(refusal(text.bytes, {"wrong-secret", "key-secret"}),
                    HasSubstr("ssl.keystore.password is wrong"));
        EXPECT_THAT(refusal(text.bytes), HasSubstr("set ssl.keystore.password"));
    }
    EXPECT_THAT(refusal(sample("key.jks"), {"store-päss", {}}), HasSubstr("set ssl.key.password"));
    EXPECT_THAT(refusal(sample("trust.jks"), {kPassword, {}}), HasSubstr("no private key"));
    EXPECT_THAT(refusal(sample("trust.p12"), {kPassword, {}}), HasSubstr("no private key"));
}

TEST(KeysTest, DamagedStoresAreRefused) {
    for (const char* name : {"key.jks", "key.p12"}) {
        const std::string whole = sample(name);
        const KeyPasswords passwords{name == std::string("key.jks") ? "store-päss" : kPassword,
                                     "key-secret"};
        for (size_t size = 1; size < whole.size(); ++size)
            EXPECT_NE(refusal(whole.substr(0, size), passwords), "nothing") << name << " " << size;
        for (size_t at = 0; at < whole.size(); at += 13) {
            std::string changed = whole;
            changed[at] ^= 0x20;
            identity_of(changed, passwords).IgnoreError();
        }
    }
    EXPECT_EQ(ERR_peek_error(), 0u);
}

TEST(KeysTest, TrustsTheSameEntriesAsJava) {
    const auto count = [](const std::string& text, const std::optional<std::string>& password) {
        const auto trusted = read_trusted({"here", text}, password, kTestNow);
        EXPECT_TRUE(trusted.ok()) << trusted.status();
        return trusted.ok() ? trusted->size() : 0;
    };
    EXPECT_EQ(count(sample("trust.jks"), kPassword), 1u);
    EXPECT_EQ(count(sample("trust.jks"), {}), 1u);
    EXPECT_EQ(count(sample("trust.p12"), kPassword), 1u);
    EXPECT_THAT(refusal_to_trust(sample("trust.jks"), "wrong"),
                HasSubstr("ssl.truststore.password is wrong"));
    EXPECT_THAT(refusal_to_trust(sample("trust.p12")), HasSubstr("needs a password"));
    EXPECT_EQ(count(sample("key.jks"), {}), 1u) << "a key's own certificate, as in Java";
    EXPECT_EQ(count(sample("key.p12"), kPassword), 1u);

    const Pair one = make_pair({"one"});
    const Pair two = make_pair({"two"});
    const Pair expired = make_pair({"old", nullptr, -2 * kDay, -kDay});
    EXPECT_EQ(count(to_pem(one.certificate) + to_pem(expired.certificate), {}), 2u);
    EXPECT_THAT(refusal_to_trust(to_pem(expired.certificate)), HasSubstr("expired on"));
    EXPECT_THAT(refusal_to_trust(to_pem(*one.key)), HasSubstr("no certificate to trust"));
    unsigned char* der = nullptr;
    const int size = i2d_X509(one.certificate.get(), &der);
    EXPECT_EQ(count(std::string(reinterpret_cast<char*>(der), static_cast<size_t>(size)), {}), 1u);
    OPENSSL_free(der);
}

TEST(KeysTest, StoresOfOpensslMarkNothingTrusted) {
    const Pair authority = make_pair({"authority"});
    const Pair own = make_pair({"own", &authority});
    const auto store = [&](EVP_PKEY* key, X509* certificate, const char* password = "") {
        STACK_OF(X509)* others = sk_X509_new_null();
        sk_X509_push(others, authority.certificate.get());
        const Owned<PKCS12, PKCS12_free> made(
            PKCS12_create(password, "own", key, certificate, others,
                          NID_pbe_WithSHA1And3_Key_TripleDES_CBC, 0, 0, 0, 0));
        sk_X509_free(others);
        unsigned char* der = nullptr;
        const int size = i2d_PKCS12(made.get(), &der);
        std::string bytes(reinterpret_cast<char*>(der), static_cast<size_t>(size));
        OPENSSL_free(der);
        return bytes;
    };
    const std::string with_key = store(own.key.get(), own.certificate.get());
    const auto identity = identity_of(with_key, {"", {}});
    ASSERT_TRUE(identity.ok()) << identity.status();
    EXPECT_EQ(identity->chain.size(), 2u);
    const auto trusted = read_trusted({"here", with_key}, "", kTestNow);
    ASSERT_TRUE(trusted.ok()) << trusted.status();
    EXPECT_EQ(to_pem(*trusted), to_pem(own.certificate)) << "not the authority behind it";
    EXPECT_EQ(refusal_to_trust(store(nullptr, nullptr), ""), "nothing");
    const std::string open = store(own.key.get(), own.certificate.get(), nullptr);
    EXPECT_EQ(refusal(open, {"", {}}), "nothing") << "no password is not quite an empty one";
    EXPECT_EQ(refusal(open), "nothing");
}

}  // namespace
}  // namespace identity
