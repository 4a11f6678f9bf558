moldau_library(rights
    SOURCES acl.cc acls.cc address.cc authorizer.cc quotas.cc usage.cc
    DEPS base absl::strings)

moldau_test(rights_test
    SOURCES acl_test.cc acls_test.cc address_test.cc authorizer_test.cc quotas_test.cc usage_test.cc
    DEPS rights)

add_executable(rights_bench rights_bench.cc)
target_link_libraries(rights_bench PRIVATE moldau_rights benchmark::benchmark)
