moldau_library(schema_avro
    SOURCES calendar.cc decimal.cc decoder.cc logical.cc types.cc
    COLD avro.cc compatibility.cc defaults.cc encoder.cc messages.cc parser.cc printer.cc
    DEPS schema absl::int128 absl::time)

moldau_test(schema_avro_test
    SOURCES compatibility_test.cc evolution_test.cc logical_test.cc parser_test.cc printer_test.cc records_test.cc
    DEPS schema_avro sim)
