package shard

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais/internal/disk"
)

// loadedFile notes its number when a load waits for it.
type loadedFile struct {
	disk.File
	number int
	order  *[]int
}

func (loadedFile) Fd() (int, bool) { return -1, true }
func (loadedFile) Direct() bool    { return false }

func (f loadedFile) ReadAt(p []byte, _ int64) (int, error) {
	*f.order = append(*f.order, f.number)
	return len(p), nil
}

func TestWaitingShardsAreLoadedOnceAndOldestFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSweeper()
		s.turn <- struct{}{}
		var readers sync.WaitGroup
		var order []int
		shards := make([]file, 8)
		ask := func(numbers ...int) {
			for _, i := range numbers {
				part := disk.Part{File: loadedFile{number: i, order: &order}, Range: disk.Range{Size: backgroundRun / 3}}
				readers.Go(func() { s.load(&shards[i], int64(i), part) })
				synctest.Wait()
			}
		}
		ask(7)
		<-time.After(overdueAfter)
		ask(5, 2, 6, 2, 1, 4, 5, 3)
		<-s.turn
		readers.Wait()
		if want := []int{7, 1, 2, 3, 4, 5, 6}; !slices.Equal(order, want) {
			t.Errorf("got the order %v, want %v", order, want)
		}
	})
}
