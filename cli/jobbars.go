package cli

import (
	"fmt"

	"github.com/vbauerster/mpb/v8"
	"github.com/vbauerster/mpb/v8/decor"

	api "github.com/ais/ais/api/client"
)

// jobBars shows how far a job is, or each target in its part of it, where a person looks. The zero value shows nothing
// yet.
type jobBars struct {
	container *mpb.Progress
	bars      map[string]*mpb.Bar // by node, or by job
}

// show brings the bars up to date.
func (b *jobBars) show(s Surroundings, g *globals, x *api.Xaction) {
	if g.json || !isTerminal(s.Stderr) {
		return
	}
	if b.container == nil {
		b.container = mpb.New(mpb.WithOutput(s.Stderr), mpb.WithWidth(40), mpb.WithAutoRefresh())
		b.bars = map[string]*mpb.Bar{}
	}
	if x.Node != "" { // one runner does it
		bar := b.bars[x.ID]
		if bar == nil {
			bar = b.container.AddBar(0, mpb.PrependDecorators(decor.Name(x.Kind+" ")), mpb.AppendDecorators(decor.Any(objectsDone)))
			b.bars[x.ID] = bar
		}
		bar.SetTotal(x.ObjectsTotal, false)
		bar.SetCurrent(x.Objects)
	}
	for _, p := range x.Parts {
		if p.SlotsTotal == 0 {
			continue
		}
		bar := b.bars[p.Node]
		if bar == nil {
			bar = b.container.AddBar(0, mpb.PrependDecorators(decor.Name(p.Node+" ")),
				mpb.AppendDecorators(decor.Percentage(decor.WC{W: 5}), decor.CountersNoUnit("  %d of %d slots")))
			b.bars[p.Node] = bar
		}
		bar.SetTotal(p.SlotsTotal, false)
		bar.SetCurrent(p.Slots)
	}
}

// objectsDone is how far a runner is. How much there is to do may not be known yet.
func objectsDone(s decor.Statistics) string {
	if s.Total <= 0 {
		return "  " + count(s.Current, "object")
	}
	return fmt.Sprintf("  %3d %%  %d of %s", min(s.Current, s.Total)*100/s.Total, s.Current, count(s.Total, "object"))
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
