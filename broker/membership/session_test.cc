#include "broker/membership/session.h"

#include <gtest/gtest.h>

namespace broker {
namespace {

class SessionTest : public testing::Test {
  protected:
    void answer(Session::Answer answer) {
        answer.sent = now;
        session.answered(answer, now);
    }

    base::InstantMs now = 50'000;
    Session session{9000};
};

TEST_F(SessionTest, LastsFromTheHeartbeatThatWasAnswered) {
    EXPECT_TRUE(session.look(now)) << "nobody has had time to answer";
    EXPECT_EQ(session.end(), 0);
    session.answered({.sent = now - 1000}, now);
    EXPECT_EQ(session.end(), now + 8000);
    EXPECT_TRUE(session.look(now + 7999));
    EXPECT_FALSE(session.look(now + 8000));
}

TEST_F(SessionTest, OnceRevokedOnlyALaterHeartbeatRenewsIt) {
    answer({.index = 5});
    const base::InstantMs frozen_at = now + 100;
    now += 1000;
    session.revoke(frozen_at, now);
    EXPECT_FALSE(session.look(now));
    session.answered({.sent = frozen_at, .index = 5}, now);
    session.caught_up_to(5);
    EXPECT_FALSE(session.look(now));
    now += 20;
    answer({.index = 7});
    EXPECT_FALSE(session.look(now)) << "it does not know yet who leads";
    session.caught_up_to(7);
    EXPECT_TRUE(session.look(now));
}

TEST_F(SessionTest, ItsOwnControllersAnswerCountsForHalf) {
    answer({.by_itself = true});
    EXPECT_EQ(session.end(), now + 4500);
}

TEST_F(SessionTest, KnowsHowLongItHadNoAnswer) {
    EXPECT_EQ(session.silence(now), 0);
    answer({});
    now += 12'000;
    EXPECT_EQ(session.silence(now), 12'000);
    answer({});
    now += 500;
    answer({});
    EXPECT_EQ(session.silence(now), 12'000) << "whoever asks may hear of it a little later";
    now += 9000;
    answer({});
    EXPECT_EQ(session.silence(now), 9000);
}

/// As a process does that was stopped: others may have been made leaders meanwhile.
TEST_F(SessionTest, WhoHadNoneHasOneOnceItKnowsWhatItMissed) {
    answer({.index = 5});
    EXPECT_TRUE(session.look(now)) << "what is decided in a session is told in time";
    now += 9000;  // nobody looks
    answer({.index = 7});
    EXPECT_FALSE(session.look(now)) << "it is answered, but has not followed";
    EXPECT_EQ(session.end(), 0);
    EXPECT_FALSE(session.caught_up_to(6));
    EXPECT_TRUE(session.caught_up_to(7));
    EXPECT_FALSE(session.caught_up_to(8)) << "nothing new";
    EXPECT_TRUE(session.look(now));
    EXPECT_EQ(session.end(), now + 9000);
}

TEST_F(SessionTest, ABrokerThatStaysBehindNeedsOnlyWhatItMissed) {
    answer({.index = 5});
    now += 9000;
    answer({.index = 100});
    now += 500;
    answer({.index = 200});
    EXPECT_FALSE(session.caught_up_to(99));
    EXPECT_FALSE(session.look(now));
    EXPECT_TRUE(session.caught_up_to(100));
    EXPECT_TRUE(session.look(now));
}

TEST_F(SessionTest, WhoIsOutOfServiceHasNone) {
    answer({.index = 5});
    answer({.index = 6, .taken_out = true});
    EXPECT_FALSE(session.look(now));
    EXPECT_GT(session.heard_until(), now);
    answer({.index = 8});
    EXPECT_FALSE(session.look(now)) << "others led meanwhile";
    EXPECT_TRUE(session.caught_up_to(8));
    EXPECT_TRUE(session.look(now));
}

}  // namespace
}  // namespace broker
