// Values that no system can compress. They repeat only after 4 MiB, which is more than a block or batch.

package main

import (
	"crypto/rand"
	"encoding/base64"
)

const poolBytes = 4 << 20

func randomValues(size int) func(n int) []byte {
	pool := make([]byte, poolBytes)
	must(rand.Read(pool))
	return func(n int) []byte {
		at := n % (poolBytes / size) * size
		return pool[at : at+size]
	}
}

// For JSON, which cannot hold arbitrary bytes. Base64 can be compressed by a quarter.
func randomTexts(size int) func(n int) string {
	value := randomValues(size)
	return func(n int) string {
		return base64.StdEncoding.EncodeToString(value(n))[:size]
	}
}
