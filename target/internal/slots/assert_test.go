package slots

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath/volume"
)

func (r *rig) wantViolation(what string, step func()) {
	r.Helper()
	defer func() {
		if got := recover(); !strings.Contains(fmt.Sprint(got), "invariant violated") {
			r.Errorf("%s: got %v, want a violated invariant", what, got)
		}
	}()
	step()
}

func TestTakeoverAssertsItsInvariant(t *testing.T) {
	for what, cause := range map[string]func(*rig){
		"another home": func(r *rig) { r.setState(self, cmap.Maintenance) },
		"an unfinished write": func(r *rig) {
			r.serve()
			r.enlist()
			r.Interrupt()
		},
		"stamps of an older map": func(r *rig) {
			r.table.opt.Clock = volume.NewClock(1, 1, uint16(r.newest().Generation()), uint64(r.newest().Version()-1))
		},
	} {
		run(t, func(r *rig) {
			cause(r)
			r.wantViolation(what, func() { r.FinishTakeover(r.newest(), nil, false) })
			if r.State().Ready {
				r.Errorf("%s: the slot is ready", what)
			}
		})
	}
}

func TestDropAssertsItsInvariant(t *testing.T) {
	run(t, func(r *rig) {
		earlier := r.opt.Clock.Stamp()
		r.serve()
		m := r.newest()
		r.succeeds(r.AssertMayDrop(earlier, m))
		r.wantViolation("a write of the serving home", func() { _ = r.AssertMayDrop(r.opt.Clock.Stamp(), m) })

		r.setState(self, cmap.Maintenance)
		ofNextHome := ais.MakeStamp(uint16(m.Generation()), uint64(r.newest().Version()), 1, 1)
		r.succeeds(r.AssertMayDrop(ofNextHome, r.newest()))
		r.wantViolation("a write of a later map", func() { _ = r.AssertMayDrop(ofNextHome, m) })
	})
}
