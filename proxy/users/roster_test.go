package users

import (
	"fmt"
	"slices"
	"testing"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/keyring"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/test/nodetest"
)

func TestConcurrentRequestsShareOneRoster(t *testing.T) {
	c := nodetest.New(t, 1)
	d := New(c.Nodes[0], keyring.New(keyring.Config{Self: 1, State: c.Nodes[0], Secret: keyring.Secret{Current: "secret"}}))
	for i := range 300 {
		c.Apply(control.UserPut{User: control.User{Name: fmt.Sprint("user", i), ID: fmt.Sprint("id", i)}})
		made := slices.Compact(flow.Map(8, flow.Unlimited, func(int) *roster { return d.roster() }))
		if len(made) != 1 {
			t.Fatalf("with %d users, one change makes %d rosters", i+1, len(made))
		}
	}
}
