// The closed and the open loop.

package main

import (
	"log"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const pauseAfterError = 20 * time.Millisecond

type order struct {
	Load struct {
		Kind  string
		Calls int
	}
	SettlingMs, WindowMs float64
}

type answer struct {
	PerSecond float64 `json:"perSecond"`
	P50Ms     float64 `json:"p50Ms"`
	P99Ms     float64 `json:"p99Ms"`
	Errors    int64   `json:"errors"`
}

var written atomic.Int64

func measure(call write, asked order) answer {
	began := time.Now()
	opens := began.Add(time.Duration(asked.SettlingMs) * time.Millisecond)
	closes := opens.Add(time.Duration(asked.WindowMs) * time.Millisecond)
	var (
		lock      sync.Mutex
		latencies []time.Duration
		errors    atomic.Int64
		callers   sync.WaitGroup
	)
	timed := func() {
		started := time.Now()
		if err := call(int(written.Add(1))); err != nil {
			if errors.Add(1) == 1 {
				log.Print(err)
			}
			time.Sleep(pauseAfterError)
		} else if now := time.Now(); now.After(opens) && now.Before(closes) {
			lock.Lock()
			latencies = append(latencies, now.Sub(started))
			lock.Unlock()
		}
	}
	if asked.Load.Kind == "rate" {
		for due := began; due.Before(closes); due = due.Add(time.Second / time.Duration(asked.Load.Calls)) {
			time.Sleep(time.Until(due))
			callers.Go(timed)
		}
	} else {
		for range asked.Load.Calls {
			callers.Go(func() {
				for time.Now().Before(closes) {
					timed()
				}
			})
		}
	}
	callers.Wait()
	slices.Sort(latencies)
	perSecond := float64(len(latencies)) / closes.Sub(opens).Seconds()
	return answer{perSecond, quantileMs(latencies, 0.5), quantileMs(latencies, 0.99), errors.Load()}
}

func quantileMs(sorted []time.Duration, share float64) float64 {
	if len(sorted) == 0 {
		return 0
	}
	return sorted[int(math.Ceil(share*float64(len(sorted))))-1].Seconds() * 1000
}
