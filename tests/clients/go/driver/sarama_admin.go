package main

import (
	"maps"
	"slices"
	"strconv"

	"github.com/IBM/sarama"
)

type saramaAdmin struct {
	client sarama.Client
	admin  sarama.ClusterAdmin
}

func (saramaLibrary) NewAdmin(options Options) (Admin, error) {
	client, err := sarama.NewClient([]string{options.Bootstrap}, saramaConfig(options))
	if err != nil {
		return nil, err
	}
	admin, err := sarama.NewClusterAdminFromClient(client)
	return saramaAdmin{client, admin}, err
}

func (a saramaAdmin) CreateTopic(topic string, partitions int32, config map[string]string) error {
	detail := sarama.TopicDetail{NumPartitions: partitions, ReplicationFactor: 1, ConfigEntries: pointersTo(config)}
	return a.admin.CreateTopic(topic, &detail, false)
}

func (a saramaAdmin) DeleteTopic(topic string) error {
	return a.admin.DeleteTopic(topic)
}

func (a saramaAdmin) Topics() ([]string, error) {
	if err := a.client.RefreshMetadata(); err != nil {
		return nil, err
	}
	return a.client.Topics()
}

func (a saramaAdmin) Partitions(topic string) (int, error) {
	topics, err := a.admin.ListTopics()
	return int(topics[topic].NumPartitions), err
}

func (a saramaAdmin) AddPartitions(topic string, total int32) error {
	return a.admin.CreatePartitions(topic, total, nil, false)
}

func (a saramaAdmin) TopicConfig(topic string) (map[string]string, error) {
	return a.config(sarama.TopicResource, topic)
}

func (a saramaAdmin) BrokerConfig() (map[string]string, error) {
	return a.config(sarama.BrokerResource, strconv.Itoa(int(a.client.Brokers()[0].ID())))
}

func (a saramaAdmin) config(kind sarama.ConfigResourceType, name string) (map[string]string, error) {
	entries, err := a.admin.DescribeConfig(sarama.ConfigResource{Type: kind, Name: name})
	out := map[string]string{}
	for _, entry := range entries {
		out[entry.Name] = entry.Value
	}
	return out, err
}

func (a saramaAdmin) SetConfig(topic, name, value string) error {
	return a.admin.IncrementalAlterConfig(sarama.TopicResource, topic, map[string]sarama.IncrementalAlterConfigsEntry{
		name: {Operation: sarama.IncrementalAlterConfigsOperationSet, Value: &value}}, false)
}

func (a saramaAdmin) ListOffset(topic string, partition int32, timestamp int64) (int64, error) {
	return a.client.GetOffset(topic, partition, timestamp)
}

func (a saramaAdmin) DeleteRecords(topic string, partition int32, offset int64) error {
	return a.admin.DeleteRecords(topic, map[int32]int64{partition: offset})
}

func (a saramaAdmin) Groups() ([]string, error) {
	groups, err := a.admin.ListConsumerGroups()
	return slices.Collect(maps.Keys(groups)), err
}

func (a saramaAdmin) DescribeGroup(group string) (Group, error) {
	groups, err := a.admin.DescribeConsumerGroups([]string{group})
	if err != nil {
		return Group{}, err
	}
	return Group{groups[0].State, len(groups[0].Members)}, nil
}

func (a saramaAdmin) DeleteGroup(group string) error {
	return a.admin.DeleteConsumerGroup(group)
}

func (a saramaAdmin) Committed(group, topic string, partition int32) (int64, error) {
	response, err := a.admin.ListConsumerGroupOffsets(group, map[string][]int32{topic: {partition}})
	if err != nil {
		return 0, err
	}
	return response.GetBlock(topic, partition).Offset, nil
}
