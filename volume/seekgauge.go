package volume

import (
	"sync"
	"time"
)

const (
	// seekMin is the time from which a small uncached read counts as a seek: a quarter turn of a hard disk.
	seekMin = 2 * time.Millisecond
	// seekTrustMax bounds the loads between two measurements, each of which costs a hard disk one seek.
	seekTrustMax = 255
	// Busy flash is often slow, but a hard disk is seldom quick. So a quick read excuses some slow ones.
	excusesPerQuick = 4
	excusesMax      = 16
)

// seekGauge tells by timing reads whether loading runs pays. Where it does not, the kernel's own read-ahead is better:
// it caches larger pages, which are a quarter cheaper to read again. The zero value assumes that the disk seeks.
type seekGauge struct {
	mu        sync.Mutex
	excuses   int // the disk counts as quick until slow measurements have used them up
	measuring bool
	trust     int // loads that the next slow measurement allows; it grows with each
	left      int // loads until the next measurement
}

// seeks reports whether to load. If a measurement is due, it times read, which must miss the page cache.
func (g *seekGauge) seeks(read func()) bool {
	if g.spend() {
		return true
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.measuring {
		return g.excuses == 0
	}
	g.measuring = true
	g.mu.Unlock()
	began := time.Now()
	read()
	took := time.Since(began)
	g.mu.Lock()
	g.measuring = false
	if took < seekMin {
		g.excuses = min(g.excuses+excusesPerQuick, excusesMax)
		g.trust /= 16
		return false
	}
	if g.excuses > 0 {
		g.excuses--
		return false
	}
	g.left = g.trust
	g.trust = min(4*g.trust+3, seekTrustMax)
	return true
}

// spend reports whether earlier measurements allow one more load.
func (g *seekGauge) spend() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.left == 0 {
		return false
	}
	g.left--
	return true
}
