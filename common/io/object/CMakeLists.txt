moldau_library(object_store
    COLD aws_roles.cc credentials.cc folder_store.cc location.cc s3_store.cc signature.cc store.cc xml.cc
    DEPS base identity io http_client absl::random_random absl::strings absl::time Boost::headers OpenSSL::Crypto
        nlohmann_json::nlohmann_json spdlog::spdlog)

moldau_test(object_store_test
    SOURCES credentials_test.cc folder_store_test.cc location_test.cc s3_store_test.cc signature_test.cc
    DEPS object_store http
    THREADS)
