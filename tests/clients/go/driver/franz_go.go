package main

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

type franzGo struct{}

func (franzGo) ErrorCode(err error) int {
	if known, ok := errors.AsType[*kerr.Error](err); ok {
		return int(known.Code)
	}
	return 0
}

func franzOptions(options Options, more ...kgo.Opt) []kgo.Opt {
	out := append(more, kgo.SeedBrokers(options.Bootstrap), kgo.MetadataMinAge(retryBackoff),
		kgo.FetchMaxWait(fetchMaxWait), kgo.HeartbeatInterval(heartbeatInterval))
	if options.Protocol == "consumer" {
		out = append(out, kgo.ServerSideBalancer())
	}
	if options.ReadCommitted {
		out = append(out, kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	}
	if login := options.Login; login != nil {
		out = append(out, kgo.DialTLSConfig(login.tlsConfig()),
			kgo.SASL(scram.Auth{User: login.User, Pass: login.Password}.AsSha256Mechanism()))
	}
	return out
}

func fromFranz(record *kgo.Record) Record {
	return Record{record.Partition, record.Offset, record.Key, record.Value,
		convert(record.Headers, func(header kgo.RecordHeader) Header { return Header(header) }),
		record.Timestamp.UnixMilli()}
}

type franzProducer struct {
	options Options
	client  *kgo.Client
}

func (franzGo) NewProducer(options Options) (Producer, error) {
	acks := map[int]kgo.Acks{0: kgo.NoAck(), 1: kgo.LeaderAck(), -1: kgo.AllISRAcks()}
	codecs := map[string]kgo.CompressionCodec{"none": kgo.NoCompression(), "gzip": kgo.GzipCompression(),
		"snappy": kgo.SnappyCompression(), "lz4": kgo.Lz4Compression(), "zstd": kgo.ZstdCompression()}
	settings := franzOptions(options, kgo.RequiredAcks(acks[options.Acks]), kgo.AllowAutoTopicCreation(),
		kgo.ProducerBatchCompression(codecs[options.Codec]), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if options.TransactionalID != "" {
		settings = append(settings, kgo.TransactionalID(options.TransactionalID))
	} else if !options.Idempotent {
		settings = append(settings, kgo.DisableIdempotentWrite())
	}
	client, err := kgo.NewClient(settings...)
	if err == nil && options.TransactionalID != "" {
		_, _, err = client.ProducerID(ctx) // fences an older producer now, as the other libraries do
	}
	return franzProducer{options, client}, err
}

func (p franzProducer) Send(topic string, records []Record) ([]Record, error) {
	sent := convert(records, func(record Record) *kgo.Record {
		return &kgo.Record{Topic: topic, Partition: record.Partition, Key: record.Key, Value: record.Value,
			Headers:   convert(record.Headers, func(header Header) kgo.RecordHeader { return kgo.RecordHeader(header) }),
			Timestamp: record.time()}
	})
	err := p.client.ProduceSync(ctx, sent...).FirstErr()
	return convert(sent, fromFranz), err
}

func (p franzProducer) Begin() error  { return p.client.BeginTransaction() }
func (p franzProducer) Commit() error { return p.client.EndTransaction(ctx, kgo.TryCommit) }
func (p franzProducer) Abort() error  { return p.client.EndTransaction(ctx, kgo.TryAbort) }

func (p franzProducer) Close() error {
	p.client.Close()
	return nil
}

// Copy reads count records as a member of the group and writes them to another topic, in one transaction with the
// group's offsets. That is the only way in which franz-go sends offsets to a transaction.
func (p franzProducer) Copy(transactionalID, group, protocol, from, to string, count int, commit bool) (bool, error) {
	p.options.Protocol = protocol
	session, err := kgo.NewGroupTransactSession(franzOptions(p.options, kgo.TransactionalID(transactionalID),
		kgo.ConsumerGroup(group), kgo.ConsumeTopics(from))...)
	if err != nil {
		return false, err
	}
	defer session.Close()
	if err := session.Begin(); err != nil {
		return false, err
	}
	for count > 0 {
		fetches := session.PollRecords(ctx, count)
		copies := convert(fetches.Records(), func(record *kgo.Record) *kgo.Record {
			return &kgo.Record{Topic: to, Value: record.Value}
		})
		if err := errors.Join(fetches.Err(), session.ProduceSync(ctx, copies...).FirstErr()); err != nil {
			return false, err
		}
		count -= len(copies)
	}
	return session.End(ctx, kgo.TransactionEndTry(commit))
}

type franzConsumer struct {
	options Options
	client  *kgo.Client

	mutex    sync.Mutex
	assigned []int32
}

func (franzGo) NewConsumer(options Options) (Consumer, error) {
	return &franzConsumer{options: options}, nil
}

func (c *franzConsumer) Subscribe(topic string) (err error) {
	added := func(_ context.Context, _ *kgo.Client, partitions map[string][]int32) {
		c.mutex.Lock()
		defer c.mutex.Unlock()
		c.assigned = append(c.assigned, partitions[topic]...)
	}
	removed := func(_ context.Context, _ *kgo.Client, partitions map[string][]int32) {
		c.mutex.Lock()
		defer c.mutex.Unlock()
		c.assigned = slices.DeleteFunc(c.assigned, func(p int32) bool { return slices.Contains(partitions[topic], p) })
	}
	c.client, err = kgo.NewClient(franzOptions(c.options, kgo.ConsumerGroup(c.options.Group), kgo.ConsumeTopics(topic),
		kgo.DisableAutoCommit(), kgo.OnPartitionsAssigned(added), kgo.OnPartitionsRevoked(removed),
		kgo.OnPartitionsLost(removed))...)
	return err
}

func (c *franzConsumer) Assign(topic string, partitions []int32, offset int64) (err error) {
	c.Close()
	offsets := map[int32]kgo.Offset{}
	for _, partition := range partitions {
		offsets[partition] = kgo.NewOffset().At(offset)
	}
	c.client, err = kgo.NewClient(franzOptions(c.options,
		kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{topic: offsets}))...)
	return err
}

func (c *franzConsumer) Poll(timeoutMs int) ([]Record, error) {
	limited, cancel := context.WithTimeout(ctx, milliseconds(timeoutMs))
	defer cancel()
	fetches := c.client.PollFetches(limited)
	if errors.Is(fetches.Err(), context.DeadlineExceeded) {
		return nil, nil
	}
	return convert(fetches.Records(), fromFranz), fetches.Err()
}

func (c *franzConsumer) Commit(topic string, partition int32, offset int64) error {
	return c.client.CommitRecords(ctx, &kgo.Record{Topic: topic, Partition: partition, Offset: offset - 1, LeaderEpoch: -1})
}

func (c *franzConsumer) Assignment() ([]int32, error) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return slices.Clone(c.assigned), nil
}

func (c *franzConsumer) Close() error {
	if c.client != nil {
		c.client.Close()
	}
	return nil
}
