package volume

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestGathererWaitsOnlyForRecentWriters(t *testing.T) {
	const second = lingerMax / 4 // when a second writer comes
	for name, c := range map[string]struct {
		writers int
		sync    time.Duration
		group   int
		waited  time.Duration
	}{
		"a sole writer":         {1, 10 * lingerMax, 1, 0},
		"a fast disk":           {2, lingerFrom / 2, 1, 0},
		"two writers":           {2, 10 * lingerMax, 2, second},
		"one of three has left": {3, 10 * lingerMax, 2, lingerMax},
	} {
		synctest.Test(t, func(t *testing.T) {
			g, queue := gatherer{}, make(chan *op, 1)
			g.written(c.sync, c.writers)
			defer time.AfterFunc(second, func() { queue <- &op{} }).Stop()
			began := time.Now()
			if got := len(g.gather(&op{}, queue, true)); got != c.group || time.Since(began) != c.waited {
				t.Errorf("%s: a group of %d after %v, want %d after %v", name, got, time.Since(began), c.group, c.waited)
			}
		})
	}
}
