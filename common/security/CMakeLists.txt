add_subdirectory(identity)
add_subdirectory(rights)
