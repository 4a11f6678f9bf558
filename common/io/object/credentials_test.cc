#include "common/io/object/credentials.h"

#include <gmock/gmock.h>

#include <map>

#include "common/io/object/testing.h"

namespace io::object {
namespace {

using CredentialsTest = ObjectStoreTest;

CredentialSource::Environment environment_of(std::map<std::string, std::string> variables) {
    return [variables = std::move(variables)](const char* name) mutable { return variables[name]; };
}

TEST_F(CredentialsTest, FilesOfTheAwsToolsAndOfShellsAreRead) {
    for (const char* text :
         {"\xEF\xBB\xBF[default]\r\naws_access_key_id = id\r\naws_secret_access_key = "
          "k=\r\nregion=x",
          "# keys\nexport AWS_ACCESS_KEY_ID=id\nexport AWS_SECRET_ACCESS_KEY=\"k=\"\n"})
        EXPECT_EQ(*(*CredentialSource::from_file(write_file(text)))->get(0),
                  (Credentials{"id", "k="}));
    for (const char* text :
         {"aws_access_key_id=a", "aws_access_key_id=a b\naws_secret_access_key=k",
          "aws_access_key_id=a\naws_secret_access_key=k\naws_access_key_id=b"})
        EXPECT_FALSE(CredentialSource::from_file(write_file(text)).ok()) << text;
}

TEST_F(CredentialsTest, AChangedFileIsUsedAndABrokenOneBridged) {
    const auto source =
        *CredentialSource::from_file(write_file("aws_access_key_id=a\naws_secret_access_key=k"));
    EXPECT_EQ(source->get(0)->access_key_id, "a");
    write_file("aws_access_key_id=b\naws_secret_access_key=k");
    EXPECT_EQ(source->get(10'000)->access_key_id, "b");
    write_file("");
    EXPECT_EQ(source->get(20'000)->access_key_id, "b");
    EXPECT_TRUE(absl::IsUnavailable(source->get(80'000).status()));
}

TEST_F(CredentialsTest, NoOtherSourceIsTried) {
    const auto keys =
        environment_of({{"AWS_ACCESS_KEY_ID", "id\n"}, {"AWS_SECRET_ACCESS_KEY", "k"}});
    EXPECT_EQ(*(*CredentialSource::from_environment(keys))->get(0), (Credentials{"id", "k"}));
    EXPECT_FALSE(CredentialSource::from_web_identity(keys, "r", {}).ok());
    EXPECT_FALSE(CredentialSource::from_environment(environment_of({})).ok());
    EXPECT_FALSE(CredentialSource::from_file("").ok());
    EXPECT_FALSE(CredentialSource::from_container(keys, {}).ok());
}

TEST_F(CredentialsTest, AContainersTokenIsSentInPlainTextOnlyToALocalAgent) {
    const auto is_accepted = [](const char* url) {
        const auto environment = environment_of({{"AWS_CONTAINER_CREDENTIALS_FULL_URI", url}});
        return CredentialSource::from_container(environment, {}).ok();
    };
    for (const char* url : {"http://127.0.0.1:80/a", "http://[::1]:80", "https://agent.invalid"})
        EXPECT_TRUE(is_accepted(url)) << url;
    for (const char* url : {"http://agent.invalid", "http://127.0.0.1.agent.invalid",
                            "http://127.0.0.1:80@agent.invalid", "file:///etc/passwd"})
        EXPECT_FALSE(is_accepted(url)) << url;
}

TEST_F(CredentialsTest, AWebIdentityIsRenewedEarlyWithTheCurrentToken) {
    const auto endpoint = serve([](const http::Request& request, http::Server::Reply reply) {
        const auto form = http::parse_target("/?" + request.body).value_or(http::Target{}).query;
        reply({200,
               "<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>"
               "<AccessKeyId>" +
                   form.at("RoleArn") +
                   "</AccessKeyId><SecretAccessKey>k</SecretAccessKey>"
                   "<SessionToken>" +
                   form.at("WebIdentityToken") +
                   "</SessionToken></Credentials>"
                   "</AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>"});
    });
    const auto source = *CredentialSource::from_web_identity(
        environment_of({{"AWS_ENDPOINT_URL_STS", endpoint},
                        {"AWS_ROLE_ARN", "arn:role/r"},
                        {"AWS_WEB_IDENTITY_TOKEN_FILE", write_file("first+\n")}}),
        "r", {});
    constexpr base::InstantMs minute = 60'000;
    EXPECT_EQ(*source->get(0), (Credentials{"arn:role/r", "k", "first+"}));
    write_file("second");
    EXPECT_EQ(source->get(44 * minute)->session_token, "first+");
    EXPECT_EQ(source->get(45 * minute)->session_token, "second");
}

}  // namespace
}  // namespace io::object
