moldau_library(schema_protobuf
    SOURCES record.cc
    COLD bounds.cc builtins.cc compatibility.cc from_json.cc json_input.cc linker.cc normalize.cc option_fields.cc
         options.cc package_names.cc parser.cc printer.cc protobuf.cc to_json.cc
    DEPS schema protobuf::libprotobuf absl::strings)

moldau_test(schema_protobuf_test
    SOURCES compatibility_test.cc evolution_test.cc option_fields_test.cc parser_test.cc printer_test.cc record_test.cc
    DEPS schema_protobuf sim absl::int128)
