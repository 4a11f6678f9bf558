package main

import (
	"context"
	"strings"
	"time"

	"github.com/segmentio/kafka-go"
)

func openKafkaGoProducer(r *role) (producer, error) {
	// The default transport would share its connections among all roles.
	writer := &kafka.Writer{Addr: kafka.TCP(r.bootstrap), Topic: r.topic, Transport: &kafka.Transport{ClientID: r.id},
		RequiredAcks: kafka.RequiredAcks(r.acks()), BatchSize: 1}
	if r.kind == "retries=0" {
		writer.MaxAttempts = 1
	}
	send := func(value []byte) error {
		return writer.WriteMessages(context.Background(), kafka.Message{Value: value})
	}
	return producer{send, func() { writer.Close() }}, nil
}

func consumeKafkaGo(r *role) error {
	dialer := *kafka.DefaultDialer
	dialer.ClientID = r.id
	config := kafka.ReaderConfig{Brokers: []string{r.bootstrap}, Topic: r.topic, Dialer: &dialer}
	if r.inGroup() {
		config.GroupID = r.id
		// There is no rebalance callback, and the reader's statistics count leader changes as rebalances.
		config.Logger = kafka.LoggerFunc(func(format string, _ ...any) {
			if strings.HasPrefix(format, "subscribed to topics") {
				r.report("assigned")
			}
		})
	}
	reader := kafka.NewReader(config)
	for {
		// ReadMessage would withhold a record whose commit fails.
		message, err := reader.FetchMessage(context.Background())
		if err == nil {
			r.received(message.Value)
			if r.inGroup() {
				err = reader.CommitMessages(context.Background(), message)
			}
		}
		if err != nil {
			r.failed(err)
			time.Sleep(interval)
		}
	}
}
