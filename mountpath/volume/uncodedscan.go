package volume

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume/format"
)

// A scan lists the records that a bucket had before the store followed it. It reads the bucket's rows in the index, in
// steps whose progress is stored. Of the volumes it reads only the part lists of multipart objects, and one head of each
// write that no entry names yet.

const (
	scanStepRows = 4096
	scanAgain    = 10 * time.Second // after a step has failed
	// uncodedTidyEvery is how often the lists lose removed volumes, and buckets that are no longer erasure-coded.
	uncodedTidyEvery = time.Minute
)

// scanPrefixes are the parts of the index that a scan reads, in the order in which extents pass through them.
func scanPrefixes(bucket ais.BucketID) [][]byte {
	return [][]byte{{spaceStaged}, unclosedUploads.prefix(), appendBucket(nil, spaceUpload, bucket),
		appendBucket(nil, spaceCurrent, bucket), appendBucket(nil, spaceVersion, bucket), appendBucket(nil, spaceScanPromoted, bucket)}
}

// keepForScan is called for a row that leaves the noncurrent versions. It may become current where the scan has been.
func (b *batch) keepForScan(bucket ais.BucketID, name string, x *row) {
	cursor, _ := b.s.uncoded.cursorOf(bucket)
	if cursor == nil || x.Kind != rowCommit {
		return
	}
	b.key = versionKey(b.key[:0], bucket, name, x.Created)
	b.key[0] = spaceScanPromoted
	b.val = x.append(b.val[:0])
	b.set()
}

// keepWriteForScan is called for the write of a part that is staged again, maybe where the scan has been.
func (b *batch) keepWriteForScan(bucket ais.BucketID, name string, w ais.WriteID) {
	cursor, _ := b.s.uncoded.cursorOf(bucket)
	if cursor == nil {
		return
	}
	key := uploadKey(nil, bucket, name, w)
	key[0] = spaceScanPromoted
	b.setMember(key, true)
}

// loadUncoded reads the state of the lists, before any record is replayed. Each process has a higher epoch than the one
// before. If an epoch was skipped, a release that does not keep the lists may have run, and all scans begin again.
func (s *Store) loadUncoded() error {
	var kept ais.Epoch
	err := s.forPrefix(s.db, []byte{spaceFollowEpoch}, func(_, v []byte) error {
		d := decoder{b: v}
		kept = ais.Epoch(d.uint32())
		return nil
	})
	if err != nil {
		return err
	}
	skipped := kept+1 < s.opt.Clock.Epoch()
	b := s.newBatch(false)
	defer b.close()
	err = s.forPrefix(s.db, []byte{spaceFollowed}, func(k, v []byte) error {
		bucket := ais.BucketID(binary.BigEndian.Uint64(k[1:]))
		var cursor []byte
		if skipped {
			cursor = scanPrefixes(bucket)[0]
		} else if len(v) > 0 {
			cursor = bytes.Clone(v)
		}
		b.follow(bucket, cursor)
		return nil
	})
	if err != nil {
		return err
	}
	return errors.Join(b.commit(), s.loadUncodedVolumes())
}

// loadUncodedVolumes takes one seek for each volume in the list of each bucket.
func (s *Store) loadUncodedVolumes() error {
	it, err := s.db.NewIter([]byte{spaceUncoded}, []byte{spaceUncoded + 1})
	if err != nil {
		return s.indexError(err)
	}
	for valid := it.First(); valid && err == nil; {
		var h hint
		h, err = decodeHint(it.Key(), it.Value())
		s.uncoded.addVolume(h.bucket, h.volume)
		valid = it.SeekGE(successor(uncodedPrefix(nil, h.bucket, h.volume)))
	}
	return s.indexError(errors.Join(err, it.Error(), it.Close()))
}

// follow has the records of a bucket listed from this batch on, and notes where its scan goes on.
func (b *batch) follow(bucket ais.BucketID, cursor []byte) {
	b.key = appendBucket(b.key[:0], spaceFollowed, bucket)
	b.val = append(b.val[:0], cursor...)
	b.set()
	b.s.uncoded.setCursor(bucket, cursor)
	b.noteFollowEpoch()
}

