package importbucket

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/xact/remote"
)

// rereadsMax is how often a key is listed again because the source contradicts its listing.
const rereadsMax = 2

// syncKey makes a key like the source's. After a failure whose outcome is unknown it starts over from a new local listing.
func (p *pass) syncKey(ctx context.Context, both pair) (problems []error, err error) {
	if err := ais.CheckName(both.key); err != nil {
		return []error{err}, nil
	}
	attempt := func() (err error) {
		if both.stale {
			if both.local, err = versionsOf(both.key, p.localKeys(ctx, both.key, "")); err != nil {
				return err
			}
		}
		both.stale = true
		k := keySync{pass: p, pair: both}
		err = k.run(ctx)
		problems = k.problems
		return err
	}
	for rereads := 0; ; rereads++ {
		if both.unsure {
			both.source, err = versionsOf(both.key, p.sourceKeys(ctx, remote.Query{Prefix: both.key, Versions: p.source.versioned}))
		}
		if err == nil {
			err = p.persist(ctx, attempt)
		}
		if fatal(err) || ctx.Err() != nil {
			return nil, fmt.Errorf("%q: %w", both.key, cmp.Or(err, context.Cause(ctx)))
		} else if err != nil {
			problems, err = append(problems, err), nil
		}
		both.unsure = slices.ContainsFunc(problems, func(err error) bool { return ais.NounOf(err) == remote.NounChanged })
		if rereads == rereadsMax || !both.unsure {
			return problems, nil
		}
	}
}

// keySync is one attempt at a key. Versions can only be added on top, so it keeps the local versions that match the
// oldest ones of the source in their order, and adds the rest.
type keySync struct {
	*pass
	pair
	problems []error

	twins  [][]int      // for each source version, the local versions that equal it
	listed []bool       // for each local version: it equals a source version
	kept   []bool       // for each local version: it stands for a source version, or was replaced
	marks  map[int]mark // of the local versions that were read; nil if the mark is not valid
}

func (k *keySync) run(ctx context.Context) error {
	if err := k.match(ctx); err != nil {
		return err
	}
	present, err := k.add(ctx)
	if err != nil {
		return err
	}
	for s, twins := range k.twins {
		for _, l := range k.removable(twins) {
			if present[s] && !k.kept[l] { // it was copied again, to stand above an older version that came late
				if err := k.remove(ctx, l); err != nil {
					return err
				}
			}
		}
	}
	if !k.final || len(k.problems) > 0 {
		return nil
	}
	return k.applyDeletions(ctx)
}

// removable returns the twins that may be earlier copies. One above a kept twin is a version of the same millisecond that
// the source has deleted, and only the final pass applies deletions.
func (k *keySync) removable(twins []int) []int {
	firstKept := slices.IndexFunc(twins, func(l int) bool { return k.kept[l] })
	if k.final || firstKept < 0 {
		return twins
	}
	return twins[:firstKept]
}

// match finds the local versions that have the time, size and ETag of a source version.
func (k *keySync) match(ctx context.Context) error {
	k.twins, k.listed, k.kept = make([][]int, len(k.pair.source)), make([]bool, len(k.local)), make([]bool, len(k.local))
	byTime := map[int64][]int{}
	for l, e := range k.local {
		byTime[e.ModifiedUnix] = append(byTime[e.ModifiedUnix], l)
	}
	for s, v := range k.pair.source {
		for _, l := range byTime[v.Modified] {
			e := &k.local[l]
			if e.DeleteMarker != v.Marker || !v.Marker && e.Size != v.Size {
				continue
			}
			if !v.Marker && e.ETag.String() != v.ETag { // an ETag that is not an MD5 is kept only in the mark
				if m, err := k.markOf(ctx, l); err != nil {
					return err
				} else if m == nil || !m.hasETag(v.ETag) {
					continue
				}
			}
			k.twins[s], k.listed[l] = append(k.twins[s], l), true
		}
	}
	return nil
}

