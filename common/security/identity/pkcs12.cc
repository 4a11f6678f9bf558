#include <openssl/pkcs12.h>

#include <algorithm>
#include <cstring>
#include <iterator>

#include "common/security/identity/key_formats.h"

namespace identity {
namespace {

void free_bags(STACK_OF(PKCS12_SAFEBAG) * bags) {
    sk_PKCS12_SAFEBAG_pop_free(bags, PKCS12_SAFEBAG_free);
}
void free_parts(STACK_OF(PKCS7) * parts) { sk_PKCS7_pop_free(parts, PKCS7_free); }
using Bags = Owned<STACK_OF(PKCS12_SAFEBAG), free_bags>;

/// A password in OpenSSL's form. An empty password has two encodings, one of which is null.
struct Pkcs12Password {
    const char* text;
    int size;
};

/// The contents of all bags, before the relevant certificates are selected.
struct BagContents {
    std::vector<PrivateKey> keys;
    std::vector<Certificate> trusted;  // marked as trusted by Java
    std::vector<Certificate> of_keys;  // a key's own, identified by the localKeyId attribute
    std::vector<Certificate> others;
    bool has_key = false;  // set even if keys were not requested
    bool has_undecrypted_key = false;
};

bool marked_trusted(const PKCS12_SAFEBAG* bag) {
    const auto* attributes = PKCS12_SAFEBAG_get0_attrs(bag);
    for (int i = 0; i < sk_X509_ATTRIBUTE_num(attributes); ++i) {
        char oid[64];
        OBJ_obj2txt(oid, sizeof oid,
                    X509_ATTRIBUTE_get0_object(sk_X509_ATTRIBUTE_value(attributes, i)), 1);
        if (std::strcmp(oid, "2.16.840.1.113894.746875.1.1") == 0) return true;
    }
    return false;
}

std::vector<Certificate>& list_for(const PKCS12_SAFEBAG* bag, BagContents& content) {
    if (marked_trusted(bag)) return content.trusted;
    return PKCS12_SAFEBAG_get0_attr(bag, NID_localKeyID) != nullptr ? content.of_keys
                                                                    : content.others;
}

void read_key_bag(const PKCS12_SAFEBAG* bag, const ReadOptions& options, BagContents& content) {
    content.has_key = true;
    if (!options.keys) return;
    PrivateKey key;
    if (PKCS12_SAFEBAG_get_nid(bag) == NID_keyBag) {
        key.reset(EVP_PKCS82PKEY(PKCS12_SAFEBAG_get0_p8inf(bag)));
    } else {
        const X509_SIG& wrapped = *PKCS12_SAFEBAG_get0_pkcs8(bag);
        if (options.key_password) key = to_key(wrapped, *options.key_password);
        if (!key) key = to_key(wrapped, options.store_password.value_or(""));
    }
    if (key) content.keys.push_back(std::move(key));
    else content.has_undecrypted_key = true;
}

void read_bags(const STACK_OF(PKCS12_SAFEBAG) * bags, const ReadOptions& options,
               BagContents& content) {
    for (int i = 0; i < sk_PKCS12_SAFEBAG_num(bags); ++i) {
        const PKCS12_SAFEBAG* bag = sk_PKCS12_SAFEBAG_value(bags, i);
        switch (PKCS12_SAFEBAG_get_nid(bag)) {
            case NID_keyBag:
            case NID_pkcs8ShroudedKeyBag:
                read_key_bag(bag, options, content);
                break;
            case NID_certBag:
                if (Certificate certificate(PKCS12_SAFEBAG_get1_cert(bag)); certificate)
                    list_for(bag, content).push_back(std::move(certificate));
                break;
            case NID_safeContentsBag:
                read_bags(PKCS12_SAFEBAG_get0_safes(bag), options, content);
                break;
            default:
                break;
        }
    }
}

bool part_has_too_many_rounds(const PKCS7& part) {
    return PKCS7_type_is_encrypted(&part) && part.d.encrypted != nullptr &&
           part.d.encrypted->enc_data != nullptr &&
           part.d.encrypted->enc_data->algorithm != nullptr &&
           too_many_rounds(*part.d.encrypted->enc_data->algorithm);
}

/// Verifies the password. An empty one is switched to the encoding that the store uses.
bool verify_mac(PKCS12* store, Pkcs12Password& password) {
    if (PKCS12_mac_present(store) == 0) return true;
    const ASN1_INTEGER* rounds = nullptr;
    PKCS12_get0_mac(nullptr, nullptr, nullptr, &rounds, store);
    if (rounds != nullptr && ASN1_INTEGER_get(rounds) > kMaxKdfIterations) return false;
    if (PKCS12_verify_mac(store, password.text, password.size) == 1) return true;
    if (password.size > 0) return false;
    password.text = password.text == nullptr ? "" : nullptr;
    return PKCS12_verify_mac(store, password.text, 0) == 1;
}

}  // namespace

base::Status read_pkcs12(std::string_view bytes, const ReadOptions& options,
                         KeyStoreContents& contents) {
    // Create the structure first, as it passes the library context to everything it decrypts.
    PKCS12* parsed = PKCS12_init_ex(NID_pkcs7_data, legacy_context(), nullptr);
    const auto* at = octets_of(bytes);
    const bool is_complete = d2i_PKCS12(&parsed, &at, static_cast<long>(bytes.size())) != nullptr;
    const Owned<PKCS12, PKCS12_free> store(parsed);
    if (!is_complete)
        return base::invalid("is truncated or damaged: it begins like a PKCS12 key store");

    Pkcs12Password password{options.store_password ? options.store_password->c_str() : nullptr,
                            static_cast<int>(options.store_password.value_or("").size())};
    base::Status password_error = options.store_password
                                      ? base::invalid("can't be opened: " + options.setting() +
                                                      " is wrong, or the file is damaged")
                                      : base::invalid("needs a password: set " + options.setting());
    if (!verify_mac(store.get(), password)) return password_error;
    const Owned<STACK_OF(PKCS7), free_parts> parts(PKCS12_unpack_authsafes(store.get()));
    if (!parts) return base::invalid("is damaged: it has no content");
    BagContents content;
    for (int i = 0; i < sk_PKCS7_num(parts.get()); ++i) {
        PKCS7* part = sk_PKCS7_value(parts.get(), i);
        if (part_has_too_many_rounds(*part)) return password_error;
        const Bags bags(PKCS7_type_is_encrypted(part)
                            ? PKCS12_unpack_p7encdata(part, password.text, password.size)
                            : PKCS12_unpack_p7data(part));
        if (!bags) return password_error;
        read_bags(bags.get(), options, content);
    }
    if (content.has_undecrypted_key)
        return base::invalid(
            "has a private key that its password does not open: set "
            "ssl.key.password to the one that the key was given");
    contents.keys = std::move(content.keys);
    // Java trusts certificates marked as trusted and a key's own certificate, but not its issuers.
    // Other tools don't set that mark, so all certificates of a store without a key are trusted.
    const bool all = options.keys || (content.trusted.empty() && !content.has_key);
    contents.certificates = std::move(content.trusted);
    std::ranges::move(content.of_keys, std::back_inserter(contents.certificates));
    if (all) std::ranges::move(content.others, std::back_inserter(contents.certificates));
    return base::ok();
}

}  // namespace identity
