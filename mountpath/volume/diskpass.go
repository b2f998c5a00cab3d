package volume

import (
	"cmp"
	"slices"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktime"
)

const (
	// seekBytes is about what a hard disk reads in the time of a seek.
	seekBytes = 1 << 20
	// passBytes bounds a pass, with its gaps and seeks, to about a tenth of a second on a hard disk.
	passBytes   = 16 << 20
	passRecords = 4096
	// gapBytes is the longest gap that is read rather than skipped.
	gapBytes = 32 << 10
)

// diskPass collects the records that one scheduled operation loads.
type diskPass struct {
	places    []place
	sizeBytes int64
	costBytes int64
}

// full reports whether a record must wait for the next pass. The first never does.
func (p *diskPass) full(next place, roomBytes int) bool {
	if len(p.places) == 0 {
		return false
	}
	return p.sizeBytes+next.Size > int64(roomBytes) || p.costBytes >= passBytes || len(p.places) >= passRecords
}

func (p *diskPass) add(at place) {
	gap := int64(seekBytes)
	if len(p.places) > 0 {
		last := p.places[len(p.places)-1]
		if last.Volume == at.Volume && last.Off < at.Off {
			gap = min(gap, at.Off-last.Off-last.Size)
		}
	}
	p.places = append(p.places, at)
	p.sizeBytes += at.Size
	p.costBytes += gap + at.Size
}

func byPlace(a, b place) int {
	return cmp.Or(cmp.Compare(a.Volume, b.Volume), cmp.Compare(a.Off, b.Off))
}

// loadPlaces brings records into the page cache, with one pass over each volume. It ignores those in coded sets.
func (s *Store) loadPlaces(class disktime.Class, places []place) {
	places = slices.SortedFunc(slices.Values(places), byPlace)
	for len(places) > 0 {
		id := places[0].Volume
		var ranges []disk.Range
		for ; len(places) > 0 && places[0].Volume == id; places = places[1:] {
			ranges = appendRange(ranges, places[0])
		}
		if f := s.file(id); f != nil && f.acquire() {
			f.load(class, ranges...)
			f.release()
		}
	}
}

func appendRange(ranges []disk.Range, at place) []disk.Range {
	if len(ranges) > 0 {
		last := &ranges[len(ranges)-1]
		if at.Off-last.Off-last.Size <= gapBytes {
			last.Size = at.Off + at.Size - last.Off
			return ranges
		}
	}
	return append(ranges, disk.Range{Off: at.Off, Size: at.Size})
}

// cutBuffer takes bytes off the front of a buffer, or allocates them if it is too short.
func cutBuffer(buffer *[]byte, size int64) []byte {
	if size > int64(len(*buffer)) {
		return make([]byte, size)
	}
	front := (*buffer)[:size:size]
	*buffer = (*buffer)[size:]
	return front
}
