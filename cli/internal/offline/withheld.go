package offline

import (
	"iter"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/withheld"
)

// Withheld yields the withheld objects of all disks, or why one cannot be opened. Each is closed when the next is due.
func (s *Sources) Withheld() iter.Seq2[ais.ObjectReader, error] {
	return func(yield func(ais.ObjectReader, error) bool) {
		for _, d := range s.Disks {
			names, err := withheld.Files(s.fs, d.Data())
			if err != nil && !yield(nil, err) {
				return
			}
			for _, name := range names {
				r, err := withheld.Open(s.fs, name)
				more := yield(r, err)
				if err == nil {
					_ = r.Close() // nothing was written
				}
				if !more {
					return
				}
			}
		}
	}
}
