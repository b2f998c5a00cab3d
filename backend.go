package ais

import (
	"strconv"
	"time"
)

// The properties of a cached bucket, whose objects are copies of those in a remote bucket.
const (
	PropertyBackend       = "remote.backend"  // REMOTE/BUCKET[/PREFIX], without a slash at the end
	PropertyBackendSize   = "backend-size"    // bytes, as a decimal number
	PropertyBackendMaxAge = "backend-max-age" // milliseconds, as a decimal number
)

// NounBackend marks an error of kind Unavailable as a failure of a cached bucket's remote or of the key service. No other node could do better.
const NounBackend Noun = "backend"

// CacheAgent is the User-Agent of a cached bucket's requests to its remote.
const CacheAgent = "ais-cache"

// The storage classes of placeholders, the empty objects that release 0.3.0 keeps in place of some copies. Later releases
// write none, and delete those that they find.
const (
	ClassCacheEvicted  = "CACHE_EVICTED"  // the copy has not been compared with the backend since its eviction
	ClassCacheConflict = "CACHE_CONFLICT" // the backend had other content than the copy
)

// IsCachePlaceholder reports whether a storage class is that of a placeholder.
func IsCachePlaceholder(class string) bool {
	return class == ClassCacheEvicted || class == ClassCacheConflict
}

// Backend returns the location that the bucket caches, or "".
func (b *Bucket) Backend() string { return b.Properties[PropertyBackend] }

// Cached reports whether the bucket has a backend.
func (b *Bucket) Cached() bool { return b.Backend() != "" }

// BackendSize returns the bytes of copies above which the bucket evicts, or 0.
func (b *Bucket) BackendSize() int64 {
	n, _ := strconv.ParseInt(b.Properties[PropertyBackendSize], 10, 64) // it was validated when it was set
	return n
}

// CopyLimit returns the smaller of BackendSize and the quota on bytes, or 0 if there is neither.
func (b *Bucket) CopyLimit() int64 {
	size, quota := b.BackendSize(), b.Quota().Bytes
	if size == 0 || quota == 0 {
		return size + quota
	}
	return min(size, quota)
}

// BackendMaxAge returns for how long a copy is served without asking the remote. If copies do not expire it reports false.
func (b *Bucket) BackendMaxAge() (age time.Duration, expires bool) {
	text, ok := b.Properties[PropertyBackendMaxAge]
	if !ok {
		return 0, false
	}
	n, _ := strconv.ParseInt(text, 10, 64) // it was validated when it was set
	return time.Duration(n) * time.Millisecond, true
}

// CacheFigures count the work of a cached bucket.
type CacheFigures struct {
	Hits, Misses        int64 // reads
	HitBytes, MissBytes int64 // that they have read
	FetchedBytes        int64 // from the remote
	WrittenBytes        int64 // to the remote
	EvictedBytes        int64
	Errors              int64 // of the remote
}

// Add adds other to f.
func (f *CacheFigures) Add(other CacheFigures) {
	f.Hits += other.Hits
	f.Misses += other.Misses
	f.HitBytes += other.HitBytes
	f.MissBytes += other.MissBytes
	f.FetchedBytes += other.FetchedBytes
	f.WrittenBytes += other.WrittenBytes
	f.EvictedBytes += other.EvictedBytes
	f.Errors += other.Errors
}
