package main

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/IBM/sarama"
	"github.com/xdg-go/scram"
)

type saramaLibrary struct{}

func (saramaLibrary) ErrorCode(err error) int {
	code, _ := errors.AsType[sarama.KError](err)
	return int(code)
}

func saramaConfig(options Options) *sarama.Config {
	config := sarama.NewConfig()
	config.Admin.Timeout, config.Producer.Timeout = timeout, timeout
	config.Metadata.Retry.Max, config.Metadata.Retry.Backoff = retries, retryBackoff
	config.Producer.Retry.Max, config.Producer.Transaction.Retry.Max = retries, retries
	if login := options.Login; login != nil {
		config.Net.TLS.Enable, config.Net.TLS.Config = true, login.tlsConfig()
		config.Net.SASL.Enable, config.Net.SASL.Mechanism = true, sarama.SASLTypeSCRAMSHA256
		config.Net.SASL.User, config.Net.SASL.Password = login.User, login.Password
		config.Net.SASL.SCRAMClientGeneratorFunc = func() sarama.SCRAMClient { return &scramClient{} }
	}
	return config
}

// sarama leaves the SCRAM exchange to the application.
type scramClient struct{ *scram.ClientConversation }

func (c *scramClient) Begin(user, password, authorizationID string) error {
	client, err := scram.SHA256.NewClient(user, password, authorizationID)
	if err == nil {
		c.ClientConversation = client.NewConversation()
	}
	return err
}

type saramaProducer struct{ sarama.SyncProducer }

func (saramaLibrary) NewProducer(options Options) (Producer, error) {
	config := saramaConfig(options)
	config.Producer.Return.Successes = true
	config.Producer.RequiredAcks = sarama.RequiredAcks(options.Acks)
	config.Producer.Partitioner = sarama.NewManualPartitioner
	config.Producer.Transaction.ID = options.TransactionalID
	if options.Idempotent || options.TransactionalID != "" {
		config.Producer.Idempotent, config.Net.MaxOpenRequests = true, 1
	}
	if err := config.Producer.Compression.UnmarshalText([]byte(options.Codec)); err != nil {
		return nil, err
	}
	producer, err := sarama.NewSyncProducer([]string{options.Bootstrap}, config)
	return saramaProducer{producer}, err
}

func (p saramaProducer) Send(topic string, records []Record) ([]Record, error) {
	sent := convert(records, func(record Record) *sarama.ProducerMessage {
		return &sarama.ProducerMessage{Topic: topic, Partition: record.Partition, Timestamp: record.time(),
			Key: sarama.ByteEncoder(record.Key), Value: sarama.ByteEncoder(record.Value),
			Headers: convert(record.Headers, func(header Header) sarama.RecordHeader {
				return sarama.RecordHeader{Key: []byte(header.Key), Value: header.Value}
			})}
	})
	if failed, ok := errors.AsType[sarama.ProducerErrors](p.SendMessages(sent)); ok {
		return nil, failed[0]
	}
	return convert(sent, func(message *sarama.ProducerMessage) Record {
		return Record{Partition: message.Partition, Offset: message.Offset}
	}), nil
}

func (p saramaProducer) Begin() error  { return p.BeginTxn() }
func (p saramaProducer) Commit() error { return p.CommitTxn() }
func (p saramaProducer) Abort() error  { return p.AbortTxn() }

func (p saramaProducer) SendOffset(member *sarama.ConsumerGroupMetadata, topic string, partition int32, offset int64) error {
	return p.AddOffsetsToTxnWithGroupMetadata(map[string][]*sarama.PartitionOffsetMetadata{
		topic: {{Partition: partition, Offset: offset, LeaderEpoch: -1}}}, member)
}

type saramaConsumer struct {
	group   string
	client  sarama.Client
	topic   string
	session atomic.Pointer[sarama.ConsumerGroupSession]
	records chan *sarama.ConsumerMessage
	errors  chan error
	stop    func() error // stops the consumption that Subscribe or Assign started
}

