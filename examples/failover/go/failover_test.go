// A failover test with franz-go. With moldau on the PATH, run: go test
package failover

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func TestALostResponseDoesNotDoubleAnOrder(t *testing.T) {
	cluster := startCluster(t)
	client, err := kgo.NewClient(kgo.SeedBrokers(cluster.brokers...), kgo.AllowAutoTopicCreation(),
		kgo.DefaultProduceTopic("orders"), kgo.ConsumeTopics("orders"),
		kgo.MetadataMinAge(100*time.Millisecond)) // with kgo.DisableIdempotentWrite(), the test fails
	check(t, err)
	defer client.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()

	cluster.run(t, "aim close after Produce topic=orders")
	orders := []string{"tea", "cup"}
	for _, order := range orders {
		check(t, client.ProduceSync(ctx, kgo.KeyStringRecord("ann", order)).FirstErr())
	}
	cluster.run(t, "disarm") // fails unless the rule has hit

	var stored []string
	for !slices.Contains(stored, "cup") {
		fetches := client.PollFetches(ctx)
		check(t, fetches.Err())
		fetches.EachRecord(func(record *kgo.Record) { stored = append(stored, string(record.Value)) })
	}
	if !slices.Equal(stored, orders) {
		t.Errorf("the topic has %v, want %v", stored, orders)
	}
}

type cluster struct {
	brokers []string
	api     string
}

// startCluster starts three brokers, which stop when the test ends.
func startCluster(t *testing.T) cluster {
	moldau := exec.Command("moldau", "local", "start", "--dir", t.TempDir(), "--port", "0", "--api-port", "0", "-o", "json")
	moldau.Stderr = os.Stderr
	stdout, err := moldau.StdoutPipe()
	check(t, err)
	check(t, moldau.Start())
	t.Cleanup(func() {
		moldau.Process.Signal(syscall.SIGTERM)
		moldau.Wait()
	})

	var status []struct{ Address, API string }
	check(t, json.NewDecoder(stdout).Decode(&status))
	started := cluster{api: status[0].API}
	for _, broker := range status {
		started.brokers = append(started.brokers, broker.Address)
	}
	return started
}

// run runs a command of `moldau local`, such as "kill 1".
func (c cluster) run(t *testing.T, command string) {
	t.Helper()
	response, err := http.Post(c.api, "text/plain", strings.NewReader(command))
	check(t, err)
	defer response.Body.Close()
	if body, _ := io.ReadAll(response.Body); response.StatusCode != http.StatusOK {
		t.Fatalf("%s: %s", command, body)
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