func (b *batch) noteFollowEpoch() {
	epoch := b.s.opt.Clock.Epoch()
	b.key = append(b.key[:0], spaceFollowEpoch)
	b.val = binary.LittleEndian.AppendUint32(b.val[:0], uint32(epoch))
	b.set()
	b.s.uncoded.setEpoch(epoch)
	b.s.unflushed.Add(1) // so that the interval brings a flush
}

func (b *batch) unfollow(bucket ais.BucketID) error {
	b.s.uncoded.remove(bucket)
	b.key = appendBucket(b.key[:0], spaceFollowed, bucket)
	b.del()
	b.s.unflushed.Add(1)
	prefix := appendBucket(nil, spaceUncoded, bucket)
	err := b.b.DeleteRange(prefix, successor(bytes.Clone(prefix)), nil)
	return errors.Join(b.s.indexError(err), b.dropPromoted(bucket))
}

func (b *batch) dropPromoted(bucket ais.BucketID) error {
	return b.s.forPrefix(b.s.db, appendBucket(nil, spaceScanPromoted, bucket), func(k, _ []byte) error {
		b.key = append(b.key[:0], k...)
		b.del()
		return nil
	})
}

// runUncoded scans the buckets that Uncoded was asked about, a step of each in turn, and tidies the lists.
func (s *Store) runUncoded(ctx context.Context) {
	tick := time.NewTicker(uncodedTidyEvery)
	defer tick.Stop()
	for {
		var err error
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			err = s.tidyUncoded(ctx)
		case <-s.uncoded.wake:
			err = s.scanAsked(ctx)
		}
		if err != nil && ctx.Err() == nil && s.broken() == nil {
			s.opt.Logger.Warn("cannot list the records to be erasure-coded", "mountpath", s.opt.Mountpath, "err", err)
			_ = flow.Sleep(ctx, scanAgain)
		}
	}
}

func (s *Store) scanAsked(ctx context.Context) (failed error) {
	for _, bucket := range s.uncoded.takeAsked() {
		done, err := s.followPolicy(ctx, bucket)
		if err != nil {
			failed = err
		} else if !done {
			s.uncoded.ask(bucket)
		}
	}
	return failed
}

// followPolicy makes a step of a bucket's scan, or drops its list if it is no longer erasure-coded.
func (s *Store) followPolicy(ctx context.Context, bucket ais.BucketID) (done bool, err error) {
	if s.codes(bucket) {
		return s.scanStep(ctx, bucket)
	}
	return true, s.tidyBucket(ctx, bucket)
}

func (s *Store) codes(bucket ais.BucketID) bool { return s.opt.Coded == nil || s.opt.Coded(bucket) }

func (s *Store) tidyUncoded(ctx context.Context) error {
	buckets, epoch := s.uncoded.followed()
	for _, bucket := range buckets {
		err := s.tidyBucket(ctx, bucket)
		if err != nil {
			return err
		}
	}
	if len(buckets) == 0 || epoch == s.opt.Clock.Epoch() {
		return nil
	}
	return s.commitFunc(func(b *batch) error { // the loss of another disk has begun a new epoch
		b.noteFollowEpoch()
		return nil
	})
}

func (s *Store) tidyBucket(ctx context.Context, bucket ais.BucketID) error {
	if !s.codes(bucket) {
		err := takeToken(ctx, s.uncoded.turn)
		if err != nil {
			return err
		}
		defer func() { <-s.uncoded.turn }()
		return s.commitFunc(func(b *batch) error { return b.unfollow(bucket) })
	}
	for _, v := range s.uncoded.volumesOf(bucket) {
		if s.file(v) != nil {
			continue
		}
		err := s.forUncoded(ctx, bucket, v, 0, func(*uncodedRecord) error { return nil })
		if err != nil {
			return err
		}
	}
	return nil
}

