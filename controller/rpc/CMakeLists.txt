moldau_library(controller_rpc
    COLD
        client.cc endpoint.cc wire.cc
    DEPS base io metadata proto proto_services controller_wire transport)

moldau_test(controller_rpc_test
    SOURCES cut_test.cc rpc_test.cc stop_test.cc wire_test.cc
    DEPS controller_rpc
    THREADS)
