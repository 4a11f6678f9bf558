set(for_clang "")
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND fmt_VERSION_MAJOR EQUAL 9)
    set(for_clang compiled_elsewhere.cc)
endif()
moldau_library(base
    SOURCES check.cc crc32c.cc file.cc histogram.cc option_text.cc options.cc pieces.cc protobuf.cc text_file.cc
            trusted_time.cc unicode.cc utf8.cc uuid.cc varint.cc
    # Only programs that log link it, and libfmt with it.
    APART ${for_clang}
    DEPS absl::status absl::statusor absl::strings absl::any_invocable ${ISAL_LIBRARY})

# The only user of RE2.
moldau_library(regex SOURCES regex.cc regex_syntax.cc DEPS base absl::strings re2::re2)

# What moldau_test() links.
add_library(moldau_one_thread OBJECT one_thread.cc)
target_compile_options(moldau_one_thread PRIVATE -fno-sanitize=all)
add_library(moldau_source_tree STATIC source_tree.cc)
target_link_libraries(moldau_source_tree PRIVATE moldau_options)
file(REAL_PATH ${CMAKE_RUNTIME_OUTPUT_DIRECTORY} programs)
file(RELATIVE_PATH source_tree ${programs} ${CMAKE_SOURCE_DIR})
target_compile_definitions(moldau_source_tree PRIVATE MOLDAU_SOURCE_TREE="${source_tree}")

add_subdirectory(sim)

moldau_test(base_test
    SOURCES backoff_test.cc contains_test.cc crc32c_test.cc file_test.cc histogram_test.cc options_test.cc
        lifetime_test.cc pace_test.cc probation_test.cc
        pieces_test.cc protobuf_test.cc text_file_test.cc throttle_test.cc trusted_time_test.cc utf8_test.cc
        uuid_test.cc varint_test.cc fair_queue_test.cc regex_test.cc time_limit_test.cc
    DEPS base regex)
