package copybucket

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/test/jobtest"
	"github.com/ais/ais/xact/job"
)

type objects struct {
	jobtest.Listing
	batches []string
	full    string // the key that does not fit
}

func (o *objects) CopyFor(_ context.Context, _ job.Pass, c *ais.CopyRequest, _ func(objects, bytes int64)) []ais.CopyOutcome {
	o.batches = append(o.batches, fmt.Sprint(c.From.Name, c.Names, c.To.Name, " before ", c.Before))
	outcomes := make([]ais.CopyOutcome, len(c.Names))
	if i := slices.Index(c.Names, o.full); i >= 0 {
		outcomes[i].Err = ais.NounErrorf(ais.Exhausted, ais.NounSpace, "disk full")
	}
	return outcomes
}

func run(t *testing.T, o *objects) job.Report {
	r := jobtest.New(t, 1)
	r.Env.Objects, o.Entries = o, []ais.ListEntry{{Name: "a", Size: 1}, {Name: "b", Size: batchBytes}, {Name: "c", Size: 1}}
	x := jobtest.On(r.CreateBucket("old", nil).ID, job.IDParameter(job.ParameterTo), fmt.Sprint(uint64(r.CreateBucket("new", nil).ID)))
	x.Created = 7000
	return r.Run(Kind, x, "")
}

func TestABatchEndsAtItsSize(t *testing.T) {
	o := &objects{}
	got, want := run(t, o), []string{"old[a b]new before 7", "old[c]new before 7"}
	if got.Stage != job.Done || !slices.Equal(o.batches, want) {
		t.Errorf("got %q with %+v, want %q", o.batches, got, want)
	}
}

func TestAFullDestinationSkipsNoKey(t *testing.T) {
	if got := run(t, &objects{full: "b"}); got.At != "a" || got.Left != 0 || !job.WaitsForSpace(got.Error) {
		t.Errorf("got %+v, want a wait for space after key a", got)
	}
}
