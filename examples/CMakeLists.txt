# Programs of users, as docs/ shows them. The tests run them.
add_executable(grpc_example grpc/produce_consume.cc)
target_link_libraries(grpc_example PRIVATE moldau_options moldau_proto_services)
# Also built outside the checkout, by tests/cluster/grpc/test_client.py.
add_executable(client_example client/million.cc)
target_link_libraries(client_example PRIVATE moldau_options moldau_client)
