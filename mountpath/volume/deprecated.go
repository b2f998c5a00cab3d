package volume

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/siteorder"
)

// MayGrow calls the method MayGrow.
//
// Deprecated: use [Store.MayGrow].
func MayGrow(s *Store, bytes int64) error {
	return s.MayGrow(bytes)
}

// History calls the method History.
//
// Deprecated: use [Store.History].
func History(s *Store, bucket ais.BucketID, name string) (h siteorder.History, err error) {
	return s.History(bucket, name)
}

// LedgerOf calls the method Ledger.
//
// Deprecated: use [Store.Ledger].
func LedgerOf(s *Store) Ledger {
	return s.Ledger()
}

// ClaimBytes calls the method ClaimBytes.
//
// Deprecated: use [Store.ClaimBytes].
func ClaimBytes(s *Store) (bytes int64, err error) {
	return s.ClaimBytes()
}

// PresenceOf calls the method Presence.
//
// Deprecated: use [Store.Presence].
func PresenceOf(s *Store, reference []byte) (Presence, error) {
	return s.Presence(reference)
}

// DoubtShard calls the method DoubtShard.
//
// Deprecated: use [Store.DoubtShard].
func DoubtShard(s *Store, v ais.VolumeID) (end func()) {
	return s.DoubtShard(v)
}

// LoseKeys calls the method LoseKeys.
//
// Deprecated: use [Store.LoseKeys].
func LoseKeys(s *Store, set ais.SetID) error {
	return s.LoseKeys(set)
}

// UseOf calls the method ShardUses.
//
// Deprecated: use [Store.ShardUses].
func UseOf(s *Store, set ais.SetID) (all []ShardUse) {
	return s.ShardUses(set)
}

// LiveIn calls the method LiveIn.
//
// Deprecated: use [Store.LiveIn].
func LiveIn(ctx context.Context, s *Store, shard ais.VolumeID, from, to int64) (live []ShardRecord, err error) {
	return s.LiveIn(ctx, shard, from, to)
}

// ShardSize calls the method ShardSize.
//
// Deprecated: use [Store.ShardSize].
func ShardSize(s *Store) int64 {
	return s.ShardSize()
}

// TakeLocations calls the method TakeLocations.
//
// Deprecated: use [Store.TakeLocations].
func TakeLocations(ctx context.Context, s *Store, write ais.WriteID, list []byte) error {
	return s.TakeLocations(ctx, write, list)
}

// SyncsQuickly reports whether the store's recent small syncs were too quick for a hard disk.
//
// Deprecated: that does not tell the kind of a disk behind a write-back cache.
func (s *Store) SyncsQuickly() bool {
	quickest := time.Duration(s.small.quickest.Load())
	return quickest > 0 && quickest < 5*time.Millisecond
}
