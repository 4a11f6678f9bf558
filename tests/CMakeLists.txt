add_subdirectory(cluster_sim)
add_subdirectory(node)
add_subdirectory(replication)
add_subdirectory(fuzz)
add_subdirectory(lab)
add_subdirectory(programs/avro_library)

# Preloaded into brokers by tests of whole processes. Like the lab's shims, it uses no sanitizer.
add_library(moldau_sleep_shim SHARED shims/sleep_shim.cc)
set_target_properties(moldau_sleep_shim PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
target_compile_options(moldau_sleep_shim PRIVATE ${MOLDAU_WARNINGS} -fno-sanitize=all)
target_link_options(moldau_sleep_shim PRIVATE -fno-sanitize=all)
target_link_libraries(moldau_sleep_shim PRIVATE dl)
