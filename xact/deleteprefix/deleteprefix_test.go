package deleteprefix

import (
	"context"
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/test/jobtest"
	"github.com/ais/ais/xact/job"
)

type objects struct {
	jobtest.Listing
	deleted []string
}

func (o *objects) DeleteFor(_ context.Context, _ job.Pass, requests []*ais.DeleteRequest) []ais.DeleteOutcome {
	for _, r := range requests {
		o.deleted = append(o.deleted, r.Name)
	}
	return make([]ais.DeleteOutcome, len(requests))
}

type denial string

func (d denial) AllowJob(_ context.Context, _ *control.Xaction, _, _ *ais.Bucket, key string) error {
	if key == string(d) {
		return ais.Errorf(ais.Denied, "denied")
	}
	return nil
}

func TestOnlyAllowedKeysUnderThePrefixAreDeleted(t *testing.T) {
	for _, c := range []struct {
		at     string
		denied denial
		want   []string
		stage  job.Stage
	}{
		{"", "", []string{"a/1", "a/2", "a/3"}, job.Done},
		{"a/1", "", []string{"a/2", "a/3"}, job.Done},
		{"", "a/2", []string{"a/1", "a/3"}, job.Hopeless},
	} {
		r, o := jobtest.New(t, 1), &objects{}
		o.Entries = []ais.ListEntry{{Name: "a/1", Size: 5}, {Name: "a/2", Size: 5}, {Name: "a/3", Size: 5}, {Name: "b", Size: 5}}
		r.Env.Objects, r.Env.Access = o, c.denied
		got := r.Run(Kind, jobtest.On(r.CreateBucket("photos", nil).ID, job.ParameterPrefix, "a/"), c.at)
		if !slices.Equal(o.deleted, c.want) || got.Stage != c.stage || got.Progress.Bytes != int64(5*len(c.want)) {
			t.Errorf("after %q, denied %q: deleted %v with %+v, want %v and stage %s", c.at, c.denied, o.deleted, got, c.want, c.stage)
		}
	}
}
