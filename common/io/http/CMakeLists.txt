# Without sockets.
moldau_library(http_routes COLD router.cc target.cc)

moldau_library(http
    COLD server.cc
    DEPS http_routes base identity io tls Boost::headers)

moldau_library(http_client
    COLD client.cc transfer.cc
    DEPS base io tls absl::strings CURL::libcurl fmt::fmt)
target_compile_definitions(moldau_http_client PRIVATE MOLDAU_VERSION="${PROJECT_VERSION}")

moldau_test(http_test
    SOURCES router_test.cc server_test.cc target_test.cc ${CMAKE_SOURCE_DIR}/common/security/identity/key_fixture.cc
    DEPS http
    THREADS)
