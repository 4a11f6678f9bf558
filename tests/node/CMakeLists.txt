# A whole node in the test's process, on real shards and a real disk, so that the sanitizers see it.
moldau_test(node_test
    SOURCES
        node_fixture.cc admin_test.cc committed_test.cc compacted_test.cc delegation_token_test.cc disk_test.cc
        fetch_test.cc grpc_test.cc login_test.cc memory_test.cc pipeline_test.cc produce_test.cc relay_test.cc
        restart_test.cc security_test.cc stall_test.cc topics_test.cc transactions_test.cc
        cold_fetch_test.cc transaction_stream_test.cc
    DEPS broker cli_survey proto_services records
    THREADS)
