moldau_library(http
    COLD
        router.cc server.cc target.cc
    DEPS base identity io tls Boost::headers)

moldau_test(http_test
    SOURCES router_test.cc server_test.cc target_test.cc ${CMAKE_SOURCE_DIR}/security/identity/key_fixture.cc
    DEPS http
    THREADS)
