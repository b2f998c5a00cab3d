package member

import (
	"bytes"
	"cmp"
	"errors"
	"iter"
	"slices"
)

// Limits of one shard.
const (
	entriesMax   = 1_000_000 // including directories and links
	nameBytesMax = 64 << 20  // of all members together

	// Content may expand to expansionFree bytes plus expansionRatio times its stored size.
	expansionFree  = 256 << 20
	expansionRatio = 100
)

var (
	errTooMany   = errors.New("it has more than 1,000,000 entries")
	errNames     = errors.New("the names of its members have more than 64 MiB")
	errExpansion = errors.New("it expands to more than 256 MiB plus 100 times its stored size")
)

func explodes(size, stored int64) bool { return (size-expansionFree)/expansionRatio > stored }

type format uint8

const (
	formatTar format = iota
	formatTarGzip
	formatZip
)

func (f format) String() string { return [...]string{"tar", "tar.gz", "zip"}[f] }

// entry locates a member.
type entry struct {
	// offset is where the content begins in the uncompressed tar stream. For a sparse file it is that of a header at or
	// before the file's own, and in a zip that of the local header.
	offset int64
	size   int64
	stored int64 // zip: the compressed size

	nameAt, nameEnd uint32 // in Table.names
	crc             uint32 // zip
	method          uint16 // zip
	flags           entryFlags
}

type entryFlags uint8

const (
	sparse    entryFlags = 1 << iota // tar
	encrypted                        // zip
	shadowed                         // an earlier member has the same name
)

// entryBytes is the memory of an entry and its place in Table.sorted.
const entryBytes = 44

// Table lists the members of one version of a shard. It is safe for concurrent use.
type Table struct {
	format  format
	entries []entry // in the order of the archive
	names   []byte
	sorted  []uint32 // indexes of the entries that are not shadowed, by name
	refusal error    // why the shard cannot be read; the table is then empty

	parked *parkedInflaters // of a tar.gz
}

func (t *Table) setFormat(f format) {
	t.format = f
	if f == formatTarGzip {
		t.parked = new(parkedInflaters)
	}
}

// Info describes a member.
type Info struct {
	Name string
	Size int64
}

// All returns the members in the order of the archive.
func (t *Table) All() iter.Seq[Info] {
	return func(yield func(Info) bool) {
		for i := range t.entries {
			if e := &t.entries[i]; e.flags&shadowed == 0 && !yield(Info{string(t.name(e)), e.size}) {
				return
			}
		}
	}
}

func (t *Table) name(e *entry) []byte { return t.names[e.nameAt:e.nameEnd] }

// find returns nil if there is no such member. "a" also finds "./a", which is what "tar -c ." writes.
func (t *Table) find(name string) *entry {
	dotted := []byte("./" + name)
	for _, wanted := range [...][]byte{dotted[2:], dotted} {
		at, ok := slices.BinarySearchFunc(t.sorted, wanted, func(i uint32, wanted []byte) int {
			return bytes.Compare(t.name(&t.entries[i]), wanted)
		})
		if ok {
			return &t.entries[t.sorted[at]]
		}
	}
	return nil
}

func (t *Table) add(name []byte, e entry) error {
	if len(t.names)+len(name) > nameBytesMax {
		return errNames
	}
	e.nameAt = uint32(len(t.names))
	t.names = append(t.names, name...)
	e.nameEnd = uint32(len(t.names))
	t.entries = append(t.entries, e)
	return nil
}

// index makes the entries searchable.
func (t *Table) index() {
	t.sorted = make([]uint32, len(t.entries))
	for i := range t.sorted {
		t.sorted[i] = uint32(i)
	}
	byName := func(a, b uint32) int { return bytes.Compare(t.name(&t.entries[a]), t.name(&t.entries[b])) }
	slices.SortFunc(t.sorted, func(a, b uint32) int { return cmp.Or(byName(a, b), cmp.Compare(a, b)) })
	first := t.sorted[:0]
	for _, i := range t.sorted {
		if len(first) > 0 && byName(first[len(first)-1], i) == 0 {
			t.entries[i].flags |= shadowed
		} else {
			first = append(first, i)
		}
	}
	t.sorted = first
}

// bytes estimates the memory that the table holds.
func (t *Table) bytes() int64 {
	n := int64(512 + cap(t.entries)*entryBytes + cap(t.names))
	if t.parked != nil {
		n += parkedMax * inflaterBytes
	}
	return n
}
