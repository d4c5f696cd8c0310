// How each Go client writes a record. Streams, topics and tables are there already.

package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	gocql "github.com/apache/cassandra-gocql-driver/v2"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/twmb/franz-go/pkg/kgo"
	etcd "go.etcd.io/etcd/client/v3"
)

const timeout = 30 * time.Second

var ctx = context.Background()

var drivers = map[string]func(target) write{
	"nats":            natsWrite,
	"nats-kv":         natsUpdate,
	"etcd":            etcdWrite,
	"etcd-txn":        etcdUpdate,
	"kafka":           kafkaWrite,
	"cassandra":       cassandraWrite,
	"mendlog":         mendlogWrite,
	"durable-streams": durableStreamsWrite,
}

func natsWrite(to target) write {
	leaders := map[string]jetstream.JetStream{}
	for _, address := range to.Addresses {
		if leaders[address] == nil {
			leaders[address] = must(jetstream.New(must(nats.Connect(address))))
		}
	}
	value := randomValues(to.ValueBytes)
	return func(n int) error {
		stream := n % to.Partitions
		future, err := leaders[to.Addresses[stream]].PublishAsync(fmt.Sprint("p", stream), value(n))
		if err == nil {
			select {
			case <-future.Ok():
			case err = <-future.Err():
			case <-time.After(timeout):
				err = nats.ErrTimeout
			}
		}
		return err
	}
}

func etcdWrite(to target) write {
	client := must(etcd.New(etcd.Config{Endpoints: to.Addresses}))
	value := randomValues(to.ValueBytes)
	return func(n int) error {
		_, err := client.Put(ctx, fmt.Sprintf("go/%012d", n), string(value(n)))
		return err
	}
}

// With one request in flight, what arrives meanwhile shares the next flush, and a lone record need not linger.
func kafkaWrite(to target) write {
	client := must(kgo.NewClient(
		kgo.SeedBrokers(to.Addresses...),
		kgo.RequiredAcks(kgo.AllISRAcks()),
		kgo.DisableIdempotentWrite(),
		kgo.MaxProduceRequestsInflightPerBroker(1),
		kgo.ProducerLinger(0),
		kgo.ProducerBatchCompression(kgo.NoCompression()),
	))
	value := randomValues(to.ValueBytes)
	return func(n int) error {
		return client.ProduceSync(ctx, &kgo.Record{Topic: "bench", Value: value(n)}).FirstErr()
	}
}

func cassandraWrite(to target) write {
	cluster := gocql.NewCluster(to.Addresses...)
	cluster.Keyspace = "bench"
	cluster.Consistency = gocql.Quorum
	cluster.Timeout = timeout
	cluster.NumConns = 1
	// The default holds a lone write back for a timer.
	cluster.WriteCoalesceWaitTime = 0
	cluster.PoolConfig.HostSelectionPolicy = gocql.TokenAwareHostPolicy(gocql.RoundRobinHostPolicy())
	session := must(cluster.CreateSession())
	value := randomValues(to.ValueBytes)
	return func(n int) error {
		// Negative, so that no row of the Node.js client is overwritten.
		return session.Query("INSERT INTO log (part, id, value) VALUES (?, ?, ?)", n%to.Partitions, -n, value(n)).Exec()
	}
}

func mendlogWrite(to target) write {
	text := randomTexts(to.ValueBytes)
	return func(n int) error {
		body := fmt.Sprintf(`{"partitionId":"p%d","message":"%s"}`, n%to.Partitions, text(n))
		return post(to.Addresses[n%to.Partitions]+"/api/write", "application/json", body)
	}
}

func durableStreamsWrite(to target) write {
	text := randomTexts(to.ValueBytes)
	return func(n int) error {
		return post(to.Addresses[n%to.Partitions], "application/octet-stream", text(n))
	}
}

// Every caller keeps its connection, and gives it up before a Node.js server does, after 5 s.
var httpClient = http.Client{
	Timeout:   timeout,
	Transport: &http.Transport{MaxIdleConnsPerHost: 1 << 16, IdleConnTimeout: 3 * time.Second, DisableCompression: true},
}

func post(url, contentType, body string) error {
	response, err := httpClient.Post(url, contentType, strings.NewReader(body))
	if err != nil {
		return err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if response.StatusCode >= 300 {
		return fmt.Errorf("%s: %s", response.Status, text)
	}
	return err
}
