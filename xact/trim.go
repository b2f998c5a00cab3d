package xact

import (
	"github.com/ais/ais/control"
	"github.com/ais/ais/xact/job"
)

// automaticKept bounds the finished automatic jobs of a partitioned kind, and separately the failed ones.
const automaticKept = 20

// trim forgets the oldest finished job of a history that is too long. Each kind has separate histories for failed jobs
// and for automatic ones, so routine work pushes out neither a failure nor what an operator started.
func trim(v *control.View) control.Command {
	type history struct {
		kind              string
		failed, automatic bool
	}
	count, oldest := map[history]int{}, map[history]*control.Xaction{}
	var over *history
	for _, x := range v.Xactions() {
		k, ok := Lookup(x.Kind)
		if !ok || k.Kept == 0 || !x.State.Finished() {
			continue
		}
		h, kept := history{x.Kind, x.State == control.XactionFailed, job.Automatic(x)}, k.Kept
		if h.automatic {
			kept = automaticKept
		}
		if oldest[h] == nil || x.Revision < oldest[h].Revision {
			oldest[h] = x
		}
		if count[h]++; count[h] > kept && over == nil {
			over = new(h)
		}
	}
	if over == nil {
		return nil
	}
	return control.XactionForget{ID: oldest[*over].ID}
}
