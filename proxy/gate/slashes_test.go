package gate

import (
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auth"
)

func TestNoDeleteMarkerHidesBehindASlash(t *testing.T) {
	g, users := newJobGate()
	b := &ais.Bucket{ID: 1, Name: "orders", Versioning: ais.VersioningEnabled, Properties: map[string]string{TrimSlashesProperty: "true"}}
	c := g.NewCaller()
	c.Reset(t.Context(), auth.Identity{Kind: auth.Header, User: users[access.RootName]}, Recorded{}, time.Now())
	for _, version := range []*ais.VersionID{nil, new(ais.VersionID)} {
		for from, err := range map[string]error{
			"a client":     c.allowDelete(&ais.DeleteRequest{Bucket: b, Name: "/a", Version: version}, true),
			"another site": Arrivals{c}.AllowDelete(b, "/a", version),
		} {
			if (err == nil) != (version != nil) {
				t.Errorf("%s, version %v: got %v", from, version, err)
			}
		}
	}
}
