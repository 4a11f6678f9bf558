# The interface, and what the formats share.
moldau_library(schema SOURCES json_text.cc schema.cc DEPS base fmt::fmt nlohmann_json::nlohmann_json)

add_subdirectory(avro)

add_subdirectory(protobuf)

add_subdirectory(json)

# parse_schema(), with all formats.
moldau_library(schema_formats COLD parse.cc DEPS schema schema_avro schema_json schema_protobuf)

moldau_test(schema_formats_test SOURCES json_text_test.cc schema_test.cc DEPS schema_formats)
