package serverimport

import (
	"slices"
	"time"
)

// Estimate is how long a final run of the same buckets will keep their writers waiting, without copying what changes until then.
type Estimate struct {
	Seconds float64 `json:"seconds"`
	Bound   Bound   `json:"bound"`
}

// Bound says how an estimate errs.
type Bound string

// The bounds.
const (
	AtLeast Bound = "at least" // after a dry run, which has only listed the source
	AtMost  Bound = "at most"  // after a run that had much to copy
	About   Bound = "about"
)

// estimate derives the time of a final run from this one, which took so long after Read. A final run reads the source,
// passes over it as this one did, and lists it again to compare both sides.
func (p *plan) estimate(took time.Duration) *Estimate {
	waits := func(b *bucketImport) bool { return b.State == Planned || b.State == Copied }
	if !slices.ContainsFunc(p.buckets, waits) {
		return nil
	}
	listing := p.source.Listing
	if p.DryRun {
		return &Estimate{Seconds: (3 * listing).Seconds(), Bound: AtLeast}
	}
	e := &Estimate{Seconds: (listing + took + listing).Seconds(), Bound: About}
	if p.space.bytes > p.meter.now.BytesTotal/10 {
		e.Bound = AtMost
	}
	return e
}
