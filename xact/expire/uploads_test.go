package expire

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/test/jobtest"
	"github.com/ais/ais/xact/job"
)

// openUploads has the same uploads in every bucket.
type openUploads struct {
	job.Objects
	uploads []ais.Upload
	aborted []string
}

func (o *openUploads) ListUploads(context.Context, *ais.UploadListRequest) (*ais.UploadPage, error) {
	return &ais.UploadPage{Uploads: o.uploads}, nil
}

func (o *openUploads) AbortFor(_ context.Context, _ job.Pass, b *ais.Bucket, name string, _ ais.WriteID) error {
	o.aborted = append(o.aborted, b.Name+"/"+name)
	return nil
}

func TestUploadExpiry(t *testing.T) {
	now := time.Now()
	objects := &openUploads{uploads: []ais.Upload{{Name: "old", InitiatedUnix: now.Add(-25 * time.Hour).UnixMilli()},
		{Name: "recent", InitiatedUnix: now.Add(-23 * time.Hour).UnixMilli()}}}
	r := jobtest.New(t, 1)
	r.Env.Objects = objects
	r.CreateBucket("plain", nil)
	r.CreateBucket("importing", map[string]string{ais.PropertyImport: "old/photos"})
	if jobs := due(r.Env.State.View(), now); len(jobs) != 0 {
		t.Errorf("without the setting: got jobs %v", jobs)
	}
	r.Apply(control.ConfigSet{Values: map[string]string{string(control.S3UploadExpiry): "24h"}})
	if jobs := due(r.Env.State.View(), now); len(jobs) != 1 {
		t.Errorf("got jobs %v, want the daily one", jobs)
	}
	report := r.Run(New(Needs{}), control.Xaction{ID: "job", Created: now.UnixMilli()}, "")
	if want := []string{"plain/old"}; !slices.Equal(objects.aborted, want) {
		t.Errorf("got %v aborted (%+v), want %v", objects.aborted, report, want)
	}
}