// add copies the versions that are missing, and updates the others. It reports which source versions are now in place.
func (k *keySync) add(ctx context.Context) (present []bool, _ error) {
	present = make([]bool, len(k.pair.source))
	var newest *stored
	if n := len(k.local); n > 0 {
		newest = storedAs(&k.local[n-1])
	}
	next := 0 // the oldest local version that can still follow in order
	for s, v := range k.pair.source {
		var err error
		if at, _ := slices.BinarySearch(k.twins[s], next); at < len(k.twins[s]) {
			l := k.twins[s][at]
			k.kept[l], present[s], next = true, true, l+1
			if !v.Marker {
				_, err = k.send(ctx, order{Action: actionRefresh, Key: k.key, Source: v, Local: storedAs(&k.local[l])})
			}
		} else {
			if foreign, err := k.hasForeign(ctx); err != nil {
				return nil, err
			} else if foreign {
				return nil, ais.Errorf(ais.Exists, "the bucket has an object with this key that was not imported from this source")
			}
			var done result
			if done, err = k.send(ctx, order{Action: actionCopy, Key: k.key, Source: v, Local: newest}); err == nil {
				k.task.Done(1, v.Size)
				newest, present[s], next = done.Stored, true, len(k.local)
				k.noteReplaced(done.Stored)
			}
		}
		if fatal(err) {
			return nil, err
		}
		if err == nil {
			continue
		}
		k.problems = append(k.problems, versionError(v.ID, err))
		// A version that is added later needs the newer ones copied again and their first copies deleted, which a lock may forbid.
		if _, locks := k.bucket.ObjectLock(); locks && !present[s] && ais.NounOf(err) != remote.NounCustomerKey {
			break
		}
	}
	return present, nil
}

// noteReplaced notes that a new null version has taken the place of the old one.
func (k *keySync) noteReplaced(added *stored) {
	for l := 0; added.id().IsNull() && l < len(k.local); l++ {
		if k.local[l].Version.IsNull() {
			k.kept[l], k.listed[l] = true, true
		}
	}
}

func versionError(id string, err error) error {
	if id == "" {
		return err
	}
	return fmt.Errorf("version %s: %w", id, err)
}

// hasForeign reports whether the key has data that no import from this source wrote.
func (k *keySync) hasForeign(ctx context.Context) (bool, error) {
	for l := range k.local {
		if k.listed[l] || k.local[l].DeleteMarker {
			continue
		}
		if m, err := k.markOf(ctx, l); err != nil || m == nil {
			return true, err
		}
	}
	return false, nil
}

func (k *keySync) markOf(ctx context.Context, l int) (mark, error) {
	if m, ok := k.marks[l]; ok {
		return m, nil
	}
	e := &k.local[l]
	r, err := k.env.Objects.Open(ctx, k.bucket, k.key, &e.Version)
	if ais.IsKind(err, ais.NotFound) && ais.NounOf(err) != ais.NounBucket {
		return nil, ais.NounErrorf(ais.Precondition, ais.NounNewest, "key %q has changed since it was listed", k.key)
	} else if err != nil {
		return nil, err
	}
	m := mark(slices.Clone(r.Object().Attributes.Imported))
	_ = r.Close() // nothing was read
	if !m.valid(k.pass.source.at, k.key, e.ModifiedUnix) {
		m = nil
	}
	if k.marks == nil {
		k.marks = map[int]mark{}
	}
	k.marks[l] = m
	return m, nil
}

// applyDeletions deletes the imported versions that the source no longer has. Delete markers go last, so that a
// failure never uncovers a deleted object.
func (k *keySync) applyDeletions(ctx context.Context) error {
	if foreign, err := k.hasForeign(ctx); foreign {
		return err
	}
	var markers []int
	for l, e := range k.local {
		switch {
		case k.listed[l]:
		case e.DeleteMarker:
			markers = append(markers, l)
		default:
			if err := k.pass.source.gone(ctx, k.key, k.marks[l], e.ModifiedUnix, len(k.pair.source) > 0); err != nil {
				return err
			}
			if err := k.remove(ctx, l); err != nil {
				return err
			}
		}
	}
	if n := len(k.pair.source); len(markers) > 0 && n > 0 && !k.pair.source[n-1].Marker {
		if current, err := k.pass.source.peek(ctx, k.key, ""); err != nil {
			return err
		} else if current == nil {
			return ais.NounErrorf(ais.Precondition, remote.NounChanged, "it is deleted at the source, whose listing lacks the delete marker")
		}
	}
	for _, l := range markers {
		if err := k.remove(ctx, l); err != nil {
			return err
		}
	}
	return nil
}

func (k *keySync) remove(ctx context.Context, l int) error {
	if _, err := k.send(ctx, order{Action: actionRemove, Key: k.key, Local: storedAs(&k.local[l])}); err != nil {
		return fmt.Errorf("delete local version %s: %w", k.local[l].Version, err)
	}
	k.kept[l] = true
	return nil
}

func storedAs(e *ais.ListEntry) *stored {
	return &stored{Version: e.Version[:], Modified: e.ModifiedUnix}
}

func (s *stored) id() (v ais.VersionID) {
	copy(v[:], s.Version)
	return v
}
