#include "replication/replica/replica_fixture.h"

namespace replica {
namespace {

class ReportTest : public ReplicaTest {
  protected:
    ReportTest() {
        log.next = log.on_disk = 30;
        log.epochs = {{0, 0}, {2, 10}, {3, 30}};
    }
    Assignment with_reports(LeaderEpoch epoch, Ids isr, BrokerId leader) {
        auto out = row(epoch, epoch, std::move(isr), leader);
        out.log_reports = true;
        return out;
    }
    /// The truncation that follows when the leader reports that epoch 2 ended at offset 20.
    std::optional<Cut> diverge(Replica& replica, const Assignment& to) {
        const auto attach = sent_attach(replica.assign(to, 0));
        return replica.attach_answered({to.row.epoch, attach->session, Diverged{{2, 20}}}, 0).cut;
    }
};

TEST_F(ReportTest, HasTheSyncedEndAndTheEpochsWithRecords) {
    log.on_disk = 25;
    auto to = with_reports(5, {}, kNobody);
    const auto report = core.assign(to, 0).report;
    ASSERT_TRUE(report);
    EXPECT_EQ(report->epoch, 5);
    EXPECT_EQ(report->log,
              (metadata::LogReport{.broker = me, .end = 25, .epochs = {{2, 25}, {0, 10}}}));
    to.row.reported = {me};
    EXPECT_FALSE(core.assign(to, 0).report);
}

TEST_F(ReportTest, IsNotSentWithALeaderOrToAnOlderController) {
    EXPECT_FALSE(core.assign(with_reports(4, {b}, b), 0).report);
    EXPECT_FALSE(core.assign(row(5, 5, {}, kNobody), 0).report);
}

TEST_F(ReportTest, WaitsUntilTheRecoveredLogIsKnownToBeSynced) {
    log.on_disk = 10;
    Replica restarted({me, 10}, kOptions, log, 0);
    EXPECT_FALSE(restarted.assign(with_reports(5, {}, kNobody), 0).report);
    log.on_disk = 30;
    EXPECT_EQ(restarted.log_moved(0).report.value().log.end, 30);
}

TEST_F(ReportTest, AFailedLogIsOffline) {
    (void)core.assign(with_reports(4, {me}, me), 0);
    EXPECT_EQ(core.log_failed(0).report.value().kind, Report::offline);
}

TEST_F(ReportTest, AnIncompleteLogDoesNotLeadUntilItWasOutOfTheIsr) {
    log.lost_records = true;
    Replica damaged({me, 10}, kOptions, log, 0);
    const auto e = damaged.assign(with_reports(4, {me}, me), 0);
    EXPECT_FALSE(damaged.leading());
    EXPECT_TRUE(e.propose) << "an older controller learns of it by the resignation";
    EXPECT_EQ(e.report.value().kind, Report::incomplete);
    EXPECT_FALSE(damaged.assign(with_reports(5, {}, kNobody), 0).report.value().log.intact);
    EXPECT_FALSE(damaged.log_is_complete());
    (void)damaged.assign(with_reports(6, {me}, me), 0);
    EXPECT_TRUE(damaged.leading());
    EXPECT_TRUE(damaged.log_is_complete());
}

TEST_F(ReportTest, ACorruptEpochIsOfflineUntilItIsTruncated) {
    log.epochs.back() = {1026, 25};
    EXPECT_EQ(core.assign(with_reports(5, {}, kNobody), 0).report.value().kind, Report::offline);
    (void)core.assign(with_reports(6, {me}, me), 0);
    EXPECT_FALSE(core.leading());
    auto to = with_reports(7, {b}, b);
    to.row.offline = {me};
    EXPECT_EQ(core.assign(to, 0).cut, (Cut{.to = 25, .set_aside = true}));
    log.epochs.pop_back();
    log.next = log.on_disk = 25;
    const auto e = core.cut_done(0);
    EXPECT_EQ(sent_attach(e).value().last_epoch, 2);
    EXPECT_EQ(e.report.value().kind, Report::contents);
}

TEST_F(ReportTest, RecordsAreSetAsideOnlyIfTheyMayHaveBeenAcknowledged) {
    auto to = with_reports(5, {b}, b);
    EXPECT_EQ(diverge(core, to), (Cut{.to = 20}));
    Replica with_high_watermark({me, 10}, kOptions, log, 21);
    EXPECT_EQ(diverge(with_high_watermark, to), (Cut{.to = 20, .set_aside = true}));
    to.row.recovery_epoch = 4;
    Replica after_recovery({me, 10}, kOptions, log, 0);
    EXPECT_EQ(diverge(after_recovery, to), (Cut{.to = 20, .set_aside = true}));
}

}  // namespace
}  // namespace replica
