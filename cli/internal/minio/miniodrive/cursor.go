package miniodrive

import (
	"errors"
	"path"
	"strings"

	"github.com/ais/ais"
)

// pathMax bounds the nesting. MinIO's keys have at most 1,024 bytes, and their content is in a folder named by a UUID.
const pathMax = 1024 + len(folderSuffix) + len("/") + 36 + len("/")

// Cursor returns the keys of a bucket in the order of their bytes, also those that MinIO's listing hides below another key.
// It holds no open file, and is not safe for concurrent use.
type Cursor struct {
	drive         *Drive
	base          string
	prefix, after string
	stack         []*folder
	stray         func(path string) // gets each file that belongs to no object; may be nil
	ahead         readAhead
}

// folder is a folder that a cursor is in.
type folder struct {
	path  string // as a prefix of keys: "" or with a final slash
	steps []step // the rest of the batch
	next  *step  // where the following batch begins; nil if there is none
	read  int    // how many of the steps have been read ahead
}

// Damage is the error for one key or folder that cannot be read. A cursor can go on after it.
type Damage struct {
	Key string
	Err error
}

func (d *Damage) Error() string { return d.Key + ": " + d.Err.Error() }

// List returns a cursor at the first key that has a prefix and follows after.
func (d *Drive) List(bucket, prefix, after string) *Cursor {
	if !isBucket(bucket) {
		return &Cursor{}
	}
	return d.list(bucket, prefix, after)
}

func (d *Drive) list(base, prefix, after string) *Cursor {
	c := &Cursor{drive: d, base: base, prefix: prefix, after: after}
	c.enter("")
	return c
}

// enter begins a folder at the first step that can lead to a key of the listing.
func (c *Cursor) enter(prefix string) {
	var first step
	if rest, inside := strings.CutPrefix(max(c.prefix, c.after), prefix); inside {
		first.name = strings.SplitAfterN(rest, "/", 2)[0]
	}
	c.stack = append(c.stack, &folder{path: prefix, next: &first})
}

// Next returns the next key, or nil after the last. An error other than a *Damage ends the listing.
func (c *Cursor) Next() (*Object, error) {
	for len(c.stack) > 0 {
		f := c.stack[len(c.stack)-1]
		if len(f.steps) == 0 {
			if err := c.refill(f); err != nil {
				return nil, err
			}
			continue
		}
		if f.read == 0 {
			c.readAheadIn(f)
		}
		s := f.steps[0]
		f.steps = f.steps[1:]
		f.read--
		switch key := f.path + s.name; {
		case key > c.prefix && !strings.HasPrefix(key, c.prefix):
			c.stack = nil
		case c.wants(key, s.action):
			if o, err := c.take(key, s.action); o != nil || err != nil {
				return o, err
			}
		}
	}
	return nil, nil
}

// readAheadIn reads the keys of a folder's next steps.
func (c *Cursor) readAheadIn(f *folder) {
	f.read = min(len(f.steps), aheadSteps)
	var keys []string
	for _, s := range f.steps[:f.read] {
		if key := f.path + s.name; s.action == readKey && c.wants(key, readKey) {
			keys = append(keys, key)
		}
	}
	c.ahead.read(c.drive, c.base, keys)
}

// wants reports whether a step can lead to a key of the listing.
func (c *Cursor) wants(key string, a action) bool {
	if a != enterFolder {
		return key > c.after && strings.HasPrefix(key, c.prefix)
	}
	return (key > c.after || strings.HasPrefix(c.after, key)) && (strings.HasPrefix(key, c.prefix) || strings.HasPrefix(c.prefix, key))
}

// take returns nil and no error if the step finds no key.
func (c *Cursor) take(key string, a action) (*Object, error) {
	switch {
	case a == reportLink:
		return nil, &Damage{key, errLink}
	case a == reportOldFormat:
		o := blockedBy(obstacleFormat)
		o.Key = key
		return o, nil
	case a == reportStray, a == checkPart:
		if c.stray != nil && (a == reportStray || c.isOrphan(key)) {
			c.stray(key)
		}
		return nil, nil
	case a == enterFolder && len(key) > pathMax:
		return nil, &Damage{key, errors.New("its path is longer than a key can be")}
	case a == enterFolder:
		c.enter(key)
		return nil, nil
	}
	if o := c.ahead.objects[key]; o != nil {
		return o, nil
	}
	o, err := c.drive.object(c.base, key)
	switch {
	case ais.IsKind(err, ais.NotFound):
		return nil, nil
	case ais.IsKind(err, ais.Corrupt):
		return nil, &Damage{key, err}
	}
	return o, err
}

// isOrphan reports whether the key that a part file would belong to has no xl.meta.
func (c *Cursor) isOrphan(part string) bool {
	keyFolder := path.Dir(path.Dir(part))
	_, err := c.drive.root.Lstat(path.Join(c.base, keyFolder, metaFile))
	return absent(err)
}

// refill reads the next batch of a folder, or leaves the folder after its last.
func (c *Cursor) refill(f *folder) error {
	if f.next == nil {
		c.stack = c.stack[:len(c.stack)-1]
		return nil
	}
	from := *f.next
	f.next = nil
	b, err := c.drive.batchFrom(strings.TrimSuffix(c.base+"/"+f.path, "/"), from)
	switch {
	case absent(err):
		return nil
	case general(err):
		return c.drive.unreadable(err)
	case err != nil:
		return &Damage{f.path, err}
	}
	f.steps = b.from(from)
	f.next = b.end
	return nil
}
