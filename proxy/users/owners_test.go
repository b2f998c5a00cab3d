package users

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/keyring"
	"github.com/ais/ais/test/nodetest"
)

func TestOwnersNeedNoPolicyUntilTheUpgradeIsFinalized(t *testing.T) {
	c := nodetest.New(t, 1)
	c.Apply(control.UserPut{User: control.User{Name: "alice", ID: "a1"}})
	snapshot, err := control.EncodeSnapshot(c.Nodes[0].View())
	if err != nil {
		t.Fatal(err)
	}
	before, err := control.DecodeSnapshot([]byte(strings.Replace(string(snapshot), fmt.Sprintf(`"level":%d`, control.Level), `"level":16`, 1)))
	if err != nil {
		t.Fatal(err)
	}
	state := control.NewMemory(before)
	d := New(state, keyring.New(keyring.Config{Self: 1, State: c.Nodes[0], Secret: keyring.Secret{Current: "secret"}}))
	owns := func() bool {
		u, _ := d.User("alice")
		return u.Owns(&ais.Bucket{Name: "created", Owner: "a1"}, nil)
	}
	if !owns() {
		t.Error("before finalizing: the owner has no access, which nodes of 0.7.0 still give")
	}
	if _, _, err := state.Propose(t.Context(), control.ClusterLevel{Level: control.Level}); err != nil {
		t.Fatal(err)
	}
	if owns() {
		t.Error("after finalizing: an owner without policies has access")
	}
}
