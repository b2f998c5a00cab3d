package gate

import (
	"context"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
)

func TestJobsObeyAWriteOncePolicy(t *testing.T) {
	g, _ := newJobGate()
	g.config.Source = func(_ context.Context, _ *ais.Bucket, key string, _ *ais.VersionID) (ais.ObjectReader, error) {
		if key == "deleted" {
			return nil, ais.NounErrorf(ais.NotFound, ais.NounObject, "no such object")
		}
		return taggedObject{key: key}, nil
	}
	b := &ais.Bucket{ID: 1, Name: "once", Properties: map[string]string{access.PolicyProperty: `{"Statement":{"Effect":"Deny","Principal":"*",
		"Action":"s3:PutObject","Resource":"arn:aws:s3:::once/*","Condition":{"Null":{"s3:if-none-match":"true"},"Bool":{"s3:ObjectCreationOperation":"true"}}}}`}}
	if err := g.Job(t.Context(), nil).AllowCopy(&ais.Bucket{ID: 2, Name: "from"}, b, "present"); !ais.IsKind(err, ais.Denied) {
		t.Errorf("a copy: got %v, want a denial", err)
	}
	if err := g.Job(t.Context(), nil).AllowImport(b, "present", nil, &ais.Attributes{}); !ais.IsKind(err, ais.Denied) {
		t.Errorf("an import: got %v, want a denial", err)
	}
	for key, allowed := range map[string]bool{"deleted": true, "present": false} {
		started := Recorded{"s3:if-none-match": "*"} // a header of the request that started the job
		err := g.Job(t.Context(), started).AllowRestore(b, &ais.Object{Name: key}, &ais.Attributes{})
		if (err == nil) != allowed {
			t.Errorf("a rollback of a key that is %s: got %v, want allowed: %t", key, err, allowed)
		}
	}
}
