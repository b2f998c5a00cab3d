package volume

import (
	"bytes"
	"errors"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/kv"
)

// listArchived is List for an ais.ArchiveFilter. It reads only the rows of the versions in that state. The versions of a key
// come in descending order of their ids.
func (s *Store) listArchived(r *ais.ListRequest, keep func(ais.Slot) bool) (page *ais.ListPage, err error) {
	bucket := r.Bucket.ID
	sieve, base := s.newSieve(bucket, keep), tagPrefix(nil, bucket, (*r.Tags)[0])
	lower := appendEscaped(bytes.Clone(base), r.Prefix)
	lower = lower[:len(lower)-2] // without the end mark
	snap := s.db.NewSnapshot()
	defer func() { err = s.readError(errors.Join(err, s.indexError(snap.Close()))) }()
	it, err := snap.NewIter(lower, successor(bytes.Clone(lower)))
	if err != nil {
		return nil, s.indexError(err)
	}
	defer func() { err = errors.Join(err, s.indexError(it.Close())) }()

	page = &ais.ListPage{}
	for it.SeekGE(appendEscaped(bytes.Clone(base), r.After)); it.Valid(); {
		if sieve.skips >= skipsMax {
			page.Truncated = true
			break
		}
		name, versions, err := taggedVersions(it, len(base))
		if err != nil {
			return nil, err
		}
		slot := s.opt.Slot(bucket, name)
		if keep != nil && !keep(slot) {
			sieve.skips++
			versions = nil
		}
		for _, v := range slices.Backward(versions) {
			if name == r.After && (r.AfterVersion == nil || bytes.Compare(v[:], r.AfterVersion[:]) >= 0) {
				continue
			}
			x, at, _, _, err := s.find(snap, nil, bucket, name, v)
			if err != nil {
				return nil, err
			}
			if sieve.drops && s.facts.GivenUp(slot, bucket, x.LSN) {
				continue
			}
			if page.Truncated = len(page.Entries) == r.Limit; page.Truncated {
				return page, nil
			}
			e := entryOf(&x)
			e.Name, e.Latest = name, at == asCurrent
			page.Entries, page.Next, page.NextVersion = append(page.Entries, e), name, v
		}
		page.Next, page.NextVersion = name, ais.NullVersion // the last in this order
	}
	if !page.Truncated {
		page.Next = ""
	}
	return page, nil
}

// taggedVersions reads the tag rows of the key at the iterator, and leaves it at the next key.
func taggedVersions(it kv.Iterator, prefixLen int) (name string, versions []ais.VersionID, err error) {
	for ; it.Valid(); it.Next() {
		key, version, ok := cutEscaped(it.Key()[prefixLen:])
		if !ok || len(version) != len(ais.VersionID{}) {
			return "", nil, ais.Errorf(ais.Corrupt, "malformed tag key %x", it.Key())
		}
		if len(versions) > 0 && string(key) != name {
			break
		}
		name, versions = string(key), append(versions, ais.VersionID(version))
	}
	return name, versions, nil
}
