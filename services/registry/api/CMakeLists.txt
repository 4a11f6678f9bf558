moldau_library(registry_api
    COLD access.cc api.cc handlers.cc ids.cc lists.cc settings.cc subjects.cc
    DEPS registry_core http_routes rights)

moldau_test(registry_api_test
    SOURCES access_test.cc annotations_test.cc api_test.cc ids_test.cc lists_test.cc settings_test.cc subjects_test.cc
    DEPS registry_api)

add_executable(registry_bench registry_bench.cc)
target_link_libraries(registry_bench PRIVATE moldau_registry_api benchmark::benchmark)
moldau_link_optimized_first(registry_bench)
