package disk

import (
	"runtime"
	"slices"
	"sync"
	"testing"
)

// advisedFile reports each request for its descriptor, which every Prefetch makes.
type advisedFile struct {
	File
	advised func()
}

func (f advisedFile) Fd() (int, bool) {
	f.advised()
	return -1, true
}

func (advisedFile) Direct() bool                          { return false }
func (advisedFile) ReadAt(p []byte, _ int64) (int, error) { return len(p), nil }

func TestLongLoadsDoNotMix(t *testing.T) {
	const readers = 6
	var (
		traffic Traffic
		loads   sync.WaitGroup
		mu      sync.Mutex
		order   []int
	)
	for i := range readers {
		f := advisedFile{advised: func() {
			runtime.Gosched()
			mu.Lock()
			defer mu.Unlock()
			order = append(order, i)
		}}
		loads.Go(func() { Load(&watchedFile{File: f, traffic: &traffic}, Range{Size: 8 << 20}) })
	}
	loads.Wait()
	// Each Load also asks once beforehand, which may split another's requests.
	if changes := len(slices.Compact(order)); changes > 3*readers {
		t.Errorf("the requests of %d loads came in %d groups", readers, changes)
	}
}
