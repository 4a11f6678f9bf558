package main

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const shareRecords, shareConsumers = 2_000_000, 10

// share fills the topic. Each measurement reads it with a new share group, and returns the records a second between the
// first and the last tenth.
func share() func() any {
	producer := newClient(kgo.ProducerBatchMaxBytes(16384), kgo.ProducerBatchCompression(kgo.NoCompression()))
	for i := range shareRecords {
		record := &kgo.Record{Topic: topic, Key: fmt.Append(nil, i), Value: make([]byte, 100)}
		producer.Produce(ctx, record, func(_ *kgo.Record, err error) { check(err) })
	}
	check(producer.Flush(ctx))
	return func() any {
		group := fmt.Sprint("share-", time.Now().UnixNano())
		startAtEarliest(producer, group)
		var received atomic.Int64
		for range shareConsumers {
			client := newClient(kgo.ShareGroup(group), kgo.ConsumeTopics(topic))
			defer client.Close()
			go func() {
				for fetches := client.PollFetches(ctx); !fetches.IsClientClosed(); fetches = client.PollFetches(ctx) {
					received.Add(int64(fetches.NumRecords())) // the next poll accepts them
				}
			}()
		}
		waitUntil("a tenth is read", func() bool { return received.Load() >= shareRecords/10 })
		begin, first := time.Now(), received.Load()
		waitUntil("nine tenths are read", func() bool { return received.Load() >= shareRecords*9/10 })
		return float64(received.Load()-first) / time.Since(begin).Seconds()
	}
}

func startAtEarliest(client *kgo.Client, group string) {
	request := kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeGroupConfig, ResourceName: group,
		Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{{
			Name: "share.auto.offset.reset", Value: kmsg.StringPtr("earliest")}}}}}
	response, err := request.RequestWith(ctx, client)
	check(err)
	check(kerr.ErrorForCode(response.Resources[0].ErrorCode))
	time.Sleep(time.Second) // until every broker has it
}
