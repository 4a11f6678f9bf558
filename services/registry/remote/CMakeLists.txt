# Shared by the command line and the console, which read a registry through its REST API.
moldau_library(schema_remote COLD diff.cc loader.cc resources.cc DEPS registry_core schema_formats)

moldau_test(schema_remote_test SOURCES diff_test.cc loader_test.cc resources_test.cc DEPS schema_remote)
