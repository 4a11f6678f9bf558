package main

import (
	"strconv"

	"github.com/segmentio/kafka-go"
)

type kafkaGoAdmin struct{ client *kafka.Client }

func newKafkaGoAdmin(options Options) kafkaGoAdmin {
	return kafkaGoAdmin{&kafka.Client{Addr: kafka.TCP(options.Bootstrap), Transport: kafkaGoTransport(options)}}
}

func (kafkaGo) NewAdmin(options Options) (Admin, error) {
	return newKafkaGoAdmin(options), nil
}

func (a kafkaGoAdmin) CreateTopic(topic string, partitions int32, config map[string]string) error {
	spec := kafka.TopicConfig{Topic: topic, NumPartitions: int(partitions), ReplicationFactor: 1}
	for name, value := range config {
		spec.ConfigEntries = append(spec.ConfigEntries, kafka.ConfigEntry{ConfigName: name, ConfigValue: value})
	}
	response, err := a.client.CreateTopics(ctx, &kafka.CreateTopicsRequest{Topics: []kafka.TopicConfig{spec}})
	if err != nil {
		return err
	}
	return response.Errors[topic]
}

func (a kafkaGoAdmin) DeleteTopic(topic string) error {
	response, err := a.client.DeleteTopics(ctx, &kafka.DeleteTopicsRequest{Topics: []string{topic}})
	if err != nil {
		return err
	}
	return response.Errors[topic]
}

func (a kafkaGoAdmin) metadata(topics ...string) (*kafka.MetadataResponse, error) {
	a.client.Transport.(*kafka.Transport).CloseIdleConnections() // otherwise the response comes from its cache
	return a.client.Metadata(ctx, &kafka.MetadataRequest{Topics: topics})
}

func (a kafkaGoAdmin) Topics() ([]string, error) {
	response, err := a.metadata()
	if err != nil {
		return nil, err
	}
	return convert(response.Topics, func(topic kafka.Topic) string { return topic.Name }), nil
}

func (a kafkaGoAdmin) Partitions(topic string) (int, error) {
	response, err := a.metadata(topic)
	if err != nil {
		return 0, err
	}
	return len(response.Topics[0].Partitions), response.Topics[0].Error
}

func (a kafkaGoAdmin) AddPartitions(topic string, total int32) error {
	response, err := a.client.CreatePartitions(ctx, &kafka.CreatePartitionsRequest{
		Topics: []kafka.TopicPartitionsConfig{{Name: topic, Count: total}}})
	if err != nil {
		return err
	}
	return response.Errors[topic]
}

func (a kafkaGoAdmin) TopicConfig(topic string) (map[string]string, error) {
	return a.config(kafka.ResourceTypeTopic, topic)
}

func (a kafkaGoAdmin) BrokerConfig() (map[string]string, error) {
	response, err := a.metadata()
	if err != nil {
		return nil, err
	}
	return a.config(kafka.ResourceTypeBroker, strconv.Itoa(response.Brokers[0].ID))
}

func (a kafkaGoAdmin) config(kind kafka.ResourceType, name string) (map[string]string, error) {
	response, err := a.client.DescribeConfigs(ctx, &kafka.DescribeConfigsRequest{
		Resources: []kafka.DescribeConfigRequestResource{{ResourceType: kind, ResourceName: name}}})
	if err != nil {
		return nil, err
	}
	out := map[string]string{}
	for _, entry := range response.Resources[0].ConfigEntries {
		out[entry.ConfigName] = entry.ConfigValue
	}
	return out, response.Resources[0].Error
}

func (a kafkaGoAdmin) SetConfig(topic, name, value string) error {
	response, err := a.client.IncrementalAlterConfigs(ctx, &kafka.IncrementalAlterConfigsRequest{
		Resources: []kafka.IncrementalAlterConfigsRequestResource{{
			ResourceType: kafka.ResourceTypeTopic, ResourceName: topic,
			Configs: []kafka.IncrementalAlterConfigsRequestConfig{{Name: name, Value: value}}}}})
	if err != nil {
		return err
	}
	return response.Resources[0].Error
}

func (a kafkaGoAdmin) ListOffset(topic string, partition int32, timestamp int64) (int64, error) {
	response, err := a.client.ListOffsets(ctx, &kafka.ListOffsetsRequest{
		Topics: map[string][]kafka.OffsetRequest{topic: {{Partition: int(partition), Timestamp: timestamp}}}})
	if err != nil {
		return 0, err
	}
	found := response.Topics[topic][0]
	for offset := range found.Offsets {
		return offset, found.Error
	}
	if timestamp == kafka.FirstOffset {
		return found.FirstOffset, found.Error
	}
	return found.LastOffset, found.Error
}

func (a kafkaGoAdmin) Groups() ([]string, error) {
	response, err := a.client.ListGroups(ctx, &kafka.ListGroupsRequest{})
	if err != nil {
		return nil, err
	}
	return convert(response.Groups, func(group kafka.ListGroupsResponseGroup) string { return group.GroupID }),
		response.Error
}

func (a kafkaGoAdmin) describeGroup(group string) (kafka.DescribeGroupsResponseGroup, error) {
	response, err := a.client.DescribeGroups(ctx, &kafka.DescribeGroupsRequest{GroupIDs: []string{group}})
	if err != nil {
		return kafka.DescribeGroupsResponseGroup{}, err
	}
	return response.Groups[0], response.Groups[0].Error
}

func (a kafkaGoAdmin) DescribeGroup(group string) (Group, error) {
	described, err := a.describeGroup(group)
	return Group{described.GroupState, len(described.Members)}, err
}

func (a kafkaGoAdmin) DeleteGroup(group string) error {
	response, err := a.client.DeleteGroups(ctx, &kafka.DeleteGroupsRequest{GroupIDs: []string{group}})
	if err != nil {
		return err
	}
	return response.Errors[group]
}

func (a kafkaGoAdmin) Committed(group, topic string, partition int32) (int64, error) {
	response, err := a.client.OffsetFetch(ctx, &kafka.OffsetFetchRequest{
		GroupID: group, Topics: map[string][]int{topic: {int(partition)}}})
	if err != nil {
		return 0, err
	}
	if response.Error != nil {
		return 0, response.Error
	}
	return response.Topics[topic][0].CommittedOffset, response.Topics[topic][0].Error
}
