package volume

import (
	"cmp"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

// shardChanges is what one batch does to the rows of data shards. They are written with their totals and their work
// lists, so all three agree after any crash.
type shardChanges struct {
	rows map[ais.VolumeID]*shardChange
	sums shardSums // differences
}

type shardChange struct{ before, now shardRow }

func (c *shardChanges) init() {
	if c.rows == nil {
		c.rows = map[ais.VolumeID]*shardChange{}
		c.sums = shardSums{}
	}
}

// shard returns the row of a data shard, for the batch to change. Setting it to the zero value deletes it.
func (b *batch) shard(id ais.VolumeID) *shardRow {
	b.shards.init()
	c := b.shards.rows[id]
	if c == nil {
		row, err := b.s.shardAt(b.s.db, id)
		b.failed = cmp.Or(b.failed, err)
		c = &shardChange{row, row}
		b.shards.rows[id] = c
	}
	return &c.now
}

// countInShard notes that the index points at one record more (+1) or less (-1) of a shard.
func (b *batch) countInShard(p place, sign int64) {
	row := b.shard(p.Volume)
	if !row.Exists {
		b.failed = cmp.Or(b.failed, ais.Errorf(ais.Corrupt, "a row points into shard %s, which has no row", p.Volume))
		return
	}
	row.Live += sign * p.Size
	row.Count += sign
}

// writeShards adds the changed rows, and what follows from them, to the batch.
func (b *batch) writeShards() {
	for id, c := range b.shards.rows {
		if c.now == c.before {
			continue
		}
		b.key = volumeKey(b.key[:0], id)
		b.val = c.now.append(b.val[:0])
		b.setOrDelete(c.now.Exists)
		had, has := c.before.listKeys(id), c.now.listKeys(id)
		for _, key := range slices.Concat(had, has) {
			member := slices.Contains(has, key)
			if member != slices.Contains(had, key) {
				b.setMember([]byte(key), member)
			}
		}
		b.shards.sums.add(codeOf(c.before.Bucket, id), c.before.sum(), -1)
		b.shards.sums.add(codeOf(c.now.Bucket, id), c.now.sum(), +1)
	}
	for code, change := range b.shards.sums {
		sum := b.s.shards.sumOf(code).plus(change, +1)
		b.key = shardSumKey(b.key[:0], code)
		b.val = sum.append(b.val[:0])
		b.setOrDelete(sum != shardSum{})
	}
}

func (b *batch) setOrDelete(set bool) {
	if set {
		b.set()
	} else {
		b.del()
	}
}

// setMember writes or deletes a row without a value.
func (b *batch) setMember(key []byte, member bool) {
	b.key = append(b.key[:0], key...)
	b.val = b.val[:0]
	b.setOrDelete(member)
}

// applyList indexes a location list, and the records that it names.
func (b *batch) applyList(y *format.System, lsn ais.LSN, payload []byte, p place) error {
	notice, released, err := b.systemRowAt(noticeKey(y.Volume))
	if err != nil {
		return err
	}
	old, known, err := b.systemRowAt(systemKey(nil, y, lsn))
	if err != nil {
		return err
	}
	void := released && lsn <= notice.LSN
	redundant := known && !b.givesWay(old.Place, p) && !addsHeads(y, &old)
	dropped := !known && !b.replay && b.taken == nil // it was being written again when vacuum dropped it
	if void || redundant || dropped {
		b.setDeadList(y.Volume, p.Volume, true)
		return nil
	}
	b.setSystem(y, p, lsn, payload)
	b.enlive(p, false, ais.Stamp{})
	row := b.shard(y.Volume)
	if !row.Exists || row.Released { // a crash can undo the deletion of a row
		*row = shardRow{Exists: true}
	}
	row.Bucket = y.Bucket
	row.Bare = row.Bare || !y.HasHeads
	if known { // another copy of a list names nothing new
		b.unlive(old.Place, false)
		b.setDeadList(y.Volume, old.Place.Volume, true)
		return nil
	}
	return b.takePlaces(y, lsn, p)
}

// noticeKey is where the index has the newest notice that a volume was removed, or a data shard released.
func noticeKey(id ais.VolumeID) []byte {
	return systemKey(nil, &format.System{Kind: format.SystemVolumeGone, Volume: id}, 0)
}