// ListUncoded returns once Uncoded knows all records of a bucket. The first call for a bucket reads its rows in the index.
// If ctx ends, or the process does, the next call goes on from there.
func (s *Store) ListUncoded(ctx context.Context, bucket ais.BucketID) error {
	err := s.enter()
	if err != nil {
		return err
	}
	defer s.leave()
	return s.scanToEnd(ctx, bucket)
}

func (s *Store) scanToEnd(ctx context.Context, bucket ais.BucketID) error {
	for {
		done, err := s.scanStep(ctx, bucket)
		if done || err != nil {
			return err
		}
	}
}

// scanStep makes the next step of a scan. If more follow, it then leaves the disk alone for as long as it has taken.
func (s *Store) scanStep(ctx context.Context, bucket ais.BucketID) (done bool, err error) {
	cursor, isFollowed := s.uncoded.cursorOf(bucket)
	if isFollowed && cursor == nil {
		return true, nil
	}
	err = takeToken(ctx, s.uncoded.turn)
	if err != nil {
		return false, err
	}
	defer func() { <-s.uncoded.turn }()
	began := time.Now()
	scan := &uncodedScan{s: s, bucket: bucket, left: scanStepRows}
	done, err = scan.step()
	if done || err != nil {
		return done, err
	}
	_ = flow.Sleep(ctx, time.Since(began))
	if ctx.Err() != nil {
		return false, ais.Errorf(ais.Canceled, "list the records to be erasure-coded: %w", ctx.Err())
	}
	return false, nil
}

// uncodedScan is one step of a scan.
type uncodedScan struct {
	s      *Store
	bucket ais.BucketID
	left   int    // rows that it may still read
	found  []hint // not listed yet
}

func (c *uncodedScan) step() (done bool, err error) {
	cursor, isFollowed := c.s.uncoded.cursorOf(c.bucket)
	if !isFollowed {
		cursor = scanPrefixes(c.bucket)[0]
		err = c.save(cursor)
	}
	if err != nil || cursor == nil {
		return err == nil, err
	}
	cursor, err = c.readFrom(cursor)
	if err != nil {
		return false, err
	}
	err = c.list()
	if err != nil {
		return false, err
	}
	return cursor == nil, c.save(cursor)
}

func (c *uncodedScan) save(cursor []byte) error {
	return c.s.commitFunc(func(b *batch) error {
		b.follow(c.bucket, cursor)
		if cursor != nil {
			return nil
		}
		return b.dropPromoted(c.bucket)
	})
}

// readFrom returns the key at which the next step begins, or nil.
func (c *uncodedScan) readFrom(cursor []byte) (next []byte, err error) {
	prefixes := scanPrefixes(c.bucket)
	first := slices.IndexFunc(prefixes, func(p []byte) bool { return bytes.HasPrefix(cursor, p) })
	for i, prefix := range prefixes {
		if i < first {
			continue
		}
		from := prefix
		if i == first {
			from = cursor
		}
		next, err = c.readRange(from, successor(bytes.Clone(prefix)))
		if next != nil || err != nil {
			return next, err
		}
	}
	return nil, nil
}

func (c *uncodedScan) readRange(from, to []byte) (next []byte, err error) {
	it, err := c.s.db.NewIter(from, to)
	if err != nil {
		return nil, c.s.readError(c.s.indexError(err))
	}
	for valid := it.First(); valid && err == nil; valid = it.Next() {
		if c.left <= 0 {
			next = bytes.Clone(it.Key())
			break
		}
		c.left--
		err = c.readRow(it.Key(), it.Value())
	}
	return next, c.s.readError(errors.Join(err, c.s.indexError(errors.Join(it.Error(), it.Close()))))
}

