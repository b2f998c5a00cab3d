package miniodrive

import "github.com/ais/ais/internal/flow"

const (
	aheadSteps    = 256 // a key has two
	aheadAtOnce   = 16
	aheadBytesMax = 256 << 10 // of an xl.meta
)

// readAhead holds the next keys of a cursor. Each key of a cold drive takes several reads, which a disk serves faster side by side.
type readAhead struct {
	objects map[string]*Object // nil for a key that is absent, large or unreadable; the cursor reads that itself
}

// read replaces the objects, unless there is nothing to overlap.
func (a *readAhead) read(d *Drive, base string, keys []string) {
	if len(keys) < 2 {
		return
	}
	objects := flow.Map(len(keys), aheadAtOnce, func(i int) *Object {
		o, err := d.objectWithin(base, keys[i], aheadBytesMax)
		if err != nil {
			return nil
		}
		return o
	})
	a.objects = make(map[string]*Object, len(keys))
	for i, key := range keys {
		a.objects[key] = objects[i]
	}
}
