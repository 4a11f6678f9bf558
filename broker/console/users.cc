#include "broker/console/users.h"

#include <algorithm>
#include <iterator>

#include "broker/access/scram_users.h"
#include "broker/console/changes.h"
#include "common/kafka/messages/alter_user_scram_credentials.h"
#include "common/kafka/messages/describe_user_scram_credentials.h"
#include "common/metadata/scram_user.h"
#include "common/security/identity/scram.h"

namespace broker::console {

namespace {

using AlterUsers = kafka::AlterUserScramCredentialsRequest;
using AlteredUsers = kafka::AlterUserScramCredentialsResponse;
using DescribedUsers = kafka::DescribeUserScramCredentialsResponse;

http::Response users_response(DescribedUsers response) {
    if (response.error_code != kafka::ErrorCode::none)
        return error_response_for(response.error_code, response.error_message);
    std::ranges::sort(response.results, {}, [](const auto& result) { return result.user; });
    auto users = Json::array();
    for (const auto& result : response.results) {
        auto mechanisms = Json::array();
        for (const auto& credential : result.credential_infos)
            mechanisms.push_back(metadata::scram_hash(credential.mechanism) ==
                                         identity::Hash::sha256
                                     ? "SCRAM-SHA-256"
                                     : "SCRAM-SHA-512");
        users.push_back({{"user", result.user}, {"mechanisms", std::move(mechanisms)}});
    }
    return json_response({{"users", std::move(users)}});
}

base::Result<identity::Hash> posted_mechanism(const Body& body) {
    ASSIGN_OR_RETURN(const auto mechanism, body.text("mechanism"));
    if (const auto hash = identity::scram_hash(mechanism)) return *hash;
    return base::invalid("mechanism must be SCRAM-SHA-256 or SCRAM-SHA-512");
}

base::Result<AlterUsers> set_password_request(const Body& body) {
    AlterUsers request;
    auto& upsertion = request.upsertions.emplace_back();
    ASSIGN_OR_RETURN(upsertion.name, body.text("user"));
    ASSIGN_OR_RETURN(const auto hash, posted_mechanism(body));
    ASSIGN_OR_RETURN(const auto password, body.text("password"));
    upsertion.mechanism = metadata::mechanism_of(hash);
    upsertion.iterations = identity::kMinIterations;
    const auto salt = identity::to_salt(scram_random());
    const auto salted = identity::pbkdf2(hash, password, salt, upsertion.iterations);
    std::ranges::copy(base::as_bytes(salt), std::back_inserter(upsertion.salt));
    std::ranges::copy(base::as_bytes(salted), std::back_inserter(upsertion.salted_password));
    return request;
}

base::Result<AlterUsers> delete_password_request(const Body& body) {
    AlterUsers request;
    auto& deletion = request.deletions.emplace_back();
    ASSIGN_OR_RETURN(deletion.name, body.text("user"));
    ASSIGN_OR_RETURN(const auto hash, posted_mechanism(body));
    deletion.mechanism = metadata::mechanism_of(hash);
    return request;
}

http::Response user_outcome(const AlteredUsers& response) {
    return change_outcome(response.results);
}

}  // namespace

void list_users(const Session& session, const Query&, Reply reply) {
    kafka::DescribeUserScramCredentialsRequest request;
    request.users.reset();
    session.respond<DescribedUsers>(request, users_response, std::move(reply));
}

void set_password(const Session& session, const std::string& posted, Reply reply) {
    submit_change<AlteredUsers>(session, posted, set_password_request, user_outcome,
                                std::move(reply));
}

void delete_password(const Session& session, const std::string& posted, Reply reply) {
    submit_change<AlteredUsers>(session, posted, delete_password_request, user_outcome,
                                std::move(reply));
}

}  // namespace broker::console
