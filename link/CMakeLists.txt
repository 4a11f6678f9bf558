moldau_library(links
    SOURCES fetch_session.cc lag.cc partition_copy.cc
    DEPS base config kafka records metadata storage)

moldau_test(links_test
    SOURCES fetch_session_test.cc lag_test.cc partition_copy_test.cc
    DEPS links)
