package survey

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/target/tolerance"
)

const (
	rateWindow     = 5 * time.Minute  // over which the rate is averaged
	estimateWindow = time.Hour        // and that of a repair whose bytes are estimated, and fall in steps
	stallAfter     = 30 * time.Second // without progress, a repair whose bytes are exact has no rate
	sampleGap      = 2 * time.Second  // the least time between two samples
)

// progress is what a node remembers of the repair that is under way. The zero value is ready for concurrent use.
type progress struct {
	mu      sync.Mutex
	samples []sample
	stalled bool
	sizes   map[ais.NodeID]*tolerance.Sizes
	sizedAt time.Time
}

type sample struct {
	at    time.Time
	bytes int64
}

// completeSizes adds the last known sizes of the targets that were too slow this time.
func (p *progress) completeSizes(fresh map[ais.NodeID]*tolerance.Sizes) map[ais.NodeID]*tolerance.Sizes {
	p.mu.Lock()
	defer p.mu.Unlock()
	all := map[ais.NodeID]*tolerance.Sizes{}
	maps.Copy(all, p.sizes)
	maps.Copy(all, fresh)
	p.sizes = all
	p.sizedAt = time.Now()
	return all
}

// recentSizes returns the last sizes for as long as the targets would repeat them, and then nil.
func (p *progress) recentSizes() map[ais.NodeID]*tolerance.Sizes {
	p.mu.Lock()
	defer p.mu.Unlock()
	if time.Since(p.sizedAt) >= sizesReuse {
		return nil
	}
	return p.sizes
}

// note takes the result of a survey.
func (p *progress) note(now time.Time, repair tolerance.Repair) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case repair.Done():
		p.samples = nil
		p.sizes = nil
	case len(repair.Silent) > 0: // its bytes are wrong
	case len(p.samples) == 0 || now.Sub(p.samples[len(p.samples)-1].at) >= sampleGap:
		p.samples = append(p.samples, sample{now, repair.Bytes})
		unchanged := slices.IndexFunc(p.samples, func(s sample) bool { return s.bytes == repair.Bytes })
		p.stalled = !repair.Estimated && now.Sub(p.samples[unchanged].at) >= stallAfter
		window := rateWindow
		if repair.Estimated {
			window = estimateWindow
		}
		for len(p.samples) > 2 && now.Sub(p.samples[0].at) > window {
			p.samples = slices.Delete(p.samples, 0, 1)
		}
	}
}

// rate returns the bytes a second by which the work has shrunk since it was largest, or 0.
func (p *progress) rate() int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	var peak, last sample
	for _, last = range p.samples {
		if last.bytes > peak.bytes {
			peak = last
		}
	}
	if peak.bytes == last.bytes || p.stalled {
		return 0
	}
	return int64(float64(peak.bytes-last.bytes) / last.at.Sub(peak.at).Seconds())
}
