#pragma once

/// The gRPC paths of the methods in proto/broker.proto.
namespace client::method {

inline constexpr char create_topic[] = "/moldau.broker.v1.Broker/CreateTopic";
inline constexpr char delete_topic[] = "/moldau.broker.v1.Broker/DeleteTopic";
inline constexpr char end_transaction[] = "/moldau.broker.v1.Broker/EndTransaction";
inline constexpr char fetch_stream[] = "/moldau.broker.v1.Broker/FetchStream";
inline constexpr char init_producer_id[] = "/moldau.broker.v1.Broker/InitProducerId";
inline constexpr char join_group[] = "/moldau.broker.v1.Broker/JoinGroup";
inline constexpr char leave_group[] = "/moldau.broker.v1.Broker/LeaveGroup";
inline constexpr char list_offsets[] = "/moldau.broker.v1.Broker/ListOffsets";
inline constexpr char metadata[] = "/moldau.broker.v1.Broker/Metadata";
inline constexpr char offset_commit[] = "/moldau.broker.v1.Broker/OffsetCommit";
inline constexpr char offset_fetch[] = "/moldau.broker.v1.Broker/OffsetFetch";
inline constexpr char produce_stream[] = "/moldau.broker.v1.Broker/ProduceStream";
inline constexpr char share_consume[] = "/moldau.broker.v1.Broker/ShareConsume";

}  // namespace client::method
