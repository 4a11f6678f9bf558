moldau_library(tls
    SOURCES context.cc options.cc session.cc stream.cc
    DEPS base identity io OpenSSL::SSL absl::strings spdlog::spdlog)

moldau_test(tls_test
    SOURCES options_test.cc session_test.cc stream_test.cc ${CMAKE_SOURCE_DIR}/common/security/identity/key_fixture.cc
    DEPS tls
    THREADS)
