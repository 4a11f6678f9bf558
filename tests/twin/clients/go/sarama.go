package main

import (
	"context"
	"errors"

	"github.com/IBM/sarama"
)

func saramaConfig(r *role) *sarama.Config {
	config := sarama.NewConfig()
	config.ClientID = r.id
	config.Consumer.Return.Errors = true
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	return config
}

func openSaramaProducer(r *role) (producer, error) {
	config := saramaConfig(r)
	config.Producer.Return.Successes = true
	config.Producer.RequiredAcks = sarama.RequiredAcks(r.acks())
	config.Producer.Flush.MaxMessages = 1
	if r.idempotent() {
		config.Producer.Idempotent = true
		config.Net.MaxOpenRequests = 1
	}
	if r.transactional() {
		config.Producer.Transaction.ID = r.id
	}
	if r.kind == "retries=0" {
		config.Producer.Retry.Max = 0
	}
	client, err := sarama.NewSyncProducer([]string{r.bootstrap}, config)
	if err != nil {
		return producer{}, err
	}
	closeClient := func() { client.Close() }
	send := func(value []byte) error {
		_, _, err := client.SendMessage(&sarama.ProducerMessage{Topic: r.topic, Value: sarama.ByteEncoder(value)})
		return err
	}
	if !r.transactional() {
		return producer{send, closeClient}, nil
	}
	return producer{func(value []byte) error {
		if err := client.BeginTxn(); err != nil {
			return err
		}
		if err := send(value); err != nil {
			return err
		}
		return client.CommitTxn()
	}, closeClient}, nil
}

func consumeSarama(r *role) error {
	if r.inGroup() {
		return consumeSaramaGroup(r)
	}
	client, err := sarama.NewConsumer([]string{r.bootstrap}, saramaConfig(r))
	if err != nil {
		return err
	}
	defer client.Close()
	// A partition consumer ends only when its offset is out of range. The next starts from the beginning, like the other
	// clients.
	partition, err := client.ConsumePartition(r.topic, 0, sarama.OffsetOldest)
	if err != nil {
		return err
	}
	go func() {
		for err := range partition.Errors() {
			r.failed(err)
		}
	}()
	for message := range partition.Messages() {
		r.received(message.Value)
	}
	return errors.New("the partition consumer has ended")
}

func consumeSaramaGroup(r *role) error {
	group, err := sarama.NewConsumerGroup([]string{r.bootstrap}, r.id, saramaConfig(r))
	if err != nil {
		return err
	}
	go func() {
		for err := range group.Errors() {
			r.failed(err)
		}
	}()
	r.repeat(func(r *role) error { return group.Consume(context.Background(), []string{r.topic}, saramaMember{r}) })
	return nil
}

type saramaMember struct{ *role }

func (m saramaMember) Setup(sarama.ConsumerGroupSession) error {
	m.report("assigned")
	return nil
}

func (m saramaMember) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (m saramaMember) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		m.received(message.Value)
		session.MarkMessage(message, "")
	}
	return nil
}
