# The messages that nodes keep and exchange. Generated code is not ours: its headers are SYSTEM
# includes, and its sources are compiled without our warnings.
set(generated ${CMAKE_BINARY_DIR}/generated)

set(protoc protobuf::protoc)
set(grpc_plugin $<TARGET_FILE:gRPC::grpc_cpp_plugin>)
if(CMAKE_CROSSCOMPILING)
    # The imported programs are those of the target architecture.
    find_program(HOST_PROTOC protoc REQUIRED)
    find_program(HOST_GRPC_PLUGIN grpc_cpp_plugin REQUIRED)
    set(protoc ${HOST_PROTOC})
    set(grpc_plugin ${HOST_GRPC_PLUGIN})
endif()

# generate(OUT raft.pb PLUGIN_OPTIONS...): what protoc makes of proto/raft.proto.
function(generate out)
    string(REGEX REPLACE "\\..*" "" name ${out})
    add_custom_command(
        OUTPUT ${generated}/proto/${out}.cc ${generated}/proto/${out}.h
        COMMAND ${CMAKE_COMMAND} -E make_directory ${generated}/proto
        COMMAND ${protoc} --proto_path=${CMAKE_SOURCE_DIR} ${ARGN} proto/${name}.proto
        DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/${name}.proto ${CMAKE_CURRENT_SOURCE_DIR}/raft.proto
        WORKING_DIRECTORY ${CMAKE_SOURCE_DIR}
        VERBATIM)
    moldau_generates(${generated}/proto/${out}.h)
    set_source_files_properties(${generated}/proto/${out}.cc PROPERTIES COMPILE_OPTIONS -w)
endfunction()

set(hot broker.pb raft.pb replication.pb transaction_stream.pb)
# broker.pb and metadata.pb can't be in one unit: protoc gives their private tables the same names.
set(cold controller.pb metadata.pb reflection_v1.pb reflection_v1alpha.pb)
foreach(name ${hot} ${cold})
    generate(${name} --cpp_out=${generated})
endforeach()
list(TRANSFORM hot REPLACE ".+" "${generated}/proto/\\0.cc")
list(TRANSFORM cold REPLACE ".+" "${generated}/proto/\\0.cc")
moldau_library(proto SOURCES ${hot} COLD ${cold} DEPS protobuf::libprotobuf)
# controller.pb.h includes it. The two libraries link each other, so Make may build either first.
add_dependencies(moldau_proto generated_proto_raft_pb_h)
add_dependencies(moldau_proto_cold generated_proto_raft_pb_h)
target_include_directories(moldau_proto SYSTEM PUBLIC ${generated})

generate(tiering.pb --cpp_out=${generated})
moldau_library(proto_tiering COLD ${generated}/proto/tiering.pb.cc DEPS protobuf::libprotobuf)
target_include_directories(moldau_proto_tiering SYSTEM PUBLIC ${generated})

generate(backup.pb --cpp_out=${generated})
moldau_library(proto_backup COLD ${generated}/proto/backup.pb.cc DEPS protobuf::libprotobuf)
target_include_directories(moldau_proto_backup SYSTEM PUBLIC ${generated})

# The services, apart from the messages: most who read messages need no gRPC.
set(sources)
foreach(name broker controller raft reflection_v1 reflection_v1alpha replication)
    generate(${name}.grpc.pb --grpc_out=${generated} --plugin=protoc-gen-grpc=${grpc_plugin})
    list(APPEND sources ${generated}/proto/${name}.grpc.pb.cc)
endforeach()
moldau_library(proto_services COLD ${sources} DEPS proto gRPC::grpc++)
