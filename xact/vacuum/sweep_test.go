package vacuum

import (
	"context"
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/test/jobtest"
	"github.com/ais/ais/xact/job"
)

// pagedSweep lists the garbage of one disk a page at a time.
type pagedSweep struct{ v *volumes }

func (p pagedSweep) Sweeps(job.State, bool) map[ais.MountpathID]Sweep {
	return map[ais.MountpathID]Sweep{1: p}
}
func (pagedSweep) Unpurged(context.Context) (int64, error) { return 0, nil }
func (pagedSweep) Unerased() error                         { return nil }
func (pagedSweep) EndWait() func()                         { return func() {} }
func (pagedSweep) Finish(context.Context) error            { return nil }

func (p pagedSweep) Garbage(context.Context, func()) ([]job.Garbage, error) {
	return slices.Clone(p.v.garbage[:min(shardPage, len(p.v.garbage))]), nil
}

func TestARequestedVacuumTakesAllPagesOfShards(t *testing.T) {
	v := &volumes{}
	for i := range uint64(10 * shardPage) {
		v.garbage = append(v.garbage, job.Garbage{Mountpath: 1, Volume: ais.MakeSetID(i, 2, 1).Volume(0), Dead: 100})
	}
	got := jobtest.New(t, 1).Run(New(Needs{Volumes: v, Sweeper: pagedSweep{v}}), jobtest.On(0), "")
	if got.Error != "" || len(v.garbage) > 0 {
		t.Errorf("got %+v, and %d shards are left", got, len(v.garbage))
	}
}
