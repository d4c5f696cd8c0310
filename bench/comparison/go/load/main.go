// A Go client as a process of the benchmark: `load DRIVER TARGET`. It does what client-process.ts does: it prints a
// line when it has connected, and then answers each order on its input with what it measured.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"os"
	"runtime/debug"
)

type target struct {
	Addresses  []string
	Partitions int
	ValueBytes int
}

// A write returns when record number n is acknowledged.
type write func(n int) error

func main() {
	if len(os.Args) != 3 || drivers[os.Args[1]] == nil {
		log.Fatal("usage: load DRIVER TARGET")
	}
	// The heap is tiny, so the default would collect all the time, on the cores of the servers.
	debug.SetGCPercent(800)
	var to target
	check(json.Unmarshal([]byte(os.Args[2]), &to))
	call := drivers[os.Args[1]](to)
	for n := range to.Partitions {
		check(call(n))
	}
	fmt.Println("connected")
	for orders := json.NewDecoder(os.Stdin); orders.More(); {
		var next order
		check(orders.Decode(&next))
		check(json.NewEncoder(os.Stdout).Encode(measure(call, next)))
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
