add_executable(avro_verdicts verdicts.cc)
target_compile_options(avro_verdicts PRIVATE ${MOLDAU_COLD_OPTIONS})
moldau_use_headers(avro_verdicts moldau_cold_headers)
moldau_link(avro_verdicts PRIVATE schema_avro)
