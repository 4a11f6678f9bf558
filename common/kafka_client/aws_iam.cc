#include "common/kafka_client/aws_iam.h"

#include <cstdlib>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "common/base/regex.h"
#include "common/config/link_options.h"
#include "common/io/object/credentials.h"
#include "common/io/object/signature.h"
#include "common/io/shard.h"
#include "common/kafka_client/login_options.h"
#include "common/kafka_client/token_source.h"

namespace kafka_client {
namespace {

using io::object::CredentialSource;
using OpenedCredentials = base::Result<std::unique_ptr<CredentialSource>>;

// Values of sasl.aws.credentials, beside those of CredentialSource::from_choice().
constexpr char from_options[] = "keys";
constexpr char from_broker[] = "broker";

/// The region is part of the host name that gets a web identity's token, so it must look like one.
base::Result<std::string> checked_region(const std::string& region) {
    static const auto form = base::Regex::compile("[a-z]{2,4}(-[a-z]+){1,3}-[0-9]{1,2}");
    if (form->matches_whole(region)) return region;
    return base::invalid(absl::StrCat("AWS IAM needs the cluster's region",
                                      region.empty() ? "" : ", and '" + region + "' is none",
                                      "\nSet ", aws_region_option,
                                      " to a name such as eu-central-1."));
}

base::Result<std::string> local_region(const ClientOptions& options) {
    if (const auto region = options(aws_region_option)) return checked_region(*region);
    for (const char* variable : {"AWS_REGION", "AWS_DEFAULT_REGION"})
        if (const char* region = std::getenv(variable)) return checked_region(region);
    return checked_region("");
}

/// Ignoring these options of AWS's login module would log in as another identity.
base::Status check_login_module(const ClientOptions& options) {
    ASSIGN_OR_RETURN(const identity::JaasLogin jaas, jaas_in(options));
    for (const char* name : {"awsProfileName", "awsRoleArn"})
        if (jaas.find(name) != nullptr)
            return base::invalid(absl::StrCat(
                name,
                " in sasl.jaas.config is not supported\nLeave it out, and set the keys that "
                "aws configure export-credentials prints."));
    return base::ok();
}

base::Result<io::object::Credentials> keys_in(const ClientOptions& options) {
    io::object::Credentials keys{options(aws_key_id_option).value_or(""),
                                 options(aws_secret_key_option).value_or(""),
                                 options(aws_session_token_option).value_or("")};
    if (!keys.access_key_id.empty() && !keys.secret_access_key.empty())
        return io::object::checked(std::move(keys), "sasl.aws.*");
    return base::invalid(absl::StrCat("AWS IAM needs credentials\nSet ", aws_key_id_option, " and ",
                                      aws_secret_key_option, ". A link can have ",
                                      aws_credentials_option, "=", from_broker, " instead."));
}

/// An incomplete source fails each login, so that a profile can be saved without credentials.
std::shared_ptr<TokenSource> tokens_from(OpenedCredentials source, std::string region) {
    // MSK ends a session with the token's credentials, so a login should get current ones.
    constexpr int64_t reuse_ms = 10'000;
    return std::make_shared<TokenSource>(
        [source = std::move(source), region = std::move(region)](
            const std::atomic<bool>& cancelled) -> base::Result<IssuedToken> {
            RETURN_IF_ERROR(source.status());
            ASSIGN_OR_RETURN(const auto keys, (*source)->get(io::monotonic_clock(), cancelled));
            return IssuedToken{aws_iam_token(keys, region, io::wall_clock()), reuse_ms};
        });
}

base::Result<std::shared_ptr<TokenSource>> tokens_from_keys(const ClientOptions& options,
                                                            const std::string& region) {
    ASSIGN_OR_RETURN(auto keys, keys_in(options));
    return tokens_from(CredentialSource::from_keys(std::move(keys)), region);
}

}  // namespace

bool uses_aws_iam(const ClientOptions& options) {
    const std::string mechanism = mechanism_in(options);
    return mechanism == config::kAwsIamMechanism ||
           (mechanism == "OAUTHBEARER" && options("sasl.login.callback.handler.class")
                                              .value_or("")
                                              .ends_with(".IAMOAuthBearerLoginCallbackHandler"));
}

std::string aws_iam_token(const io::object::Credentials& credentials, const std::string& region,
                          base::TimestampMs now) {
    const std::string host = "kafka." + region + ".amazonaws.com";
    io::object::AwsRequest request{.method = "GET",
                                   .path = "/",
                                   .query = {{"Action", "kafka-cluster:Connect"}},
                                   .headers = {{"host", host}}};
    io::object::sign_query(request, credentials, region, "kafka-cluster", now,
                           std::chrono::minutes(15));
    request.query["User-Agent"] = "moldau/" MOLDAU_VERSION;
    return absl::WebSafeBase64Escape("https://" + host + request.target());
}

base::Result<std::shared_ptr<TokenSource>> local_aws_tokens(const ClientOptions& options) {
    RETURN_IF_ERROR(check_login_module(options));
    ASSIGN_OR_RETURN(const std::string region, local_region(options));
    const bool has_keys = options(aws_key_id_option) || options(aws_secret_key_option);
    const std::string choice =
        options(aws_credentials_option).value_or(has_keys ? from_options : "environment");
    if (choice == from_options) return tokens_from_keys(options, region);
    return tokens_from(CredentialSource::from_choice(aws_credentials_option, choice, region, {}),
                       region);
}

/// Options with their defaults are set too, so that they replace a link's earlier ones.
base::Status inline_aws_options(const ClientOptions& options, ClientProperties& to) {
    RETURN_IF_ERROR(check_login_module(options));
    ASSIGN_OR_RETURN(to[aws_region_option], local_region(options));
    to["sasl.mechanism"] = config::kAwsIamMechanism;
    to.erase("sasl.jaas.config");
    to[aws_credentials_option] = options(aws_credentials_option).value_or(from_options);
    if (to[aws_credentials_option] != from_options) return base::ok();
    ASSIGN_OR_RETURN(const auto keys, keys_in(options));
    to[aws_key_id_option] = keys.access_key_id;
    to[aws_secret_key_option] = keys.secret_access_key;
    to[aws_session_token_option] = keys.session_token;
    return base::ok();
}

base::Result<std::shared_ptr<TokenSource>> inlined_aws_tokens(const ClientOptions& options,
                                                              const std::string& own_credentials) {
    ASSIGN_OR_RETURN(const std::string region,
                     checked_region(options(aws_region_option).value_or("")));
    const std::string choice = options(aws_credentials_option).value_or(from_options);
    if (choice == from_options) return tokens_from_keys(options, region);
    if (choice != from_broker)
        return base::invalid(absl::StrCat("a link's ", aws_credentials_option, " is ", from_options,
                                          " or ", from_broker));
    if (own_credentials == config::kNoAwsCredentials)
        return base::invalid(
            absl::StrCat("links may not use this broker's AWS credentials\nGive the link keys of "
                         "its own, or set ",
                         config::kLinkAwsCredentials, " on all brokers."));
    return tokens_from(
        CredentialSource::from_choice(config::kLinkAwsCredentials, own_credentials, region, {}),
        region);
}

}  // namespace kafka_client
