package integration

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	api "github.com/ais/ais/api/client"
)

const (
	secondSecret = "the second secret of the cluster"
	thirdSecret  = "the third secret of the cluster"
)

// vault is a cluster with data under the sealing key and under each encryption root key.
type vault struct {
	*fleet
	objects []string
}

func newVault(f *fleet) *vault {
	v, n := &vault{fleet: f}, f.nodes[0]
	newRaw(n).makeBucket(f.t, "vault")
	eventually(f.t, hangMax, "a user is created", func() error {
		return newRaw(n).rest(f.t.Context(), http.MethodPost, "/v1/users", api.UserCreate{Name: "alice", AccessKey: "ALICE", SecretKey: compatSecret("ALICE")}, nil)
	})
	v.putUnderNewKey(n)
	return v
}

func (v *vault) putUnderNewKey(n *node) {
	v.t.Helper()
	c, name := newRaw(n), fmt.Sprint("object-", len(v.objects))
	eventually(v.t, hangMax, "a root key is added", func() error { return c.rest(v.t.Context(), http.MethodPost, "/v1/cluster/new-key", nil, nil) })
	eventually(v.t, hangMax, "an encrypted object is stored", func() error {
		r, err := c.do(v.t.Context(), call{method: http.MethodPut, path: "/vault/" + name, body: []byte(name),
			header: http.Header{"X-Amz-Server-Side-Encryption": {"AES256"}}})
		if err == nil && r.status != http.StatusOK {
			err = errors.New(r.String())
		}
		return err
	})
	v.objects = append(v.objects, name)
}

// awaitReadable waits until each node accepts the user's key and returns every object.
func (v *vault) awaitReadable(nodes ...*node) {
	v.t.Helper()
	for _, n := range nodes {
		root, alice := newRaw(n), newRaw(n)
		alice.key, alice.secret = "ALICE", compatSecret("ALICE")
		eventually(v.t, hangMax, "all is readable through "+n.address(), func() error {
			for _, name := range v.objects {
				if r, err := root.do(v.t.Context(), call{method: http.MethodGet, path: "/vault/" + name}); err != nil || !bytes.Equal(r.body, []byte(name)) {
					return errors.Join(fmt.Errorf("%s: %v", name, r), err)
				}
			}
			return alice.rest(v.t.Context(), http.MethodGet, "/v1/buckets", nil, nil)
		})
	}
}

func (n *node) useSecret(secret, former string) {
	n.env = []string{"AIS_CLUSTER_SECRET=" + secret, "AIS_FORMER_CLUSTER_SECRET=" + former}
}

// crashInto kills a node and starts it with a secret and a former one, which may be empty.
func (n *node) crashInto(secret, former string) {
	n.kill()
	n.useSecret(secret, former)
	n.start()
}

// join adds a node that has nothing but the secret.
func (v *vault) join(secret string) *node {
	n := v.layOut()
	n.bin = v.nodes[0].bin
	n.useSecret(secret, "")
	n.start()
	v.know()
	return n
}

// awaitKeys waits until the status and the audit of a node both have a line about keys with the text, or none if it is "".
func (v *vault) awaitKeys(n *node, state, text string) {
	v.t.Helper()
	c := newRaw(n)
	eventually(v.t, hangMax, fmt.Sprintf("the cluster is %s and says %q about its keys", state, text), func() error {
		status, err := cluster(v.t.Context(), n)
		if err != nil {
			return err
		}
		var audit api.Audit
		if err := c.rest(v.t.Context(), http.MethodGet, "/v1/cluster/audit", nil, &audit); err != nil {
			return err
		}
		noted := slices.ContainsFunc(status.Notes, func(note string) bool {
			return strings.Contains(note, "cluster secret") && strings.Contains(note, text)
		})
		found := slices.ContainsFunc(audit.Findings, func(f api.AuditFinding) bool { return f.Rule == "keys" && strings.Contains(f.Text, text) })
		if want := text != ""; status.State != state || noted != want || found != want || audit.Proven == want {
			return fmt.Errorf("the state is %s with the notes %q; the audit finds %v", status.State, status.Notes, audit.Findings)
		}
		return nil
	})
}

