package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// member is a consumer of the consumer protocol.
type member struct {
	client             *kgo.Client
	owned, revocations atomic.Int64
}

func newMember(group string) *member {
	m := &member{}
	revoked := func(_ context.Context, _ *kgo.Client, partitions map[string][]int32) {
		m.owned.Add(-int64(len(partitions[topic])))
		m.revocations.Add(int64(len(partitions[topic])))
	}
	m.client = newClient(kgo.ConsumerGroup(group), kgo.ServerSideBalancer(), kgo.ConsumeTopics(topic),
		kgo.DisableAutoCommit(), kgo.OnPartitionsRevoked(revoked), kgo.OnPartitionsLost(revoked),
		kgo.OnPartitionsAssigned(func(_ context.Context, _ *kgo.Client, partitions map[string][]int32) {
			m.owned.Add(int64(len(partitions[topic])))
		}))
	return m
}

// join measures the seconds from the start of one more member until all partitions are evenly assigned. The others were
// started over one heartbeat interval.
func join() func() any {
	const count, partitions = 100, 400
	var members []*member
	for range count {
		members = append(members, newMember("join"))
		time.Sleep(heartbeatInterval / count)
	}
	waitForBalance := func(members []*member) {
		waitUntil("the group is balanced", func() bool {
			total := int64(0)
			for _, m := range members {
				total += m.owned.Load()
			}
			return total == partitions && !slices.ContainsFunc(members, func(m *member) bool {
				return m.owned.Load() < int64(partitions/len(members))
			})
		})
	}
	return func() any {
		waitForBalance(members)
		time.Sleep(time.Second + rand.N(heartbeatInterval))
		begin, added := time.Now(), newMember("join")
		defer added.client.Close()
		waitForBalance(append(slices.Clone(members), added))
		return time.Since(begin).Seconds()
	}
}

// failover has 30 groups of one member, which commit every 20 ms. Each measurement lasts five seconds.
func failover() func() any {
	var mutex sync.Mutex
	var longest time.Duration
	members, lastCommits := make([]*member, 30), make([]time.Time, 30)
	for i := range members {
		members[i] = newMember(fmt.Sprint("failover-", i))
	}
	for i, m := range members {
		waitUntil("the member has its partition", func() bool { return m.owned.Load() == 1 })
		mutex.Lock()
		lastCommits[i] = time.Now()
		mutex.Unlock()
		go func() {
			for range time.Tick(20 * time.Millisecond) {
				if m.client.CommitRecords(ctx, &kgo.Record{Topic: topic, Offset: -1, LeaderEpoch: -1}) == nil {
					mutex.Lock()
					longest, lastCommits[i] = max(longest, time.Since(lastCommits[i])), time.Now()
					mutex.Unlock()
				}
			}
		}()
	}
	return func() any {
		time.Sleep(5 * time.Second)
		mutex.Lock()
		defer mutex.Unlock()
		gap, revocations := longest, int64(0)
		for i, m := range members {
			gap, revocations = max(gap, time.Since(lastCommits[i])), revocations+m.revocations.Load()
		}
		longest = 0
		return map[string]any{"gap_seconds": gap.Seconds(), "revocations": revocations}
	}
}
