package cli

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/vbauerster/mpb/v8"
	"github.com/vbauerster/mpb/v8/decor"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/plural"
)

// jobBars shows how far a job is, or each target in its part of it, where a person looks. The zero value shows nothing
// yet.
type jobBars struct {
	container *mpb.Progress
	bars      map[string]*mpb.Bar                     // by node, or by job
	latest    map[string]*atomic.Pointer[api.Xaction] // by job, for the goroutine that draws
	received  map[string]*atomic.Int64                // bytes by node, likewise
}

// show brings the bars up to date.
func (b *jobBars) show(s Surroundings, g *globals, x *api.Xaction) {
	if g.json || !isTerminal(s.Stderr) {
		return
	}
	if b.container == nil {
		b.container = mpb.New(mpb.WithOutput(s.Stderr), mpb.WithWidth(40), mpb.WithAutoRefresh())
		b.bars = map[string]*mpb.Bar{}
		b.latest = map[string]*atomic.Pointer[api.Xaction]{}
		b.received = map[string]*atomic.Int64{}
	}
	if x.Node != "" || x.ObjectsTotal+x.BytesTotal > 0 {
		b.showWhole(g, *x)
	}
	for _, p := range x.Parts {
		if p.SlotsTotal == 0 {
			continue
		}
		bar := b.bars[p.Node]
		if bar == nil {
			received := new(atomic.Int64) // slots are finished only after all their bytes
			describe := func(decor.Statistics) string { return ", " + g.units.size(received.Load()) }
			b.received[p.Node] = received
			bar = b.container.AddBar(0, mpb.PrependDecorators(decor.Name(p.Node+" ")),
				mpb.AppendDecorators(decor.Percentage(decor.WC{W: 5}), decor.CountersNoUnit("  %d of %d slots"), decor.Any(describe)))
			b.bars[p.Node] = bar
		}
		b.received[p.Node].Store(p.BytesReceived)
		bar.SetTotal(p.SlotsTotal, false)
		bar.SetCurrent(p.Slots)
	}
}

func (b *jobBars) showWhole(g *globals, x api.Xaction) {
	bar := b.bars[x.ID]
	if bar == nil {
		latest := new(atomic.Pointer[api.Xaction])
		describe := func(s decor.Statistics) string {
			if x := latest.Load(); x != nil && goesByBytes(x) {
				return "  " + bytesLeft(g, x)
			}
			return objectsDone(s)
		}
		bar = b.container.AddBar(0, mpb.PrependDecorators(decor.Name(x.Kind+" ")), mpb.AppendDecorators(decor.Any(describe)))
		b.bars[x.ID] = bar
		b.latest[x.ID] = latest
	}
	b.latest[x.ID].Store(&x)
	if goesByBytes(&x) {
		bar.SetTotal(x.BytesTotal, false)
		bar.SetCurrent(x.Bytes)
	} else {
		bar.SetTotal(x.ObjectsTotal, false)
		bar.SetCurrent(x.Objects)
	}
}

// goesByBytes reports whether a job's percentage and estimated end are those of its bytes.
func goesByBytes(x *api.Xaction) bool { return x.ObjectsTotal == 0 && x.BytesTotal > 0 }

// bytesLeft describes the progress of a job that goes by bytes.
func bytesLeft(g *globals, x *api.Xaction) string {
	left := max(0, x.BytesTotal-x.Bytes)
	if left == 0 {
		return fmt.Sprintf("%d%%, finishing after %s", x.Percent, g.units.size(x.Bytes))
	}
	text := fmt.Sprintf("%d%%, %s of %s left", x.Percent, g.units.size(left), g.units.size(x.BytesTotal))
	if x.EstimatedEnd != nil && x.BytesPerSecond > 0 {
		const secondsMax = 1 << 32 // fits a Duration
		rest := time.Duration(min(left/x.BytesPerSecond+1, secondsMax)) * time.Second
		text += fmt.Sprintf(", about %s at %s/s", rest, g.units.size(x.BytesPerSecond))
	}
	return text
}

// objectsDone is how far a runner is. How much there is to do may not be known yet.
func objectsDone(s decor.Statistics) string {
	if s.Total <= 0 {
		return "  " + plural.Of(s.Current, "object")
	}
	return fmt.Sprintf("  %3d %%  %d of %s", min(s.Current, s.Total)*100/s.Total, s.Current, plural.Of(s.Total, "object"))
}

// stop takes the bars away, and waits until the last line is drawn.
func (b *jobBars) stop() {
	if b.container == nil {
		return
	}
	for _, bar := range b.bars {
		bar.Abort(true)
	}
	b.container.Wait()
}