// restoreFromExport discards all of a node but its mountpath, and starts it from an export and the second secret alone.
func (v *vault) restoreFromExport(n *node) {
	v.t.Helper()
	export := filepath.Join(n.dir, "export")
	if err := os.WriteFile(export, newRaw(n).must(v.t, call{method: http.MethodGet, path: "/v1/cluster/export"}).body, 0o600); err != nil {
		v.t.Fatal(err)
	}
	n.stop()
	n.forgetData("control", "secret.fingerprint", "tls", "node.json")
	n.useSecret(secondSecret, "")
	restore := exec.CommandContext(v.t.Context(), program, "cluster", "force-new", "--yes", "--dir", filepath.Join(n.dir, "data"), "--snapshot", export)
	restore.Env = environment()
	if out, err := restore.CombinedOutput(); err != nil {
		v.t.Fatalf("force-new: %v\n%s", err, out)
	}
	n.start()
}

func TestClusterChangesItsSecretNodeByNode(t *testing.T) {
	t.Parallel()
	v := newVault(startFleet(t, 3))
	a, b, c := v.nodes[0], v.nodes[1], v.nodes[2]
	v.awaitVoters(hangMax, a, 3)

	a.crashInto(secondSecret, clusterSecret)
	v.awaitKeys(b, api.StateOK, "differs")
	if err := newRaw(a).rest(t.Context(), http.MethodPost, "/v1/cluster/new-key", nil, nil); err == nil || !strings.Contains(err.Error(), "differs") {
		t.Fatalf("a key that other nodes could not open: got %v, want a refusal", err)
	}
	b.crashInto(clusterSecret, "") // it has never seen the new secret
	v.awaitReadable(a, b, c)

	for _, n := range v.nodes { // the change is overtaken by another
		n.crashInto(thirdSecret, clusterSecret)
	}
	c.crashInto(thirdSecret, clusterSecret)
	v.awaitKeys(a, api.StateOK, "")
	v.putUnderNewKey(b)

	for _, n := range v.nodes {
		n.kill()
		n.useSecret(thirdSecret, "")
	}
	v.begin(v.nodes...)
	v.awaitReadable(a, b, c)

	c.kill()
	c.forgetData("secret.fingerprint", "control") // its certificate lets it join again
	c.crashInto(clusterSecret, "")
	v.awaitKeys(a, api.StateDegraded, "node "+v.id(c)+" cannot open the sealing key, encryption root key 1, encryption root key 2")
}

func TestClusterIsRestoredFromAnExportAndTheCurrentSecret(t *testing.T) {
	t.Parallel()
	v := newVault(startFleet(t, 1))
	n := v.nodes[0]
	n.crashInto(secondSecret, clusterSecret)
	v.awaitKeys(n, api.StateOK, "")
	v.restoreFromExport(n)
	v.awaitReadable(n)
}

// A release before 0.3.0 leaves each root key under the secret of its time, and a node that joins later cannot open them.
func upgradeAfterSecretChanges(t *testing.T) {
	t.Parallel()
	forEachRelease(t, func(t *testing.T, source string) {
		v := newVault(startFleetOf(t, buildSource(t, source), 1))
		old := v.nodes[0]
		for _, secret := range []string{secondSecret, thirdSecret} {
			old.crashInto(secret, "")
			v.putUnderNewKey(old)
		}
		joined := v.layOut()
		joined.bin = old.bin
		joined.useSecret(thirdSecret, "")
		joined.start()
		v.know()
		v.awaitSettled(hangMax)

		v.upgradeTogether()
		v.awaitKeys(joined, api.StateOK, "")
		old.kill()
		old.forgetData("secret.before")
		old.start()
		v.awaitReadable(old, joined, v.join(thirdSecret))
	})
}
