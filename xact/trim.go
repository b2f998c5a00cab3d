package xact

import (
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

// automaticKept bounds the finished automatic jobs of a partitioned kind, and separately the failed ones.
const automaticKept = 20

// trim forgets the oldest finished job of a history that is too long. Each kind has separate histories for failed jobs
// and for automatic ones, so routine work pushes out neither a failure nor what an operator started. The rollbacks
// that a quota depends on have a history for each bucket.
func trim(v *control.View, now time.Time) control.Command {
	type history struct {
		kind              string
		failed, automatic bool
		bucket            ais.BucketID
	}
	count, oldest := map[history]int{}, map[history]*control.Xaction{}
	var over *history
	for _, x := range v.Xactions() {
		k, ok := Lookup(x.Kind)
		if !ok || k.Kept == 0 || !x.State.Finished() {
			continue
		}
		h, kept := history{x.Kind, x.State == control.XactionFailed, job.Automatic(x), 0}, k.Kept
		if h.automatic {
			kept = automaticKept
		}
		if control.ExemptsFromQuota(v, x, now) {
			h.bucket = x.Scope.Bucket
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
