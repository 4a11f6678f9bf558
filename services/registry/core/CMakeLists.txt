moldau_library(registry_json SOURCES json_library.cc DEPS Boost::headers)

# Replaying and looking up are hot; deciding is not. state.cc is apart so that the mutants can replace it.
moldau_library(registry_core
    SOURCES annotations.cc guid.cc json_reader.cc model.cc records.cc subject.cc
    APART state.cc
    COLD candidate.cc compatibility.cc deletion.cc registration.cc schema_cache.cc settings.cc versions.cc
    DEPS schema_formats registry_json absl::function_ref absl::strings OpenSSL::Crypto)

moldau_test(registry_core_test
    SOURCES guid_test.cc records_test.cc schema_cache_test.cc shared_set_test.cc state_test.cc subject_test.cc
    DEPS registry_core)
