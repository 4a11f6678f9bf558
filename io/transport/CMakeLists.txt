moldau_library(transport
    SOURCES caller.cc channel.cc channel_credentials.cc connection.cc convert.cc handshakes.cc key_trial.cc
            mixed_listener.cc peer_certificates.cc protocol.cc reconnecting_stream.cc reflection.cc rules.cc
            security.cc server.cc server_credentials.cc sockets.cc
    DEPS base identity io proto_services gRPC::grpc++ gRPC::grpc gRPC::gpr spdlog::spdlog)

moldau_test(transport_test
    SOURCES call_tracker_test.cc protocol_test.cc reconnecting_stream_test.cc rules_test.cc security_test.cc
    DEPS transport
    THREADS)
