package main

import (
	"context"
	"errors"

	"github.com/twmb/franz-go/pkg/kgo"
)

type franzShareConsumer struct {
	options Options
	client  *kgo.Client
	polled  []*kgo.Record
}

type Delivery struct {
	Value         []byte
	DeliveryCount int32
}

func (c *franzShareConsumer) Subscribe(topic string) (err error) {
	c.client, err = kgo.NewClient(franzOptions(c.options, kgo.ShareGroup(c.options.Group), kgo.ConsumeTopics(topic))...)
	return err
}

func (c *franzShareConsumer) Poll(timeoutMs int) ([]Delivery, error) {
	limited, cancel := context.WithTimeout(ctx, milliseconds(timeoutMs))
	defer cancel()
	fetches := c.client.PollFetches(limited)
	c.polled = fetches.Records()
	if errors.Is(fetches.Err(), context.DeadlineExceeded) {
		return nil, nil
	}
	return convert(c.polled, func(record *kgo.Record) Delivery {
		return Delivery{record.Value, int32(record.DeliveryCount())}
	}), fetches.Err()
}

// Acknowledge takes an outcome for each record of the last poll.
func (c *franzShareConsumer) Acknowledge(outcomes []int) error {
	for i, outcome := range outcomes {
		c.client.MarkAcks(kgo.AckStatus(outcome), c.polled[i])
	}
	return c.client.FlushAcks(ctx)
}

func (c *franzShareConsumer) Close() error {
	c.client.Close()
	return nil
}
