package tally

import (
	"encoding/binary"
	"slices"

	"github.com/ais/ais"
)

// A sketch has so many parts, and an id has one cell in each. A sketch yields about 0.8 ids for each of its cells.
const (
	parts     = 3
	wideBits  = 10
	wide      = 1 << wideBits // cells of a part
	narrow    = 32
	cellBytes = 16
)

// cell is sums of the ids that were added, less those that were subtracted.
type cell struct {
	ids    uint64
	checks uint64 // the lowest 16 bits are the number of ids
}

// sketch is the cells of all parts, one part after another.
type sketch []cell

func newSketch(width int) sketch { return make(sketch, parts*width) }

// mix is the finalizer of SplitMix64.
func mix(x uint64) uint64 {
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// Fingerprint folds a value into a hash. The result is the same on all nodes.
func Fingerprint(hash, value uint64) uint64 { return mix(mix(hash+1) ^ value) }

func checkOf(v ais.VolumeID) uint64 { return mix(^uint64(v))<<16 | 1 }

func (s sketch) add(v ais.VolumeID, times int64) {
	width := len(s) / parts
	hash := mix(uint64(v))
	check := checkOf(v)
	for part := range parts {
		c := &s[part*width+int(hash>>(part*wideBits))&(width-1)]
		c.ids += uint64(times) * uint64(v)
		c.checks += uint64(times) * check
	}
}

// link adds one shard and subtracts another.
func (s sketch) link(from, to ais.VolumeID, times int64) {
	s.add(from, times)
	s.add(to, -times)
}

// merge adds a sketch that is at least as wide, or nil.
func (s sketch) merge(other sketch) {
	width := len(s) / parts
	otherWidth := len(other) / parts
	for i, c := range other {
		to := &s[i/otherWidth*width+i&(width-1)]
		to.ids += c.ids
		to.checks += c.checks
	}
}

func (s sketch) empty() bool {
	return !slices.ContainsFunc(s, func(c cell) bool { return c != cell{} })
}

// sole returns the id of a cell that has only one, and how often it was added.
func (c cell) sole() (v ais.VolumeID, times int64, ok bool) {
	times = int64(int16(c.checks))
	switch times {
	case 1, -1:
		v = ais.VolumeID(c.ids * uint64(times))
	case 2, -2: // the doubling has lost the highest bit, which all shards have
		v = ais.VolumeID(c.ids*uint64(times/2)/2 | 1<<63)
	default:
		return 0, 0, false
	}
	return v, times, c.checks == uint64(times)*checkOf(v)
}

// drain takes out the ids that are left in a sketch, and reports whether that has emptied it.
func (s sketch) drain() (left []ais.VolumeID, ok bool) {
	for found := true; found && len(left) <= len(s); {
		found = false
		for i := range s {
			v, times, ok := s[i].sole()
			if ok {
				s.add(v, -times)
				left = append(left, v)
				found = true
			}
		}
	}
	return left, s.empty()
}

func (s sketch) encode() []byte {
	b := make([]byte, 0, len(s)*cellBytes)
	for _, c := range s {
		b = binary.LittleEndian.AppendUint64(b, c.ids)
		b = binary.LittleEndian.AppendUint64(b, c.checks)
	}
	return b
}

// decodeSketch returns nil for bytes of another length than a sketch has.
func decodeSketch(b []byte) sketch {
	if len(b) != parts*narrow*cellBytes && len(b) != parts*wide*cellBytes {
		return nil
	}
	s := make(sketch, len(b)/cellBytes)
	for i := range s {
		s[i].ids = binary.LittleEndian.Uint64(b[i*cellBytes:])
		s[i].checks = binary.LittleEndian.Uint64(b[i*cellBytes+8:])
	}
	return s
}
