package node

import (
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
)

// TestUsersOutliveASecret: a user works after a start, also where the cluster's secret was changed, and what lies on disk does
// not tell his.
func TestUsersOutliveASecret(t *testing.T) {
	cfg := testConfig(t, t.TempDir())
	cfg.Secret = "the first secret of it"
	n := start(t, cfg)
	create := api.UserCreate{Name: "alice", AccessKey: "ALICE", SecretKey: "the-secret-of-alice"}
	again := time.NewTicker(10 * time.Millisecond)
	defer again.Stop()
	for {
		_, err := n.client.CreateUser(t.Context(), create)
		if err == nil {
			break
		}
		if !ais.IsKind(err, ais.Unavailable) { // a new cluster has not risen to the newest commands yet
			t.Fatal(err)
		}
		<-again.C
	}
	alice, err := api.New(api.Options{Endpoint: "http://" + cfg.Listen, AccessKey: "ALICE", Secret: "the-secret-of-alice"})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := alice.CreateBucket(t.Context(), api.BucketCreate{Name: "alices"}); err != nil {
		t.Errorf("alice makes a bucket: %v", err)
	}
	if state, err := n.client.Export(t.Context()); err != nil || !strings.Contains(string(state), "ALICE") || strings.Contains(string(state), "the-secret-of-alice") {
		t.Errorf("the exported state (%v) tells alice's secret, or has not her key", err)
	}
	n.stop()
	for _, secret := range []string{"the second secret of it", "the second secret of it", "the third secret of all"} {
		cfg.FormerSecret = cfg.Secret
		cfg.Secret = secret
		n = start(t, cfg)
		if _, err := alice.Bucket(t.Context(), "alices"); err != nil {
			t.Errorf("alice, after a start with %q: %v", secret, err)
		}
		for keysNeedAFormerSecret(t, n.client) {
			<-again.C
		}
		n.stop()
	}
}

func keysNeedAFormerSecret(t *testing.T, c *api.Client) bool {
	status, err := c.Cluster(t.Context())
	mustSucceed(t, err)
	return strings.Contains(strings.Join(status.Notes, "\n"), "former cluster secret")
}