func (c *uncodedScan) readRow(k, v []byte) error {
	if k[0] == spaceStaged {
		return c.readStaged(ais.WriteID(k[1:]))
	}
	if k[0] == spaceWork {
		return c.readUnclosed(ais.WriteID(k[2:]))
	}
	name := k[bucketKeyBytes:]
	var rest []byte
	if k[0] != spaceCurrent {
		name, rest, _ = cutEscaped(name)
	}
	if k[0] == spaceUpload {
		return c.readUpload(string(name), ais.WriteID(rest))
	}
	if k[0] == spaceScanPromoted && len(v) == 0 {
		return c.readWrites(string(name), []writeOf{{ID: ais.WriteID(rest)}})
	}
	x, err := decodeRow(v)
	if err != nil {
		return err
	}
	return c.readEntry(string(name), &x)
}

// readStaged takes the bucket of a write from one of its records, because no row has it.
func (c *uncodedScan) readStaged(w ais.WriteID) error {
	var head format.Record
	return c.forLocalExtents(w, func(sequence uint32, at place) error {
		if head.Type != format.TypeExtent {
			head, _ = c.s.recordAt(at) // if vacuum has moved it, it is listed; if it is damaged, its repair will be
		}
		if head.Type != format.TypeExtent || head.Bucket != c.bucket {
			return nil
		}
		head.Sequence = sequence
		return c.add(extentHint(&head, at))
	})
}

// readUnclosed finds the parts that have come before their UPLOAD.
func (c *uncodedScan) readUnclosed(id ais.WriteID) error {
	u, found, err := c.s.uploadAt(c.s.db, id)
	if err != nil || !found || u.Bucket != c.bucket {
		return err
	}
	return c.readUpload(u.Name, id)
}

func (c *uncodedScan) readUpload(name string, id ais.WriteID) error {
	var writes []writeOf
	err := c.s.forParts(c.s.db, id, 0, func(_ uint32, p *partRow) bool {
		writes = append(writes, writeOf{ID: p.Write})
		return true
	})
	if err != nil {
		return err
	}
	return c.readWrites(name, writes)
}

func (c *uncodedScan) readEntry(name string, x *row) error {
	if x.Kind == rowInline {
		return c.add(entryHint(c.bucket, name, x))
	}
	if x.Kind != rowCommit {
		return nil
	}
	writes, unread := c.s.writesOfAs(disktime.Upkeep, x)
	if unread == nil {
		return c.readWrites(name, writes)
	}
	now, at, _, _, err := c.s.find(c.s.db, nil, c.bucket, name, x.version())
	switch {
	case err != nil || at == nowhere:
		return err
	case now.Place != x.Place:
		return c.readEntry(name, &now)
	case ais.IsKind(unread, ais.Corrupt): // it must not hold up the bucket
		c.s.opt.Logger.Warn("an object with a damaged part list stays replicated", "mountpath", c.s.opt.Mountpath, "key", name, "err", unread)
		return nil
	}
	return unread
}

func (c *uncodedScan) readWrites(name string, writes []writeOf) error {
	head := format.Record{Bucket: c.bucket, Slot: c.s.opt.Slot(c.bucket, name)}
	for _, w := range writes {
		head.Write = w.ID
		err := c.forLocalExtents(w.ID, func(sequence uint32, at place) error {
			head.Sequence = sequence
			return c.add(extentHint(&head, at))
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (c *uncodedScan) forLocalExtents(w ais.WriteID, visit func(sequence uint32, at place) error) error {
	prefix := writeKey(nil, spaceExtent, w)
	return c.s.forPrefix(c.s.db, prefix, func(k, v []byte) error {
		c.left--
		x, err := decodeExtentRow(v)
		if err != nil || x.Place.Volume.Coded() {
			return err
		}
		return visit(binary.BigEndian.Uint32(k[len(prefix):]), x.Place)
	})
}

func (c *uncodedScan) add(h hint) error {
	if h.volume.Coded() {
		return nil
	}
	c.found = append(c.found, h)
	if len(c.found) < uncodedPage {
		return nil
	}
	return c.list()
}

func (c *uncodedScan) list() error {
	found := c.found
	c.found = nil
	if len(found) == 0 {
		return nil
	}
	return c.s.commitFunc(func(b *batch) error {
		for _, h := range found {
			b.listUncoded(h)
		}
		return nil
	})
}
