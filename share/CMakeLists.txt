moldau_library(share
    SOURCES
        types.cc
    DEPS base kafka)
