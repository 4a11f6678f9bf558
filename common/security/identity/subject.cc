#include "common/security/identity/subject.h"

#include <openssl/asn1.h>
#include <openssl/objects.h>
#include <openssl/x509.h>

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_join.h"
#include "common/security/identity/key_formats.h"

namespace identity {
namespace {

/// The RFC 2253 keyword of an attribute type; null for types that are written as an OID.
const char* attribute_keyword(int type) {
    constexpr std::pair<int, const char*> keywords[] = {{NID_commonName, "CN"},
                                                        {NID_countryName, "C"},
                                                        {NID_localityName, "L"},
                                                        {NID_stateOrProvinceName, "ST"},
                                                        {NID_organizationName, "O"},
                                                        {NID_organizationalUnitName, "OU"},
                                                        {NID_streetAddress, "STREET"},
                                                        {NID_domainComponent, "DC"},
                                                        {NID_userId, "UID"}};
    for (const auto& [known, keyword] : keywords)
        if (known == type) return keyword;
    return nullptr;
}

bool is_text(const ASN1_STRING* value) {
    switch (ASN1_STRING_type(value)) {
        case V_ASN1_PRINTABLESTRING:
        case V_ASN1_UTF8STRING:
        case V_ASN1_T61STRING:
        case V_ASN1_IA5STRING:
        case V_ASN1_BMPSTRING:
            return true;
        default:
            return false;
    }
}

/// Treats the bytes as UTF-8 regardless of their ASN.1 type. Java does too, and names must match
/// Java's.
std::string escape_value(std::string_view bytes) {
    constexpr std::string_view kBlanks = " \r";
    const size_t first = std::min(bytes.find_first_not_of(kBlanks), bytes.size());
    const size_t last = bytes.find_last_not_of(kBlanks);
    std::string text;
    for (size_t i = 0; i < bytes.size();) {
        const char c = bytes[i];
        unsigned long character = 0;
        const int size =
            UTF8_getc(octets_of(bytes) + i, static_cast<int>(bytes.size() - i), &character);
        if (size <= 0) {
            text += "\xef\xbf\xbd";  // U+FFFD
            ++i;
            continue;
        }
        const bool at_end = i < first || (last != std::string_view::npos && i > last);
        if (c == '\0') {
            text += "\\00";
        } else {
            if (at_end || std::string_view(",=+<>#;\"\\").find(c) != std::string_view::npos)
                text += '\\';
            text += bytes.substr(i, static_cast<size_t>(size));
        }
        i += static_cast<size_t>(size);
    }
    return text;
}

/// The value's DER in hexadecimal digits.
std::string der_hex(const ASN1_STRING* value) {
    ASN1_TYPE* any = ASN1_TYPE_new();
    ASN1_TYPE_set1(any, ASN1_STRING_type(value), value);
    unsigned char* der = nullptr;
    const int size = i2d_ASN1_TYPE(any, &der);
    ASN1_TYPE_free(any);
    return absl::BytesToHexString(adopt_octets(der, size));
}

std::string attribute_text(const X509_NAME_ENTRY* entry) {
    const ASN1_OBJECT* type = X509_NAME_ENTRY_get_object(entry);
    const ASN1_STRING* value = X509_NAME_ENTRY_get_data(entry);
    const char* known = attribute_keyword(OBJ_obj2nid(type));
    if (known != nullptr && is_text(value))
        return std::string(known) + "=" + escape_value(content_of(value));
    char number[128];
    OBJ_obj2txt(number, sizeof number, type, 1);
    return std::string(known != nullptr ? known : number) + "=#" + der_hex(value);
}

}  // namespace

std::string to_text(const X509_NAME& name) {
    std::vector<std::string> sets;  // attribute sets (RDNs), usually of one attribute each
    int set = -1;
    for (int i = 0; i < X509_NAME_entry_count(&name); ++i) {
        const X509_NAME_ENTRY* entry = X509_NAME_get_entry(&name, i);
        if (X509_NAME_ENTRY_set(entry) == set) {
            sets.back() += "+" + attribute_text(entry);
        } else {
            set = X509_NAME_ENTRY_set(entry);
            sets.push_back(attribute_text(entry));
        }
    }
    return absl::StrJoin(sets.rbegin(), sets.rend(), ",");
}

std::string subject_of(const X509& certificate) {
    return to_text(*X509_get_subject_name(&certificate));
}

}  // namespace identity
