package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/segmentio/kafka-go"
	"github.com/segmentio/kafka-go/sasl/scram"
)

type kafkaGo struct{}

func (kafkaGo) ErrorCode(err error) int {
	code, _ := errors.AsType[kafka.Error](err)
	return int(code)
}

// A Writer and a Client connect through a Transport, a Reader through a Dialer.
func kafkaGoTransport(options Options) *kafka.Transport {
	transport := &kafka.Transport{DialTimeout: timeout}
	if login := options.Login; login != nil {
		mechanism, err := scram.Mechanism(scram.SHA256, login.User, login.Password)
		check(err)
		transport.TLS, transport.SASL = login.tlsConfig(), mechanism
	}
	return transport
}

func fromKafkaGo(message kafka.Message) Record {
	return Record{int32(message.Partition), message.Offset, message.Key, message.Value,
		convert(message.Headers, func(header kafka.Header) Header { return Header(header) }), message.Time.UnixMilli()}
}

type kafkaGoProducer struct {
	*kafka.Writer

	mutex        sync.Mutex
	acknowledged []Record
}

func (kafkaGo) NewProducer(options Options) (Producer, error) {
	p := &kafkaGoProducer{}
	p.Writer = &kafka.Writer{
		Addr: kafka.TCP(options.Bootstrap), Transport: kafkaGoTransport(options), AllowAutoTopicCreation: true,
		RequiredAcks: kafka.RequiredAcks(options.Acks), BatchTimeout: milliseconds(5),
		Balancer: kafka.BalancerFunc(func(message kafka.Message, _ ...int) int { return message.Partition }),
		Completion: func(messages []kafka.Message, _ error) {
			p.mutex.Lock()
			defer p.mutex.Unlock()
			p.acknowledged = append(p.acknowledged, convert(messages, fromKafkaGo)...)
		},
	}
	return p, p.Compression.UnmarshalText([]byte(options.Codec))
}

func (p *kafkaGoProducer) Send(topic string, records []Record) ([]Record, error) {
	messages := convert(records, func(record Record) kafka.Message {
		return kafka.Message{Topic: topic, Partition: int(record.Partition), Key: record.Key, Value: record.Value,
			Headers: convert(record.Headers, func(header Header) kafka.Header { return kafka.Header(header) }),
			Time:    record.time()}
	})
	p.acknowledged = nil
	err := p.WriteMessages(ctx, messages...)
	// A Writer does not wait for the automatic creation of its topic.
	for errors.Is(err, kafka.UnknownTopicOrPartition) || errors.Is(err, kafka.LeaderNotAvailable) {
		time.Sleep(retryBackoff)
		err = p.WriteMessages(ctx, messages...)
	}
	return p.acknowledged, err
}

type kafkaGoConsumer struct {
	group  string
	config kafka.ReaderConfig
	admin  kafkaGoAdmin
	reader *kafka.Reader
}

func (kafkaGo) NewConsumer(options Options) (Consumer, error) {
	transport := kafkaGoTransport(options)
	dialer := &kafka.Dialer{ClientID: fmt.Sprint("consumer-", os.Getpid()), TLS: transport.TLS, SASLMechanism: transport.SASL}
	// MaxWait is also the timeout after which a Reader abandons a fetch and its connection.
	config := kafka.ReaderConfig{Brokers: []string{options.Bootstrap}, Dialer: dialer, MaxWait: 5 * fetchMaxWait,
		HeartbeatInterval: heartbeatInterval, JoinGroupBackoff: retryBackoff, MaxAttempts: retries}
	return &kafkaGoConsumer{group: options.Group, config: config, admin: newKafkaGoAdmin(options)}, nil
}

func (c *kafkaGoConsumer) Subscribe(topic string) error {
	c.config.Topic, c.config.GroupID = topic, c.group
	c.reader = kafka.NewReader(c.config)
	return nil
}

func (c *kafkaGoConsumer) Assign(topic string, partitions []int32, offset int64) error {
	if len(partitions) != 1 {
		return errors.New("a Reader without a group has one partition")
	}
	if err := c.Close(); err != nil {
		return err
	}
	c.config.Topic, c.config.Partition = topic, int(partitions[0])
	c.reader = kafka.NewReader(c.config)
	return c.reader.SetOffset(offset)
}

func (c *kafkaGoConsumer) Poll(timeoutMs int) ([]Record, error) {
	limited, cancel := context.WithTimeout(ctx, milliseconds(timeoutMs))
	defer cancel()
	message, err := c.reader.FetchMessage(limited)
	if errors.Is(err, context.DeadlineExceeded) {
		return nil, nil
	}
	return []Record{fromKafkaGo(message)}, err
}

func (c *kafkaGoConsumer) Commit(topic string, partition int32, offset int64) error {
	return c.reader.CommitMessages(ctx, kafka.Message{Topic: topic, Partition: int(partition), Offset: offset - 1})
}

// A Reader does not expose its assignment, so this queries the coordinator.
func (c *kafkaGoConsumer) Assignment() ([]int32, error) {
	group, err := c.admin.describeGroup(c.group)
	for _, member := range group.Members {
		if topics := member.MemberAssignments.Topics; member.ClientID == c.config.Dialer.ClientID && len(topics) > 0 {
			return convert(topics[0].Partitions, func(partition int) int32 { return int32(partition) }), nil
		}
	}
	return nil, err
}

func (c *kafkaGoConsumer) Close() error {
	if c.reader == nil {
		return nil
	}
	return c.reader.Close()
}
