package main

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// idle keeps 10,000 groups of two members alive, which only send heartbeats, on the connections of 50 clients. Each
// measurement lasts one heartbeat interval, once every member has one partition.
func idle() func() any {
	const members = 20_000
	clients := make([]*kgo.Client, 50)
	for i := range clients {
		clients[i] = newClient()
	}
	var balanced atomic.Int64
	begin := time.Now()
	for i := range members {
		// Four intervals, so that the heartbeats are spread evenly.
		time.Sleep(time.Until(begin.Add(4 * heartbeatInterval * time.Duration(i) / members)))
		go sendHeartbeats(clients[i%len(clients)], fmt.Sprint("idle-", i/2), fmt.Sprint("member-", i), &balanced)
	}
	return func() any {
		waitUntil("all groups are balanced", func() bool { return balanced.Load() == members })
		time.Sleep(heartbeatInterval)
		return nil
	}
}

// sendHeartbeats counts the member in `balanced` while it has exactly one partition.
func sendHeartbeats(client *kgo.Client, group, id string, balanced *atomic.Int64) {
	join := kmsg.ConsumerGroupHeartbeatRequest{Group: group, MemberID: id, RebalanceTimeoutMillis: 300_000,
		SubscribedTopicNames: []string{topic}, Topics: []kmsg.ConsumerGroupHeartbeatRequestTopic{}}
	next, counted := join, int64(0)
	for {
		response, err := next.RequestWith(ctx, client)
		if err != nil || kerr.ErrorForCode(response.ErrorCode) != nil {
			time.Sleep(time.Second)
			next = join
			continue
		}
		next = kmsg.ConsumerGroupHeartbeatRequest{Group: group, MemberID: id, MemberEpoch: response.MemberEpoch,
			RebalanceTimeoutMillis: -1}
		if response.Assignment == nil {
			time.Sleep(time.Duration(response.HeartbeatIntervalMillis) * time.Millisecond)
			continue
		}
		balanced.Add(-counted)
		counted, next.Topics = 0, []kmsg.ConsumerGroupHeartbeatRequestTopic{}
		for _, assigned := range response.Assignment.Topics {
			next.Topics = append(next.Topics,
				kmsg.ConsumerGroupHeartbeatRequestTopic{TopicID: assigned.TopicID, Partitions: assigned.Partitions})
			if len(assigned.Partitions) == 1 {
				counted = 1
			}
		}
		balanced.Add(counted)
	}
}
