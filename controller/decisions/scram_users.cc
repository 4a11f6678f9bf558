#include "common/base/bytes.h"
#include "common/metadata/features.h"
#include "common/metadata/records.h"
#include "common/security/identity/scram.h"
#include "controller/decisions/security.h"

namespace controller {

namespace {

using kafka::Error;
using kafka::ErrorCode;
using Deletion = kafka::AlterUserScramCredentialsRequest::ScramCredentialDeletion;
using Upsertion = kafka::AlterUserScramCredentialsRequest::ScramCredentialUpsertion;

Error unacceptable(std::string reason) {
    return {ErrorCode::unacceptable_credential, std::move(reason)};
}

std::optional<Error> name_refusal(const std::string& user, int8_t mechanism) {
    if (user.empty()) return unacceptable("Username must not be empty");
    if (!metadata::scram_hash(mechanism))
        return Error{ErrorCode::unsupported_sasl_mechanism, "Unknown SCRAM mechanism"};
    return std::nullopt;
}

std::optional<Error> credential_refusal(const State& state, const Deletion& deletion) {
    if (auto error = name_refusal(deletion.name, deletion.mechanism)) return error;
    const auto* user = state.image.scram_users().find(deletion.name);
    const auto hash = *metadata::scram_hash(deletion.mechanism);
    if (user != nullptr && (*user)->credentials.contains(hash)) return std::nullopt;
    return Error{ErrorCode::resource_not_found,
                 "Attempt to delete a user credential that does not exist"};
}

std::optional<Error> credential_refusal(const State&, const Upsertion& upsertion) {
    if (auto error = name_refusal(upsertion.name, upsertion.mechanism)) return error;
    if (upsertion.iterations < identity::kMinIterations) return unacceptable("Too few iterations");
    if (upsertion.iterations > identity::kMaxIterations) return unacceptable("Too many iterations");
    if (upsertion.salt.empty()) return unacceptable("Salt must not be empty");
    if (!upsertion.stored_key.empty() || !upsertion.server_key.empty()) {
        const size_t size = identity::size_of(*metadata::scram_hash(upsertion.mechanism));
        if (upsertion.stored_key.size() != size || upsertion.server_key.size() != size)
            return unacceptable("Stored key and server key must have the size of the hash");
        if (upsertion.salted_password.empty()) return std::nullopt;
        return unacceptable("Either keys or a salted password may be given");
    }
    if (upsertion.salted_password.empty()) return unacceptable("Salted password must not be empty");
    return std::nullopt;
}

v1::Record record_of(const Deletion& deletion) {
    return metadata::scram_record(deletion.name, *metadata::scram_hash(deletion.mechanism),
                                  std::nullopt);
}

v1::Record record_of(const Upsertion& upsertion) {
    const auto hash = *metadata::scram_hash(upsertion.mechanism);
    if (upsertion.salted_password.empty())
        return metadata::scram_record(
            upsertion.name, hash,
            identity::ScramCredential{std::string(base::as_text(upsertion.salt)),
                                      std::string(base::as_text(upsertion.stored_key)),
                                      std::string(base::as_text(upsertion.server_key)),
                                      upsertion.iterations});
    return metadata::scram_record(
        upsertion.name, hash,
        *identity::to_credential_of_salted(hash, base::as_text(upsertion.salted_password),
                                           std::string(base::as_text(upsertion.salt)),
                                           upsertion.iterations));
}

kafka::AlterUserScramCredentialsResponse::AlterUserScramCredentialsResult result_of(
    const std::string& user, const std::optional<Error>& error) {
    if (error) return {user, error->code, error->message};
    return {user, ErrorCode::none, std::nullopt};
}

}  // namespace

Decision<kafka::AlterUserScramCredentialsResponse> alter_scram_credentials(
    const State& state, const kafka::AlterUserScramCredentialsRequest& request) {
    Decision<kafka::AlterUserScramCredentialsResponse> d;
    std::map<std::string, int> occurrences;
    for (const auto& deletion : request.deletions) ++occurrences[deletion.name];
    for (const auto& upsertion : request.upsertions) ++occurrences[upsertion.name];
    auto refusal = level_refusal(state.image);
    if (!refusal && occurrences.size() > max_changes) refusal = too_many_changes();
    const Error twice{ErrorCode::duplicate_resource,
                      "A user credential cannot be altered twice in the same request"};
    for (const auto& [user, count] : occurrences)
        if (refusal || count > 1)
            d.response.results.push_back(result_of(user, refusal ? refusal : twice));
    if (refusal) return d;
    const auto alter = [&](const auto& changes) {
        for (const auto& change : changes) {
            if (occurrences[change.name] > 1) continue;
            const auto error = credential_refusal(state, change);
            if (!error) d.records.push_back(record_of(change));
            d.response.results.push_back(result_of(change.name, error));
        }
    };
    alter(request.deletions);
    alter(request.upsertions);
    return d;
}

bool is_past_first_users(const metadata::Image& image) {
    return image.had_users() || image.acls()->size() > 0;
}

Records first_users(const State& state, const std::map<std::string, std::string>& passwords,
                    const std::function<std::string()>& salt) {
    Records records;
    if (!metadata::security_served(state.image) || is_past_first_users(state.image)) return records;
    for (const auto& [user, password] : passwords)
        for (const auto hash : {identity::Hash::sha256, identity::Hash::sha512})
            records.push_back(metadata::scram_record(
                user, hash,
                identity::to_credential(hash, password, salt(), identity::kMinIterations)));
    return records;
}

}  // namespace controller
