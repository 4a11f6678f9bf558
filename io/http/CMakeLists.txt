# Without sockets.
moldau_library(http_routes COLD router.cc target.cc)

moldau_library(http
    COLD server.cc
    DEPS http_routes base identity io tls Boost::headers)

moldau_test(http_test
    SOURCES router_test.cc server_test.cc target_test.cc ${CMAKE_SOURCE_DIR}/security/identity/key_fixture.cc
    DEPS http
    THREADS)
