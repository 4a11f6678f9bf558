add_executable(moldau_load load/load.cc load/load_consume.cc load/load_endtoend.cc load/load_native.cc
                           load/load_produce.cc load/load_steady.cc load/load_visits.cc)
target_link_libraries(moldau_load PRIVATE moldau_cli_survey moldau_client CLI11::CLI11 nlohmann_json::nlohmann_json
                      PkgConfig::rdkafka Threads::Threads)

# The machine's upper limit without a broker, as a baseline.
add_executable(moldau_pipeline baselines/pipeline.cc)
target_link_libraries(moldau_pipeline PRIVATE Threads::Threads)

# The time to sync many partitions with each log.sync.method.
add_executable(moldau_syncs baselines/syncs.cc)
target_link_libraries(moldau_syncs PRIVATE moldau_storage Threads::Threads)
set_target_properties(moldau_syncs PROPERTIES EXCLUDE_FROM_ALL TRUE)
