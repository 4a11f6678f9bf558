package main

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func openFranz(r *role, options ...kgo.Opt) (*kgo.Client, error) {
	return kgo.NewClient(append(options, kgo.SeedBrokers(r.bootstrap), kgo.ClientID(r.id))...)
}

func openFranzProducer(r *role) (producer, error) {
	acks := map[int]kgo.Acks{0: kgo.NoAck(), 1: kgo.LeaderAck(), -1: kgo.AllISRAcks()}[r.acks()]
	options := []kgo.Opt{kgo.RequiredAcks(acks), kgo.ProducerBatchMaxBytes(batchBytes),
		kgo.ProducerBatchCompression(kgo.NoCompression())}
	if !r.idempotent() {
		options = append(options, kgo.DisableIdempotentWrite())
	}
	if r.transactional() {
		options = append(options, kgo.TransactionalID(r.id))
	}
	if r.kind == "retries=0" {
		options = append(options, kgo.RecordRetries(0))
	}
	client, err := openFranz(r, options...)
	if err != nil {
		return producer{}, err
	}
	send := func(value []byte) error {
		return client.ProduceSync(context.Background(), &kgo.Record{Topic: r.topic, Value: value}).FirstErr()
	}
	if !r.transactional() {
		return producer{send, client.Close}, nil
	}
	return producer{func(value []byte) error {
		if err := client.BeginTransaction(); err != nil {
			return err
		}
		if err := send(value); err != nil {
			return err
		}
		return client.EndTransaction(context.Background(), kgo.TryCommit)
	}, client.Close}, nil
}

func consumeFranz(r *role) error {
	options := []kgo.Opt{kgo.ConsumeTopics(r.topic)}
	if r.kind == "kip848-group" {
		options = append(options, kgo.ServerSideBalancer())
	}
	if r.kind == "share-group" {
		options = append(options, kgo.ShareGroup(r.id))
	} else if r.inGroup() {
		options = append(options, kgo.ConsumerGroup(r.id),
			kgo.OnPartitionsAssigned(func(context.Context, *kgo.Client, map[string][]int32) { r.report("assigned") }))
	}
	client, err := openFranz(r, options...)
	if err != nil {
		return err
	}
	for {
		fetches := client.PollFetches(context.Background())
		fetches.EachRecord(func(record *kgo.Record) { r.received(record.Value) })
		if err := fetches.Err(); err != nil {
			r.failed(err)
			time.Sleep(interval)
		}
	}
}
