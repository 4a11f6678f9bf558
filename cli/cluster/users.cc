#include "cli/cluster/users.h"

#include <algorithm>

#include "common/kafka/messages/alter_user_scram_credentials.h"
#include "common/kafka/messages/describe_user_scram_credentials.h"
#include "common/kafka_client/secret.h"
#include "common/security/identity/scram.h"

namespace cli {
namespace {

using AlterCredentials = kafka::AlterUserScramCredentialsRequest;

constexpr int8_t code_of(identity::Hash hash) { return hash == identity::Hash::sha256 ? 1 : 2; }

std::string mechanism_of(int8_t code) {
    return code == code_of(identity::Hash::sha256) ? "SCRAM-SHA-256" : "SCRAM-SHA-512";
}

base::Bytes credential_bytes(const std::string& text) {
    const base::View bytes = base::as_bytes(text);
    return {bytes.begin(), bytes.end()};
}

base::Status alter_credentials(KafkaClient& client, const AlterCredentials& request,
                               const std::string& context) {
    ASSIGN_OR_RETURN(const auto response,
                     client.call<kafka::AlterUserScramCredentialsResponse>(request));
    for (const auto& result : response.results)
        RETURN_IF_ERROR(check_error(result, context + " of '" + result.user + "'"));
    return base::ok();
}

}  // namespace

std::string mechanism_name(identity::Hash hash) { return mechanism_of(code_of(hash)); }

base::Result<std::vector<ScramUser>> list_scram_users(KafkaClient& client) {
    ASSIGN_OR_RETURN(const auto response, client.call<kafka::DescribeUserScramCredentialsResponse>(
                                              kafka::DescribeUserScramCredentialsRequest{}));
    RETURN_IF_ERROR(check_error(response, "can't list users"));
    std::vector<ScramUser> out;
    for (const auto& result : response.results) {
        ScramUser& user = out.emplace_back();
        user.name = result.user;
        for (const auto& info : result.credential_infos)
            user.credentials.push_back({mechanism_of(info.mechanism), info.iterations});
    }
    std::ranges::sort(out, {}, &ScramUser::name);
    return out;
}

base::Status set_password(KafkaClient& client, const std::string& user, identity::Hash hash,
                          const std::string& password) {
    const std::string salt = identity::to_salt(kafka_client::random_secret());
    const std::string salted = identity::pbkdf2(hash, password, salt, identity::kMinIterations);
    AlterCredentials request;
    auto& entry = request.upsertions.emplace_back();
    entry.name = user;
    entry.mechanism = code_of(hash);
    entry.iterations = identity::kMinIterations;
    entry.salt = credential_bytes(salt);
    entry.salted_password = credential_bytes(salted);
    return alter_credentials(client, request, "can't set the password");
}

base::Status store_credentials(KafkaClient& client, const StoredCredentials& credentials) {
    constexpr size_t max_per_request = 1000;
    std::vector<AlterCredentials> requests;
    // A user may appear only once per request.
    for (const auto hash : {identity::Hash::sha256, identity::Hash::sha512}) {
        size_t count = 0;
        for (const auto& [key, credential] : credentials) {
            if (key.second != hash) continue;
            if (count++ % max_per_request == 0) requests.emplace_back();
            auto& entry = requests.back().upsertions.emplace_back();
            entry.name = key.first;
            entry.mechanism = code_of(hash);
            entry.iterations = credential.iterations;
            entry.salt = credential_bytes(credential.salt);
            entry.stored_key = credential_bytes(credential.stored_key);
            entry.server_key = credential_bytes(credential.server_key);
        }
    }
    for (const AlterCredentials& request : requests)
        RETURN_IF_ERROR(alter_credentials(client, request, "can't import the password"));
    return base::ok();
}

base::Status remove_credentials(KafkaClient& client, const ScramUser& user) {
    // A user may appear only once per request.
    for (const auto& credential : user.credentials) {
        AlterCredentials request;
        auto& entry = request.deletions.emplace_back();
        entry.name = user.name;
        entry.mechanism = code_of(*identity::scram_hash(credential.mechanism));
        RETURN_IF_ERROR(alter_credentials(client, request, "can't remove the password"));
    }
    return base::ok();
}

}  // namespace cli
