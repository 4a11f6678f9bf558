// Purchases writes or reads the topic purchases with franz-go. docs/first-program.md explains the settings.
package main

import (
	"cmp"
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

const topic = "purchases"

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	var err error
	switch args := os.Args[1:]; {
	case len(args) == 3 && args[0] == "produce":
		err = produce(ctx, args[1], args[2])
	case len(args) == 1 && args[0] == "consume":
		err = consume(ctx)
	default:
		fmt.Fprintln(os.Stderr, "usage: purchases produce KEY VALUE | consume")
		os.Exit(2)
	}
	if err != nil {
		log.Fatal(err)
	}
}

func newClient(options ...kgo.Opt) (*kgo.Client, error) {
	brokers := cmp.Or(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), "localhost:9092,localhost:9093,localhost:9094")
	return kgo.NewClient(append(options,
		kgo.SeedBrokers(strings.Split(brokers, ",")...),
		kgo.RequestTimeoutOverhead(5*time.Second),
		kgo.MetadataMinAge(250*time.Millisecond),
	)...)
}

func produce(ctx context.Context, key, value string) error {
	// Writes are idempotent by default.
	client, err := newClient(
		kgo.DefaultProduceTopic(topic),
		kgo.RequiredAcks(kgo.AllISRAcks()),
		kgo.ProduceRequestTimeout(5*time.Second),
		kgo.RecordDeliveryTimeout(2*time.Minute),
	)
	if err != nil {
		return err
	}
	defer client.Close()

	// A busy service calls Produce with a callback instead.
	stored, err := client.ProduceSync(ctx, kgo.KeyStringRecord(key, value)).First()
	if err != nil {
		return err
	}
	fmt.Printf("stored in partition %d at offset %d\n", stored.Partition, stored.Offset)
	return nil
}

func consume(ctx context.Context) error {
	client, err := newClient(
		kgo.ConsumerGroup("purchases-go"),
		kgo.ConsumeTopics(topic),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.DisableAutoCommit(),
		kgo.BlockRebalanceOnPoll(), // no partition moves between a poll and its commit
	)
	if err != nil {
		return err
	}
	// Closing leaves the group, so that other members take over at once.
	defer client.CloseAllowingRebalance()

	for {
		fetches := client.PollRecords(ctx, 500)
		if ctx.Err() != nil {
			return nil
		}
		fetches.EachError(func(_ string, partition int32, err error) { log.Printf("partition %d: %v", partition, err) })
		for record := range fetches.RecordsAll() {
			fmt.Printf("%s bought %s\n", record.Key, record.Value)
		}
		// The commit follows the work, so a crash repeats records and skips none.
		if err := client.CommitUncommittedOffsets(context.WithoutCancel(ctx)); err != nil {
			return err
		}
		client.AllowRebalance()
	}
}
