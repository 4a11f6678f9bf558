moldau_library(schema_avro
    SOURCES decoder.cc types.cc
    COLD avro.cc compatibility.cc defaults.cc encoder.cc messages.cc parser.cc printer.cc
    DEPS schema)
