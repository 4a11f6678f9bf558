# moldau_link_statically(PROGRAM): takes the large C++ libraries from Debian's archives, because loading them is much of
# what a command costs (decision 44). mold resolves a symbol in the first library that has it, and drops unused ones,
# so call this before linking anything else.
function(moldau_link_statically program)
    set(folder /usr/lib/${CMAKE_LIBRARY_ARCHITECTURE})
    file(GLOB archives ${folder}/libabsl_*.a)
    foreach(name grpc++ grpc gpr upb address_sorting re2 rocksdb)
        list(APPEND archives ${folder}/lib${name}.a)
    endforeach()
    # The registry looks up the well-known types by name, so no symbol refers to their object files.
    list(APPEND archives "$<LINK_LIBRARY:WHOLE_ARCHIVE,${folder}/libprotobuf.a>")
    target_link_libraries(${program} PRIVATE ${archives} ${BZ2_LIBRARY})
    target_link_options(${program} PRIVATE LINKER:--as-needed)
endfunction()
