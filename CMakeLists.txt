cmake_minimum_required(VERSION 4.4)
set(CMAKE_BUILD_TYPE Release CACHE STRING "Release, Debug, RelWithDebInfo or None")
set(CMAKE_CXX_FLAGS_RELEASE "-O2 -DNDEBUG" CACHE STRING "Compiler flags of the Release build type")
project(moldau VERSION 0.5.0 LANGUAGES CXX)

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
list(APPEND CMAKE_MODULE_PATH ${CMAKE_SOURCE_DIR}/cmake)

option(MOLDAU_DEVELOPMENT "Build tests and benchmarks too, treat warnings as errors, and link with mold" OFF)
include(CMakeDependentOption)
cmake_dependent_option(MOLDAU_STATIC_LIBRARIES "Link gRPC, protobuf, abseil, RE2 and RocksDB into moldau" ON
                       "MOLDAU_DEVELOPMENT;EXISTS /usr/lib/${CMAKE_LIBRARY_ARCHITECTURE}/libgrpc.a" OFF)

include(Compiler)
include(Packages)
include(Moldau)
include(Fuzz)

if(MOLDAU_DEVELOPMENT)
    enable_testing()
else()
    set(only_on_demand EXCLUDE_FROM_ALL)
endif()
# The layers, lowest first; tests/layering.py holds the list of who may include whom.
foreach(folder common/base proto common/security common/config common/io common/kafka common/metadata
        common/kafka_client storage/store storage storage/tiering controller replication services/coordination
        services/groups services/link services/share services/transactions services/registry services/backup broker
        client cli cli/lab cli/app bench examples tests)
    if(EXISTS ${CMAKE_SOURCE_DIR}/${folder}/CMakeLists.txt)
        add_subdirectory(${folder} ${only_on_demand})
    endif()
endforeach()
add_custom_target(moldau_product ALL)
add_dependencies(moldau_product moldau moldau_client)
# What tests of whole processes run, and benchmarks: all but unit tests and simulations.
add_custom_target(moldau_process_programs)
add_dependencies(moldau_process_programs moldau moldau_disk_shim moldau_clock_shim moldau_dns_shim moldau_sleep_shim
                 grpc_example moldau_client moldau_load moldau_pipeline moldau_small_pipeline records_bench
                 rights_bench registry_bench lab_report_of avro_verdicts)
include(Install)
