#include "common/io/transport/fixture.h"
#include "controller/quorum/peers_fixture.h"

namespace quorum {
namespace {

using testing::HasSubstr;

PeerOptions with(std::shared_ptr<transport::Security> security) {
    PeerOptions out;
    out.security = std::move(security);
    return out;
}

TEST(PeersSecurity, NodesWithKeysOfOneAuthorityExchangeMessages) {
    const transport::Authority ours;
    TestNode a(member(0), 0, with(ours.security("node"))),
        b(member(1), 0, with(ours.security("node")));
    introduce({&a, &b});
    a.send(b.self(), 7);
    EXPECT_EQ(b.wait_messages(1).front().term, 7);
}

TEST(PeersSecurity, AClientOfTheClusterCannotSpeakRaft) {
    const transport::Authority ours;
    TestNode a(member(0), 0, with(ours.security("node"))),
        b(member(1), 0, with(ours.security("ann")));
    b.know({&a, &b});
    const auto seen = b.wait_trouble(Trouble::rejected);
    EXPECT_THAT(base::message(seen.status), HasSubstr("User:CN=ann is no node of this cluster"));
    EXPECT_EQ(a.message_count(), 0u);
}

TEST(PeersSecurity, BothSidesReportWhyTheyAreNotConnected) {
    const transport::Authority ours, foreign("another cluster");
    TestNode a(member(0), 0, with(ours.security("node")));
    TestNode b(member(1), 0, with(foreign.security("node")));
    TestNode c(member(2));
    for (auto* node : {&a, &b, &c}) node->know({&a, &b, &c});
    const auto reason = [](TestNode& node) {
        return base::message(node.wait_trouble(Trouble::distrusted).status);
    };
    EXPECT_THAT(reason(b), testing::AnyOf(HasSubstr("not signed by an authority"),
                                          HasSubstr("speaks no TLS")));
    EXPECT_THAT(reason(a), testing::AnyOf(HasSubstr("not signed by an authority"),
                                          HasSubstr("speaks no TLS")));
    EXPECT_THAT(base::message(c.wait_trouble(Trouble::unreachable).status),
                HasSubstr("one side speaks TLS and the other does not"));
}

}  // namespace
}  // namespace quorum
