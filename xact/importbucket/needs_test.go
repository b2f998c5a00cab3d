package importbucket

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/test/jobtest"
	"github.com/ais/ais/xact/job"
)

// homeKey is the home of a key with one open upload. It records the changes that it gets.
type homeKey struct {
	Store
	Rules
	denial  error
	upload  ais.Upload
	deletes []*ais.DeleteRequest
	aborted bool
}

func (k *homeKey) AllowImport(context.Context, *control.Xaction, *ais.Bucket, string, *ais.VersionID, *ais.Attributes) error {
	return k.denial
}

func (k *homeKey) Delete(_ context.Context, r *ais.DeleteRequest) (ais.DeleteResult, error) {
	k.deletes = append(k.deletes, r)
	return ais.DeleteResult{}, nil
}

func (k *homeKey) ListParts(context.Context, *ais.Bucket, string, ais.WriteID, int, int) (*ais.PartPage, error) {
	return &ais.PartPage{Upload: k.upload}, nil
}

func (k *homeKey) Abort(context.Context, *ais.Bucket, string, ais.WriteID) error {
	k.aborted = true
	return nil
}

func (k *homeKey) carryOut(t *testing.T, o order) error {
	h := &home{order: o, object: object{source: &source{Needs: Needs{Store: k, Rules: k}}, key: "k", version: o.Source}}
	_, err := h.do(t.Context())
	return err
}

func TestDeletesAreAuthorizedAndConditional(t *testing.T) {
	local := &stored{Modified: 7000} // the null version
	marker, remove := order{Action: actionCopy, Source: version{Marker: true}, Local: local}, order{Action: actionRemove, Local: local}
	k := &homeKey{denial: ais.Errorf(ais.Denied, "denied")}
	for _, o := range []order{marker, remove} {
		if err := k.carryOut(t, o); !ais.IsKind(err, ais.Denied) || len(k.deletes) != 0 {
			t.Fatalf("%s: got %v and %d deletes, want a denial and none", o.Action, err, len(k.deletes))
		}
	}
	k.denial = nil
	if err := errors.Join(k.carryOut(t, marker), k.carryOut(t, remove)); err != nil {
		t.Fatal(err)
	}
	if got := k.deletes[0].Condition.IfNewest; got == nil || got.ModifiedUnix != 7000 {
		t.Errorf("the marker has the condition %+v, want the version that the runner saw", got)
	}
	if got := k.deletes[1].Condition.IfModifiedTime; got != 7 {
		t.Errorf("the null version is deleted if modified at %d, want 7", got)
	}
}

func TestOnlyUploadsOfAnImportAreDiscarded(t *testing.T) {
	for _, imported := range [][]byte{nil, []byte("mark")} {
		k := &homeKey{upload: ais.Upload{Attributes: ais.Attributes{Imported: imported}}}
		if err := k.carryOut(t, order{Action: actionDiscard}); err != nil || k.aborted != (imported != nil) {
			t.Errorf("mark %q: got aborted %v, %v", imported, k.aborted, err)
		}
	}
}

type noUploads struct{ job.Objects }

func (noUploads) ListUploads(context.Context, *ais.UploadListRequest) (*ais.UploadPage, error) {
	return &ais.UploadPage{}, nil
}

func TestAReleasedImportIsNotResumed(t *testing.T) {
	r, k := jobtest.New(t, 1), New(Needs{})
	r.Env.Objects = noUploads{}
	r.Apply(control.RemotePut{Remote: control.Remote{Name: "old", URL: "http://old.invalid", Sealed: []byte("keys")}})
	// A release works also where a pass is refused, as in a bucket that replicates its versions to the source.
	id := r.CreateBucket("photos", map[string]string{ais.PropertyImport: "old/photos", ais.PropertyReplicate: "old/photos", ais.PropertyPaired: "0"}).ID
	release := jobtest.On(id, control.RemoteParameter, "old/photos", ParameterRelease, "true")
	release.Kind = Name
	release = *r.Apply(control.XactionCreate{Xaction: release}).Xaction
	for range 2 { // a failover repeats the run
		got := r.Run(k, release, "")
		if b, _ := r.Env.Bucket(id); got.Stage != job.Done || b.Properties[ais.PropertyImport] != "" {
			t.Fatalf("got %+v and the properties %v, want a writable bucket", got, b.Properties)
		}
	}
	again := jobtest.On(id, control.RemoteParameter, "old/photos")
	again.ID = "again"
	if got := r.Run(k, again, ""); got.Stage != job.Hopeless || !strings.Contains(got.Error, "--force") {
		t.Errorf("got %+v, want a refusal that names --force", got)
	}
}
