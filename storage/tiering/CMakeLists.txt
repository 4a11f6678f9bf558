moldau_library(tiering
    COLD archiver.cc archiver_adopt.cc block.cc
        bucket.cc cache.cc claim.cc key_ring.cc manifest.cc names.cc reader.cc
        source_block.cc upload.cc
    DEPS base identity io object_store proto_tiering records storage absl::strings OpenSSL::Crypto spdlog::spdlog)

moldau_test(tiering_test
    SOURCES archiver_test.cc claim_test.cc format_test.cc key_ring_test.cc manifest_test.cc reader_test.cc
        source_test.cc
    DEPS tiering)

moldau_test(tiering_sim
    SOURCES sim/tiering_sim_test.cc
    DEPS tiering sim_tests
    LABELS sim)
