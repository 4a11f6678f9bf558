moldau_library(transport
    SOURCES caller.cc channel.cc connection.cc convert.cc reflection.cc server.cc
    THEN handshakes.cc rules.cc security.cc server_credentials.cc
         channel_credentials.cc key_trial.cc peer_certificates.cc sockets.cc
    APART mixed_listener.cc protocol.cc
    DEPS base identity io proto_services gRPC::grpc++ gRPC::grpc gRPC::gpr spdlog::spdlog)

moldau_test(transport_test
    SOURCES protocol_test.cc rules_test.cc security_test.cc
    DEPS transport
    THREADS)
