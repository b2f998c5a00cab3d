package provision

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/disk"
)

// host is one of several nodes of a rig's cluster.
type host struct {
	*rig
	dir      string
	hasPeers bool
	key      string
}

// boot applies a plan, and compares the cluster's keys and region, and what is in effect of the plan.
func (h *host) boot(plan Plan, want string) {
	h.t.Helper()
	plan.Defaults = region("default")
	p := New(&plan, Parts{FS: disk.OS(), Dir: h.dir, State: h, Buckets: h, Audit: h, Log: slog.New(slog.DiscardHandler),
		HasPeers: h.hasPeers, DigestKey: []byte(h.key)})
	if err := p.Apply(h.t.Context()); err != nil {
		h.t.Fatal(err)
	}
	got := ""
	for _, k := range h.View().Keys() {
		got += k.AccessKey + ":" + k.Secret + " "
	}
	if got += fmt.Sprint(h.View().Config().Get(control.S3Region).Text(), " ", p.InEffect()); got != want {
		h.t.Errorf("got %q, want %q", got, want)
	}
}

func twoHosts(t *testing.T, plan Plan, want string) (founder, other *host) {
	r := newRig(t)
	founder = &host{rig: r, dir: t.TempDir()}
	founder.boot(plan, want)
	founder.hasPeers = true
	other = &host{rig: r, dir: t.TempDir(), hasPeers: true}
	other.boot(plan, want)
	return founder, other
}

func TestARebootBringsNoOldPasswordBack(t *testing.T) {
	old := Plan{AccessKey: "admin", SecretKey: "old-password"}
	founder, other := twoHosts(t, old, "admin:old-password default map[root key:true]")
	other.boot(Plan{AccessKey: "boss", SecretKey: "new-password"}, "boss:new-password default map[root key:true]")
	founder.boot(old, "boss:new-password default map[root key:false]")

	joiner := &host{rig: founder.rig, dir: t.TempDir(), hasPeers: true}
	joiner.boot(old, "boss:new-password default map[root key:false]")
	founder.key = "another"
	founder.boot(old, "boss:new-password default map[root key:false]")
	if text, err := os.ReadFile(filepath.Join(founder.dir, recordBase)); err != nil || strings.Contains(string(text), old.SecretKey) {
		t.Errorf("got the record %s, error %v, want one without the password", text, err)
	}
}

func TestASettingFollowsTheHostThatHasChangedIt(t *testing.T) {
	const key = "generated:password "
	founder, other := twoHosts(t, Plan{Settings: region("a")}, key+"a map[s3.region:true]")
	other.boot(Plan{Settings: region("b")}, key+"b map[s3.region:true]")
	founder.boot(Plan{Settings: region("a")}, key+"b map[s3.region:false]")
	founder.boot(Plan{}, key+"b map[]")
	other.boot(Plan{}, key+"default map[]")
}

func TestOnlyANewDefaultBucketIsCreatedBesidePeers(t *testing.T) {
	const want = "generated:password default map[]"
	founder, other := twoHosts(t, Plan{Buckets: []Bucket{{Name: "photos"}}}, want)
	b, _ := founder.View().Bucket("photos")
	founder.Apply(control.BucketUpdate{Bucket: *b, Rename: "pictures"})
	other.boot(Plan{Buckets: []Bucket{{Name: "photos"}, {Name: "logs"}}}, want)
	_, photos := founder.View().Bucket("photos")
	if _, logs := founder.View().Bucket("logs"); photos || !logs {
		t.Errorf("photos exists: %t, logs: %t; want only logs", photos, logs)
	}
}
