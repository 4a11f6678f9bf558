// The roles on the Go clients: roles LIBRARY BOOTSTRAP. ../../applications.py describes what it reads and prints.
package main

import (
	"bufio"
	"fmt"
	"log"
	"os"
	"strings"
	"sync/atomic"
	"time"
)

const (
	interval   = 500 * time.Millisecond
	batchBytes = 16384
)

type role struct {
	bootstrap, name, kind, topic, id string
	senders, recordBytes             int
	numbers                          atomic.Int64
}

type producer struct {
	// Returns once the record is acknowledged, or its transaction committed.
	send  func(value []byte) error
	close func()
}

type library struct {
	openProducer func(*role) (producer, error)
	// Returns when the consumer must be replaced.
	consume func(*role) error
}

var libraries = map[string]library{
	"franz-go": {openFranzProducer, consumeFranz},
	"sarama":   {openSaramaProducer, consumeSarama},
	"kafka-go": {openKafkaGoProducer, consumeKafkaGo},
}

func (r *role) transactional() bool { return r.kind == "transactional" }
func (r *role) idempotent() bool    { return r.kind == "idempotent" || r.transactional() }
func (r *role) inGroup() bool       { return strings.HasSuffix(r.kind, "group") }

func (r *role) acks() int {
	switch r.kind {
	case "acks=0":
		return 0
	case "acks=1":
		return 1
	}
	return -1
}

func (r *role) report(text string)    { fmt.Println(r.name, text) }
func (r *role) received(value []byte) { r.report("ok " + strings.Fields(string(value))[1]) }
func (r *role) failed(err error)      { r.report("error " + strings.Join(strings.Fields(err.Error()), " ")) }

func (r *role) repeat(step func(*role) error) {
	for {
		if err := step(r); err != nil {
			r.failed(err)
		}
		time.Sleep(interval)
	}
}

// Returns when the producer must be replaced.
func (r *role) sendRecords(p producer) error {
	for {
		number := r.numbers.Add(1)
		value := fmt.Sprintf("%-*s", r.recordBytes, fmt.Sprintf("%s %d ", r.name, number))
		if err := p.send([]byte(value)); err == nil {
			r.report(fmt.Sprintf("ok %d", number))
		} else if r.idempotent() {
			return err
		} else {
			r.failed(err)
		}
		time.Sleep(interval)
	}
}

func (l library) produce(r *role) error {
	p, err := l.openProducer(r)
	if err != nil {
		return err
	}
	for range r.senders - 1 {
		go r.sendRecords(p)
	}
	err = r.sendRecords(p)
	go p.close()
	return err
}

func main() {
	chosen := libraries[os.Args[1]]
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		r := &role{bootstrap: os.Args[2]}
		if _, err := fmt.Sscan(lines.Text(), &r.name, &r.kind, &r.topic, &r.id, &r.senders, &r.recordBytes); err != nil {
			log.Fatal(err)
		}
		if r.kind == "consumer" || r.inGroup() {
			go r.repeat(chosen.consume)
		} else {
			go r.repeat(chosen.produce)
		}
	}
}
