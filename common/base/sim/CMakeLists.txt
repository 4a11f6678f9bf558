# Code shared by the simulations of all layers.
moldau_library(sim
    SOURCES exemption.cc seeds.cc
    DEPS base)

# The main() of simulations that are GoogleTest programs.
moldau_library(sim_tests
    SOURCES mutants.cc seed_tests.cc
    DEPS sim GTest::gtest)

moldau_test(base_sim_test
    SOURCES seeds_test.cc world_test.cc
    DEPS sim)

moldau_test(reseed_test
    SOURCES reseed_test.cc
    DEPS sim_tests)
