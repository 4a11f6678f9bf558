# Without sockets.
moldau_library(http_routes COLD router.cc target.cc)

moldau_library(http
    COLD server.cc
    DEPS http_routes base identity io tls Boost::headers)
# Boost 1.81 uses std::aligned_storage, which C++23 deprecates, and clang reports that where it is instantiated.
target_compile_options(moldau_http PRIVATE $<$<CXX_COMPILER_ID:Clang>:-Wno-deprecated-declarations>)

moldau_library(http_client
    COLD client.cc transfer.cc
    DEPS base io tls absl::strings CURL::libcurl fmt::fmt)
target_compile_definitions(moldau_http_client PRIVATE MOLDAU_VERSION="${PROJECT_VERSION}")

moldau_test(http_test
    SOURCES router_test.cc server_test.cc target_test.cc ${CMAKE_SOURCE_DIR}/common/security/identity/key_fixture.cc
    DEPS http
    THREADS)