func (saramaLibrary) NewConsumer(options Options) (Consumer, error) {
	config := saramaConfig(options)
	config.Consumer.MaxWaitTime = fetchMaxWait
	config.Consumer.Group.Heartbeat.Interval = heartbeatInterval
	config.Consumer.Group.Rebalance.Retry.Max, config.Consumer.Group.Rebalance.Retry.Backoff = retries, retryBackoff
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Offsets.AutoCommit.Enable = false
	if options.ReadCommitted {
		config.Consumer.IsolationLevel = sarama.ReadCommitted
	}
	client, err := sarama.NewClient([]string{options.Bootstrap}, config)
	return &saramaConsumer{group: options.Group, client: client, errors: make(chan error, 1),
		stop: func() error { return nil }}, err
}

func (c *saramaConsumer) Subscribe(topic string) error {
	group, err := sarama.NewConsumerGroupFromClient(c.group, c.client)
	if err != nil {
		return err
	}
	c.topic, c.records, c.stop = topic, make(chan *sarama.ConsumerMessage), group.Close
	go func() {
		var err error
		for err == nil { // Consume returns at each rebalance
			err = group.Consume(ctx, []string{topic}, c)
		}
		c.errors <- err
	}()
	return nil
}

func (c *saramaConsumer) Setup(session sarama.ConsumerGroupSession) error {
	c.session.Store(&session)
	return nil
}

func (c *saramaConsumer) Cleanup(sarama.ConsumerGroupSession) error {
	c.session.Store(nil)
	return nil
}

func (c *saramaConsumer) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	forward(session.Context(), claim.Messages(), c.records)
	return nil
}

func forward(running context.Context, from <-chan *sarama.ConsumerMessage, to chan<- *sarama.ConsumerMessage) {
	for message := range from {
		select {
		case to <- message:
		case <-running.Done():
		}
	}
}

func (c *saramaConsumer) Assign(topic string, partitions []int32, offset int64) error {
	consumer, err := sarama.NewConsumerFromClient(c.client)
	if err := errors.Join(err, c.stop()); err != nil {
		return err
	}
	running, cancel := context.WithCancel(ctx)
	c.records, c.stop = make(chan *sarama.ConsumerMessage), func() error { cancel(); return nil }
	for _, partition := range partitions {
		reader, err := consumer.ConsumePartition(topic, partition, offset)
		if err != nil {
			return err
		}
		context.AfterFunc(running, reader.AsyncClose)
		go forward(running, reader.Messages(), c.records)
	}
	return nil
}

func (c *saramaConsumer) Poll(timeoutMs int) ([]Record, error) {
	select {
	case message := <-c.records:
		headers := convert(message.Headers, func(header *sarama.RecordHeader) Header {
			return Header{string(header.Key), header.Value}
		})
		return []Record{{message.Partition, message.Offset, message.Key, message.Value, headers,
			message.Timestamp.UnixMilli()}}, nil
	case err := <-c.errors:
		return nil, err
	case <-time.After(milliseconds(timeoutMs)):
		return nil, nil
	}
}

func (c *saramaConsumer) Commit(topic string, partition int32, offset int64) error {
	session := *c.session.Load()
	session.MarkOffset(topic, partition, offset, "")
	session.Commit()
	return nil
}

func (c *saramaConsumer) Assignment() ([]int32, error) {
	if session := c.session.Load(); session != nil {
		return (*session).Claims()[c.topic], nil
	}
	return nil, nil
}

func (c *saramaConsumer) GroupMetadata() *sarama.ConsumerGroupMetadata {
	return sarama.NewConsumerGroupMetadataFromSession(*c.session.Load(), c.group, nil)
}

func (c *saramaConsumer) Close() error {
	return errors.Join(c.stop(), c.client.Close())
}
