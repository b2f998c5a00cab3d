package gate

import (
	"testing"
	"time"

	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auth"
)

type usersByName map[string]*access.User

func (m usersByName) User(name string) (*access.User, bool) { return m[name], m[name] != nil }

func TestLongRequestEndsWithItsUser(t *testing.T) {
	keys := []string{"KEY"}
	alice := &access.User{ID: "a1", AccessKeys: keys}
	for name, c := range map[string]struct {
		now  usersByName
		goes bool
	}{
		"unchanged":          {usersByName{"a1": alice}, true},
		"the key of a login": {usersByName{"a1": {ID: "a1"}, "KEY": alice}, true},
		"disabled":           {usersByName{"a1": {ID: "a1", AccessKeys: keys, Disabled: true}}, false},
		"another's key":      {usersByName{"a1": {ID: "a1"}, "KEY": {ID: "b2", AccessKeys: keys}}, false},
	} {
		g := &Gate{config: Config{Users: c.now}}
		caller := g.NewCaller()
		caller.Reset(t.Context(), auth.Identity{AccessKey: "KEY", User: alice}, Recorded{}, time.Time{})
		if err := caller.Renew(time.Time{}); (err == nil) != c.goes {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
