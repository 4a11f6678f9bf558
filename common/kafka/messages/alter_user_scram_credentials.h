#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/kafka/wire.h"

namespace kafka {

/// Creates, changes or deletes users' SCRAM credentials (KIP-554).
struct AlterUserScramCredentialsRequest {
    static constexpr Api api = api_of(ApiKey::alter_user_scram_credentials);

    struct ScramCredentialDeletion {
        std::string name;
        int8_t mechanism = 0;  // 1: SCRAM-SHA-256, 2: SCRAM-SHA-512

        static void fields(auto& m, auto& f) {
            f("name", m.name);
            f("mechanism", m.mechanism);
        }
        bool operator==(const ScramCredentialDeletion&) const = default;
    };

    struct ScramCredentialUpsertion {
        std::string name;
        int8_t mechanism = 0;
        int32_t iterations = 0;
        base::Bytes salt;
        base::Bytes salted_password;
        /// Specific to Moldau: keys that another cluster has stored, instead of `salted_password`.
        base::Bytes stored_key = {};
        base::Bytes server_key = {};

        static void fields(auto& m, auto& f) {
            f("name", m.name);
            f("mechanism", m.mechanism);
            f("iterations", m.iterations);
            f("salt", m.salt);
            f("salted_password", m.salted_password);
            f.tag(10'000, "stored_key", m.stored_key, always);
            f.tag(10'001, "server_key", m.server_key, always);
        }
        bool operator==(const ScramCredentialUpsertion&) const = default;
    };

    std::vector<ScramCredentialDeletion> deletions;
    std::vector<ScramCredentialUpsertion> upsertions;

    static void fields(auto& m, auto& f) {
        f("deletions", m.deletions);
        f("upsertions", m.upsertions);
    }
    bool operator==(const AlterUserScramCredentialsRequest&) const = default;
};

struct AlterUserScramCredentialsResponse {
    static constexpr Api api = api_of(ApiKey::alter_user_scram_credentials);

    struct AlterUserScramCredentialsResult {
        std::string user;
        ErrorCode error_code = ErrorCode::none;
        std::optional<std::string> error_message = "";

        static void fields(auto& m, auto& f) {
            f("user", m.user);
            f("error_code", m.error_code);
            f("error_message", m.error_message);
        }
        bool operator==(const AlterUserScramCredentialsResult&) const = default;
    };

    int32_t throttle_time_ms = 0;  // how long the client should pause
    std::vector<AlterUserScramCredentialsResult> results;

    static void fields(auto& m, auto& f) {
        f("throttle_time_ms", m.throttle_time_ms);
        f("results", m.results);
    }
    bool operator==(const AlterUserScramCredentialsResponse&) const = default;
};

}  // namespace kafka
