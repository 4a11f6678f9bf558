package main

import (
	"errors"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

type franzAdmin struct{ client *kadm.Client }

func (franzGo) NewAdmin(options Options) (Admin, error) {
	client, err := kgo.NewClient(franzOptions(options)...)
	return franzAdmin{kadm.NewClient(client)}, err
}

func (a franzAdmin) CreateTopic(topic string, partitions int32, config map[string]string) error {
	_, err := a.client.CreateTopic(ctx, partitions, 1, pointersTo(config), topic)
	return err
}

func (a franzAdmin) DeleteTopic(topic string) error {
	_, err := a.client.DeleteTopic(ctx, topic)
	return err
}

func (a franzAdmin) Topics() ([]string, error) {
	topics, err := a.client.ListTopics(ctx)
	return topics.Names(), err
}

func (a franzAdmin) Partitions(topic string) (int, error) {
	topics, err := a.client.ListTopics(ctx, topic)
	return len(topics[topic].Partitions), err
}

func (a franzAdmin) AddPartitions(topic string, total int32) error {
	responses, err := a.client.UpdatePartitions(ctx, int(total), topic)
	return errors.Join(err, responses.Error())
}

func (a franzAdmin) TopicConfig(topic string) (map[string]string, error) {
	return franzConfig(a.client.DescribeTopicConfigs(ctx, topic))
}

func (a franzAdmin) BrokerConfig() (map[string]string, error) {
	brokers, err := a.client.ListBrokers(ctx)
	if err != nil {
		return nil, err
	}
	return franzConfig(a.client.DescribeBrokerConfigs(ctx, brokers[0].NodeID))
}

func franzConfig(resources kadm.ResourceConfigs, err error) (map[string]string, error) {
	if err != nil {
		return nil, err
	}
	out := map[string]string{}
	for _, entry := range resources[0].Configs {
		out[entry.Key] = entry.MaybeValue()
	}
	return out, resources[0].Err
}

func (a franzAdmin) SetConfig(topic, name, value string) error {
	responses, err := a.client.AlterTopicConfigs(ctx, []kadm.AlterConfig{{Name: name, Value: &value}}, topic)
	if err != nil {
		return err
	}
	return responses[0].Err
}

func (a franzAdmin) ListOffset(topic string, partition int32, timestamp int64) (int64, error) {
	offsets, err := a.client.ListOffsetsAfterMilli(ctx, timestamp, topic)
	found := offsets[topic][partition]
	if timestamp >= 0 && found.Timestamp < 0 {
		found.Offset = -1 // kadm substitutes the end offset
	}
	return found.Offset, errors.Join(err, offsets.Error())
}

func (a franzAdmin) DeleteRecords(topic string, partition int32, offset int64) error {
	var offsets kadm.Offsets
	offsets.AddOffset(topic, partition, offset, -1)
	responses, err := a.client.DeleteRecords(ctx, offsets)
	return errors.Join(err, responses.Error())
}

func (a franzAdmin) Groups() ([]string, error) {
	groups, err := a.client.ListGroups(ctx)
	return groups.Groups(), err
}

func (a franzAdmin) DescribeGroup(group string) (Group, error) {
	groups, err := a.client.DescribeGroups(ctx, group)
	return Group{groups[group].State, len(groups[group].Members)}, errors.Join(err, groups.Error())
}

func (a franzAdmin) DescribeConsumerGroup(group string) (Group, error) {
	groups, err := a.client.DescribeConsumerGroups(ctx, group)
	return Group{groups[group].State, len(groups[group].Members)}, errors.Join(err, groups.Error())
}

func (a franzAdmin) DeleteGroup(group string) error {
	_, err := a.client.DeleteGroup(ctx, group)
	return err
}

func (a franzAdmin) Committed(group, topic string, partition int32) (int64, error) {
	offsets, err := a.client.FetchOffsets(ctx, group)
	return offsets[topic][partition].At, errors.Join(err, offsets.Error())
}
