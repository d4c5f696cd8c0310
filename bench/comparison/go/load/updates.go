// How each Go client updates a key on the condition that its version has not changed.

package main

import (
	"errors"
	"fmt"
	"sync"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	etcd "go.etcd.io/etcd/client/v3"
)

// An update writes a key and returns its new version. The version of a new key is 0.
type update func(key string, version uint64, n int) (uint64, error)

// Gives each call in flight a key of its own, as own-keys.ts does. There is one update for each partition.
func updateOwnKeys(updates []update) write {
	type ownKey struct {
		name    string
		version uint64
	}
	var lock sync.Mutex
	idle := make([][]ownKey, len(updates))
	keys := 0
	take := func(partition int) ownKey {
		lock.Lock()
		defer lock.Unlock()
		last := len(idle[partition]) - 1
		if last < 0 {
			keys++
			return ownKey{fmt.Sprint("go-", keys), 0}
		}
		key := idle[partition][last]
		idle[partition] = idle[partition][:last]
		return key
	}
	return func(n int) error {
		partition := n % len(updates)
		key := take(partition)
		version, err := updates[partition](key.name, key.version, n)
		if err == nil {
			lock.Lock()
			defer lock.Unlock()
			idle[partition] = append(idle[partition], ownKey{key.name, version})
		}
		return err
	}
}

func natsUpdate(to target) write {
	leaders := map[string]jetstream.JetStream{}
	value := randomValues(to.ValueBytes)
	var updates []update
	for i, address := range to.Addresses {
		if leaders[address] == nil {
			leaders[address] = must(jetstream.New(must(nats.Connect(address)), jetstream.WithDefaultTimeout(timeout)))
		}
		bucket := must(leaders[address].KeyValue(ctx, fmt.Sprint("p", i)))
		updates = append(updates, func(key string, version uint64, n int) (uint64, error) {
			return bucket.Update(ctx, key, value(n), version)
		})
	}
	return updateOwnKeys(updates)
}

func etcdUpdate(to target) write {
	client := must(etcd.New(etcd.Config{Endpoints: to.Addresses}))
	value := randomValues(to.ValueBytes)
	return updateOwnKeys([]update{func(key string, version uint64, n int) (uint64, error) {
		unchanged := etcd.Compare(etcd.ModRevision(key), "=", int64(version))
		response, err := client.Txn(ctx).If(unchanged).Then(etcd.OpPut(key, string(value(n)))).Commit()
		if err != nil {
			return 0, err
		}
		if !response.Succeeded {
			return 0, errors.New("the key has changed")
		}
		return uint64(response.Header.Revision), nil
	}})
}
