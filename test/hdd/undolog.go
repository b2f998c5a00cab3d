package hdd

import (
	"maps"
	"math/rand/v2"
	"slices"
)

// undoLog is what a drive needs to take back the writes that it has not flushed. The drive's lock guards it.
type undoLog struct {
	before pages // for each page that would be lost, its content at the last flush; nil for zeros
	off    bool  // the power is cut, so a flush has no effect
}

// note precedes a write.
func (u *undoLog) note(content pages, e extent) {
	for number := e.from / pageBytes; number*pageBytes < e.to; number++ {
		if _, noted := u.before[number]; noted {
			continue
		}
		u.before[number] = nil
		if content[number] != nil {
			u.before[number] = new(*content[number])
		}
	}
}

func (u *undoLog) flush() {
	if !u.off {
		clear(u.before)
	}
}

// cut decides which of the unflushed pages have reached the platter, and returns the number of the others.
func (u *undoLog) cut(random *rand.Rand) (lostPages int) {
	u.off = true
	keptShares := []float64{0, 0.5, 0.5, 1}
	kept := keptShares[random.IntN(len(keptShares))]
	for _, number := range slices.Sorted(maps.Keys(u.before)) {
		if random.Float64() < kept {
			delete(u.before, number)
		}
	}
	return len(u.before)
}

// apply takes back the lost pages and all writes since the cut, and ends the cut.
func (u *undoLog) apply(content pages) {
	maps.Copy(content, u.before)
	clear(u.before)
	u.off = false
}
