// The loads of ../groups.py: load NAME BROKERS. Each reads the topic that has its name. For each line of input it takes
// one measurement, and prints it as a line of JSON.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"log"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	heartbeatInterval = 5 * time.Second // the brokers' default
	maxWait           = 5 * time.Minute
)

var (
	ctx   = context.Background()
	topic string
	loads = map[string]func() (measure func() any){"share": share, "join": join, "idle": idle, "failover": failover}
)

func main() {
	topic = os.Args[1]
	measure := loads[topic]()
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		check(json.NewEncoder(os.Stdout).Encode(measure()))
	}
}

func newClient(options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(strings.Split(os.Args[2], ",")...))...)
	check(err)
	return client
}

func waitUntil(description string, condition func() bool) {
	for deadline := time.Now().Add(maxWait); !condition(); time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			log.Fatalf("%s: not within %s", description, maxWait)
		}
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
