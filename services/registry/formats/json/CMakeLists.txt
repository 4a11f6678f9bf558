# Validation runs for every record of a strict topic, but most of its time is spent parsing the record. A second,
# optimized unit would compile nlohmann's templates again.
moldau_library(schema_json
    COLD applicators.cc compare_arrays.cc compare_combined.cc compare_objects.cc compare_scalars.cc
         compare_unevaluated.cc comparison.cc compile.cc documents.cc json_schema.cc matching.cc pattern.cc shape.cc
         unicode_classes.cc validate.cc values.cc warnings.cc
    DEPS schema http_routes absl::strings regex)

moldau_test(schema_json_test
    SOURCES comparison_test.cc compile_test.cc evolution_test.cc validate_test.cc
    DEPS schema_json sim_tests)
