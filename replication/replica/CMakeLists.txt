moldau_library(replica
    SOURCES follower.cc in_sync.cc leader.cc replica.cc report.cc
    DEPS base)

moldau_test(replica_test
    SOURCES replica_test.cc report_test.cc returning_replica_test.cc unhealthy_replica_test.cc
    DEPS replica)
