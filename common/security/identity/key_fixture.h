#pragma once
#include <cstdint>
#include <string>

#include "common/security/identity/keys.h"

namespace identity {

/// The current time in key tests: 2026-12-23 04:26:40 UTC.
constexpr base::TimestampMs kTestNow = 1'798'000'000'000;
constexpr int64_t kDay = 86'400;

struct Pair {
    PrivateKey key;
    Certificate certificate;
};

struct CertificateSpec {
    std::string common_name = "broker";
    const Pair* signer = nullptr;  // null: self-signed
    int64_t from = -kDay;          // seconds from kTestNow
    int64_t to = kDay;
    std::string alternative_names = {};  // "DNS:a,DNS:b"
    std::string organization = {};
    std::string extended_usage = {};  // "serverAuth,clientAuth"; empty: not restricted
};

/// Creates a P-256 key and its certificate.
Pair make_pair(const CertificateSpec& spec = {});
std::string to_pem(const Certificate&);

}  // namespace identity
