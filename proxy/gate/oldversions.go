package gate

import (
	"crypto/sha256"
	"strings"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/importmark"
)

const (
	oldIDsMax    = 1 << 16 // that a node remembers; they take about 5 MiB
	oldIDsOfKey  = 8       // what remembering a key counts for
	firstPageMax = 16      // entries; most keys have few versions, and the rest of a page is other keys
)

// ImportedVersion finds a version by the id that it had at the source of the bucket's import. It returns nil if there is none.
// It authorizes nothing: the result stands in for the id in the request.
func (c *Caller) ImportedVersion(b *ais.Bucket, key, id string) (*ais.VersionID, error) {
	source, imported := importmark.SourceOf(b)
	if !imported || b.Versioning == ais.VersioningOff {
		return nil, nil
	}
	live := *b
	live.At = nil
	if id == ais.NullVersion.String() { // a null version that was written here has the first claim
		_, err := c.markOf(&live, key, ais.NullVersion)
		if !ais.IsKind(err, ais.NotFound) || ais.NounOf(err) == ais.NounMarker {
			return nil, nil // the operation meets the same error
		}
	}
	at := importedKey{b.ID, b.Revision, key}
	ids, known := c.gate.oldIDs.get(at)
	if !known {
		var err error
		if ids, err = c.readOldIDs(&live, source, key); err != nil {
			return nil, err
		}
	}
	if !known && b.Properties[ais.PropertyImport] == "" { // after the import, no version with a valid mark is added
		c.gate.oldIDs.put(at, ids)
	}
	if v, found := ids[hashID(id)]; found {
		return &v, nil
	}
	return nil, nil
}

// readOldIDs reads the mark of every version of a key.
func (c *Caller) readOldIDs(b *ais.Bucket, source importmark.Source, key string) (oldIDs, error) {
	ids := oldIDs{}
	request := ais.ListRequest{Bucket: b, Prefix: key, Versions: true, Limit: firstPageMax}
	for {
		page, err := c.gate.config.Objects.List(c.ctx, &request)
		if err != nil {
			return nil, err
		}
		for _, e := range page.Entries {
			if e.Name != key {
				return ids, nil
			}
			if e.DeleteMarker {
				continue
			}
			m, err := c.markOf(b, key, e.Version)
			if err != nil && !ais.IsKind(err, ais.NotFound) {
				return nil, err
			}
			if m.Valid(source, key, e.ModifiedUnix) {
				ids.add(m.VersionID(), e.Version)
			}
		}
		if !page.Truncated || page.Next != key {
			return ids, nil
		}
		request.After = key
		request.AfterVersion = &page.NextVersion
		request.Limit = ais.ListLimitMax
	}
}

func (c *Caller) markOf(b *ais.Bucket, key string, v ais.VersionID) (importmark.Mark, error) {
	r, err := c.gate.config.Source(c.ctx, b, key, &v)
	if err != nil {
		return nil, err
	}
	m := append(importmark.Mark(nil), r.Object().Attributes.Imported...)
	_ = r.Close() // nothing was read
	return m, nil
}

// oldIDs are the versions of one key, by the hash of their id at the source.
type oldIDs map[[16]byte]ais.VersionID

func hashID(id string) [16]byte {
	sum := sha256.Sum256([]byte(id))
	return [16]byte(sum[:])
}

// add keeps the newest version of an id. One that was copied before the source had versioning is its null version.
func (ids oldIDs) add(id string, v ais.VersionID) {
	if id == "" {
		id = ais.NullVersion.String()
	}
	if _, taken := ids[hashID(id)]; !taken {
		ids[hashID(id)] = v
	}
}

// importedKey includes the bucket's revision, which another import changes.
type importedKey struct {
	bucket   ais.BucketID
	revision ais.ControlIndex
	key      string
}

// oldIDCache spares all but the first request for a key the reading of its versions. When it is full it forgets arbitrary
// keys. The zero value is empty, and it is safe for concurrent use.
type oldIDCache struct {
	mu   sync.Mutex
	keys map[importedKey]oldIDs // the values do not change
	size int
}

func (c *oldIDCache) get(at importedKey) (oldIDs, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	ids, known := c.keys[at]
	return ids, known
}

func (c *oldIDCache) put(at importedKey, ids oldIDs) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, known := c.keys[at]; known {
		return
	}
	if c.keys == nil {
		c.keys = map[importedKey]oldIDs{}
	}
	c.size += oldIDsOfKey + len(ids)
	for other, forgotten := range c.keys {
		if c.size <= oldIDsMax {
			break
		}
		c.size -= oldIDsOfKey + len(forgotten)
		delete(c.keys, other)
	}
	at.key = strings.Clone(at.key) // it may lie in the buffer of a request
	c.keys[at] = ids
}
