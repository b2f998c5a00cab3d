package notify

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strings"

	"github.com/ais/ais"
)

// keyHash stands for the bucket and key of an object. Keys that share one only wait for each other.
type keyHash [8]byte

func hashKey(key string) keyHash {
	sum := sha256.Sum256([]byte(key))
	return keyHash(sum[:len(keyHash{})])
}

// event is what the name of a stored event says about it.
type event struct {
	name string
	size int64
	key  keyHash
	rank string // orders the events of a key; those of equal rank need no order
}

// placeOf returns KEY-RANK, the part of a name that orders an event. The bucket's id precedes the version, because the
// versions of a bucket that was created again cannot be compared with the former ones. Reads follow the write that they saw.
func placeOf(b *ais.Bucket, e *Event) string {
	read := 0
	if strings.HasPrefix(e.Name, accessed) {
		read = 1
	}
	key := hashKey(b.Name + "/" + e.Object)
	return fmt.Sprintf("%x-%08x%x%d", key[:], uint32(b.ID), e.Stamp[:], read)
}

// eventOf reads DESTINATION/TIME-KEY-RANK-NODE-NUMBER. Up to release 0.4.0 names had no key and rank, so each such
// event counts as the only one of its key.
func eventOf(entry *ais.ListEntry) event {
	e := event{name: entry.Name, size: entry.Size}
	_, base, _ := strings.Cut(entry.Name, "/")
	if fields := strings.Split(base, "-"); len(fields) == 5 {
		if key, err := hex.DecodeString(fields[1]); err == nil && len(key) == len(e.key) {
			e.key = keyHash(key)
			e.rank = fields[2]
			return e
		}
	}
	e.key = hashKey(entry.Name)
	return e
}
