#include "broker/access/jwks_endpoint.h"

#include <gtest/gtest.h>

namespace broker {
namespace {

TEST(JwksEndpoint, AUrlIsShownWithoutItsSecrets) {
    EXPECT_EQ(url_without_secrets("https://idp:8443/certs"), "https://idp:8443/certs");
    EXPECT_EQ(url_without_secrets("https://ann:secret@idp/certs"), "https://idp/certs");
    EXPECT_EQ(url_without_secrets("http://ann:se/c@ret@idp/certs?key=secret"), "http://idp/certs");
    EXPECT_EQ(url_without_secrets("https://ann:se?cret@idp/certs"), "https://(hidden)");
    EXPECT_EQ(url_without_secrets("https://idp/certs?key=se@cret"), "https://(hidden)");
}

}  // namespace
}  // namespace broker
