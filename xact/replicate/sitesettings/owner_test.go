package sitesettings

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/internal/access"
)

func (s *site) finalize() {
	s.restore(strings.Replace(s.backup(), `"level":8`, fmt.Sprintf(`"level":%d`, feature.LapsingOwnership), 1))
}

func TestTheMarkOfAnAssignedOwnerIsCarried(t *testing.T) {
	first, second := newPair(t)
	first.finalize()
	assign := func(owner string) {
		b, _ := first.View().Bucket("orders")
		first.do(control.BucketUpdate{Bucket: *b, Owner: owner})
	}
	want := func(owner string, assigned bool) {
		t.Helper()
		if b, _ := second.View().Bucket("orders"); b.Owner != owner || access.Assigned(b) != assigned {
			t.Fatalf("got %+v, want the owner %s, assigned: %t", b, owner, assigned)
		}
	}
	alice, _ := first.View().User("alice")
	assign(alice.ID)
	first.send(second, "bucket/orders/assigned-owner") // the rest does not wait for the upgrade
	want(alice.ID, false)
	second.finalize()
	first.send(second)
	want(alice.ID, true)
	assign(access.RootID)
	first.send(second)
	want(access.RootID, false)
	first.equals(second)
}
