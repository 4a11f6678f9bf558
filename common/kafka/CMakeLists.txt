moldau_library(kafka
    SOURCES
        codec.cc consumer_protocol.cc errors.cc header.cc negotiation.cc printable.cc rights.cc
        messages/cluster.cc messages/data.cc messages/groups.cc messages/offsets.cc messages/share.cc
        messages/transactions.cc
    COLD
        messages/admin.cc messages/brokers.cc messages/configs.cc messages/group_admin.cc messages/placement.cc
        backup_status.cc messages/backups.cc messages/links.cc
        messages/quorum.cc messages/security.cc messages/topics.cc
        degradations.cc fault_rule.cc findings.cc group_description.cc
    DEPS base rights absl::strings absl::time)

# Instantiates the templates of every message, which is slow, so the test programs share it.
add_library(kafka_any_message STATIC testing/any_message.cc testing/json.cc)
target_compile_options(kafka_any_message PRIVATE -O0)
target_link_libraries(kafka_any_message PUBLIC moldau_kafka)

foreach(folder records fuzz)
    if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt)
        add_subdirectory(${folder})
    endif()
endforeach()

moldau_test(kafka_test
    SOURCES
        consumer_protocol_test.cc errors_test.cc golden_test.cc header_test.cc negotiation_test.cc rights_test.cc
        backup_status_test.cc fault_rule_test.cc group_description_test.cc round_trip_test.cc wire_test.cc
    DEPS kafka kafka_any_message regex nlohmann_json::nlohmann_json)
