moldau_library(share
    SOURCES
        types.cc partition/acquire.cc partition/in_flight.cc partition/share_partition.cc
    DEPS base config kafka)
