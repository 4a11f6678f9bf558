package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"time"
)

const (
	heartbeatInterval = 300 * time.Millisecond
	fetchMaxWait      = 100 * time.Millisecond
	// These replace the libraries' default timeouts and retries, which are too tight for a busy machine.
	timeout      = 60 * time.Second
	retryBackoff = 100 * time.Millisecond
	retries      = int(timeout / retryBackoff)
)

// Calls have no deadline: ../../scenarios.py fails a case that runs too long.
var ctx = context.Background()

// Library is the test cases' interface to a client library. If it supports transactions, its Producer has more methods.
type Library interface {
	NewProducer(Options) (Producer, error)
	NewConsumer(Options) (Consumer, error)
	NewAdmin(Options) (Admin, error)
	ErrorCode(error) int
}

type Producer interface {
	// Send returns the records with the partitions and offsets that were acknowledged.
	Send(topic string, records []Record) ([]Record, error)
	Close() error
}

type Consumer interface {
	Subscribe(topic string) error
	// Assign replaces the previous assignment. The offset may be -2 for the earliest.
	Assign(topic string, partitions []int32, offset int64) error
	Poll(timeoutMs int) ([]Record, error)
	Commit(topic string, partition int32, offset int64) error
	Assignment() ([]int32, error)
	Close() error
}

type Admin interface {
	CreateTopic(topic string, partitions int32, config map[string]string) error
	DeleteTopic(topic string) error
	Topics() ([]string, error)
	Partitions(topic string) (int, error)
	AddPartitions(topic string, total int32) error
	TopicConfig(topic string) (map[string]string, error)
	BrokerConfig() (map[string]string, error)
	SetConfig(topic, name, value string) error
	// ListOffset takes a timestamp, -2 (earliest) or -1 (latest), and returns -1 if no record is that late.
	ListOffset(topic string, partition int32, timestamp int64) (int64, error)
	Groups() ([]string, error)
	DescribeGroup(group string) (Group, error)
	DeleteGroup(group string) error
	Committed(group, topic string, partition int32) (int64, error)
}

type Options struct {
	Bootstrap       string
	Login           *Login // nil for an unsecured broker
	Acks            int    // -1 for all
	Codec           string
	Idempotent      bool
	TransactionalID string
	Group           string
	Protocol        string // of the group: classic or consumer
	ReadCommitted   bool
}

// Login holds the credentials for SCRAM-SHA-256 over TLS.
type Login struct {
	Authority string // PEM
	User      string
	Password  string
}

func (l Login) tlsConfig() *tls.Config {
	authorities := x509.NewCertPool()
	authorities.AppendCertsFromPEM([]byte(l.Authority))
	return &tls.Config{RootCAs: authorities}
}

type Record struct {
	Partition   int32
	Offset      int64
	Key         []byte
	Value       []byte
	Headers     []Header
	TimestampMs int64 // when sending, 0 lets the library choose
}

func (r Record) time() time.Time {
	if r.TimestampMs == 0 {
		return time.Time{}
	}
	return time.UnixMilli(r.TimestampMs)
}

type Header struct {
	Key   string
	Value []byte
}

type Group struct {
	State   string
	Members int
}

func milliseconds(count int) time.Duration {
	return time.Duration(count) * time.Millisecond
}

func convert[From, To any](values []From, transform func(From) To) []To {
	out := make([]To, len(values))
	for i, value := range values {
		out[i] = transform(value)
	}
	return out
}

func pointersTo(config map[string]string) map[string]*string {
	out := map[string]*string{}
	for name, value := range config {
		out[name] = &value
	}
	return out
}
