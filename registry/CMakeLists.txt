add_subdirectory(formats)
add_subdirectory(core)
add_subdirectory(api)
add_subdirectory(sim)
