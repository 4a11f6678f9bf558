# Shared by the simulation and the mutants.
add_library(registry_sim_parts OBJECT model.cc simulation.cc)
moldau_use_headers(registry_sim_parts moldau_headers)
moldau_together(registry_sim_parts)
target_link_libraries(registry_sim_parts PUBLIC moldau_options moldau_sim moldau_registry_api)

add_executable(registry_sim registry_sim.cc)
target_link_libraries(registry_sim PRIVATE registry_sim_parts)
# Fewer than MOLDAU_SEEDS: a seed parses hundreds of schemas, in cold code.
if(MOLDAU_SANITIZE)
    moldau_run(registry_sim sim --seeds 1..20)
else()
    moldau_run(registry_sim sim --seeds 1..100)
endif()

# A copy of the core with faults that can be switched on; see mutants/mutants.txt. It defines everything that the
# core's cold unit and state.cc do, so the linker takes neither from the library.
set(core ${CMAKE_SOURCE_DIR}/services/registry/core)
moldau_plant_faults(mutated ${core} registry compatibility.cc deletion.cc registration.cc settings.cc state.cc)
moldau_test(registry_mutants_test
    SOURCES mutants/mutants_test.cc ${core}/candidate.cc ${core}/schema_cache.cc ${core}/versions.cc ${mutated}
    DEPS registry_sim_parts sim_tests
    LABELS sim)
target_include_directories(registry_mutants_test PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/mutated)
