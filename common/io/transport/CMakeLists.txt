moldau_library(transport
    SOURCES acceptor.cc caller.cc channel.cc channel_credentials.cc connection.cc convert.cc dns.cc direct/call.cc
            direct/message_buffer.cc direct/session.cc direct/shard_hint.cc direct/status_message.cc direct/tls.cc
            handshakes.cc key_trial.cc peer_certificates.cc protocol.cc reconnecting_stream.cc reflection.cc rules.cc
            security.cc server.cc server_credentials.cc sockets.cc
    DEPS base identity io tls proto_services gRPC::grpc++ gRPC::grpc gRPC::gpr PkgConfig::nghttp2 spdlog::spdlog)

moldau_test(transport_test
    SOURCES call_tracker_test.cc direct/call_test.cc direct/session_test.cc dns_test.cc protocol_test.cc
            reconnecting_stream_test.cc rules_test.cc security_test.cc
    DEPS transport
    THREADS)
