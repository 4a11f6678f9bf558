moldau_library(replica
    SOURCES follower.cc handover.cc in_sync.cc leader.cc pace.cc replica.cc report.cc
    DEPS base)

moldau_test(replica_test
    SOURCES pace_test.cc replica_test.cc report_test.cc returning_replica_test.cc unhealthy_replica_test.cc
    DEPS replica)
