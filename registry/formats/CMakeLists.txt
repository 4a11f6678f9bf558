# The interface, and what the formats share.
moldau_library(schema COLD schema.cc DEPS base)

# AVRO

# PROTOBUF

# JSON

# parse_schema(), with all formats.
moldau_library(schema_formats COLD parse.cc DEPS schema)
