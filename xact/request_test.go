package xact

import (
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/lifecycle"
	"github.com/ais/ais/xact/removebucket"
)

func TestAJobThatCannotWorkIsRefused(t *testing.T) {
	r := newRig(t, 1)
	expect := func(q Request, refusal string) {
		t.Helper()
		_, err := New(r.state.View(), q, "x", r.wall())
		if refusal == "" && err != nil || refusal != "" && (!ais.IsKind(err, ais.Precondition) || !strings.Contains(err.Error(), refusal)) {
			t.Errorf("%s %s: got %v, want the refusal %q", q.Kind, q.Bucket, err, refusal)
		}
	}
	withRule := func(name, status string) {
		r.propose(control.BucketCreate{Bucket: ais.Bucket{Name: name, Policy: "copies=1", Properties: map[string]string{lifecycle.Property: `<LifecycleConfiguration><Rule>
<ID>r</ID><Filter></Filter><Status>` + status + `</Status><Expiration><Days>1</Days></Expiration></Rule></LifecycleConfiguration>`}}})
	}
	withRule("disabled", "Disabled")
	expect(Request{Kind: Expire}, "no bucket has an enabled lifecycle rule")
	withRule("enabled", "Enabled")
	expect(Request{Kind: Expire}, "")
	expect(Request{Kind: Expire, Bucket: "enabled"}, "")
	expect(Request{Kind: Expire, Bucket: "disabled"}, "no enabled lifecycle rule")
	expect(Request{Kind: Expire, Bucket: "one"}, "no enabled lifecycle rule")

	b, _ := r.state.View().Bucket("two")
	r.propose(control.BucketDelete{ID: b.ID, Revision: b.Revision})
	expect(Request{Kind: Inspect, Bucket: "two"}, "being deleted")
	expect(Request{Kind: CopyBucket, Bucket: "one", Parameters: map[string]string{ParameterTo: "two"}}, "being deleted")
	expect(Request{Kind: removebucket.Name, Bucket: "two"}, "")
}
