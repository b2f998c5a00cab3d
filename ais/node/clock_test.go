package node

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
)

// The primary is the only target. Its clock disagrees with that of the gateway from the start, so no majority helps.
func TestOneWrongClock(t *testing.T) {
	const jump = 60 * 24 * time.Hour
	var off atomic.Int64
	off.Store(int64(jump))
	home := openKeyNode(t, (*node).openAndServe, func(n *node) {
		n.cfg.Secret = "a secret of the test"
		n.machine.Wall = func() time.Time { return time.Now().Add(time.Duration(off.Load())) }
	})
	gateway := openKeyNode(t, (*node).openAndServe, func(n *node) {
		n.cfg.Secret = home.cfg.Secret
		n.cfg.Join = []string{home.cfg.Listen}
		n.cfg.Roles = ais.RoleProxy
		n.cfg.Mountpaths = nil
	})
	send := func(want int, line string, headers ...string) {
		t.Helper()
		var got s3Reply
		gateway.eventually("an answer", func() bool {
			got = gateway.s3(line, headers...)
			return got.status != 503
		})
		if got.status != want {
			t.Fatalf("%s: got %d %s, want %d", line, got.status, got.body, want)
		}
	}
	setClock := func(d time.Duration, says string) {
		off.Store(int64(d))
		gateway.eventually("a note that the clock is "+says, func() bool {
			c := call(gateway, gateway.client.Cluster)
			seen := home.state.Time.Latest().Sub(time.Now().Add(max(d, 0)).Round(0)).Abs() < time.Hour
			return seen && c.State == api.StateDegraded && slices.ContainsFunc(c.Notes, func(note string) bool {
				return strings.HasPrefix(note, fmt.Sprintf("the clock of node %s is %s", home.id(), says))
			})
		})
	}

	setClock(-jump, "60 days behind")
	send(200, "PUT /vault", "X-Amz-Bucket-Object-Lock-Enabled: true")
	send(200, "PUT /vault/key", "Content-MD5: 1B2M2Y8AsgTpgAmY7PhCfg==", "X-Amz-Object-Lock-Mode: COMPLIANCE",
		"X-Amz-Object-Lock-Retain-Until-Date: "+time.Now().Add(jump/2).UTC().Format(time.RFC3339))
	b, _ := home.state.View().Bucket("vault")
	o := call(home, func(ctx context.Context) (*ais.Object, error) { return home.local.Stat(ctx, b, "key", nil) })
	if age := time.Since(time.UnixMilli(o.ModifiedUnix)); age.Abs() > time.Hour {
		t.Errorf("a new object is %v old", age)
	}

	setClock(jump, "60 days ahead")
	send(403, "DELETE /vault/key?versionId="+o.Version.String())
	_, err := home.local.Amend(t.Context(), &ais.AmendRequest{Bucket: b, Name: "key", Change: func(o *ais.Object) (ais.Attributes, error) {
		a := o.Attributes
		a.Retention = ais.Retention{}
		return a, nil
	}})
	if err == nil {
		t.Error("the retention was lifted")
	}
	send(200, "HEAD /vault/key")
}
