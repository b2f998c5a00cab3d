package cache

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/target/localstore"
	"github.com/ais/ais/target/replica"
	"github.com/ais/ais/test/nodetest"
)

// twoPages is a target with a copy on its first page and a placeholder on its second. The second listing fails.
type twoPages struct {
	localstore.Target
	calls []string
}

func (p *twoPages) List(_ context.Context, _ ais.NodeID, q *replica.ListHomed) (*ais.ListPage, error) {
	p.calls = append(p.calls, "list "+q.Request.After)
	switch {
	case len(p.calls) == 2:
		return nil, ais.Errorf(ais.StaleMap, "the map has changed")
	case q.Request.After == "":
		return &ais.ListPage{Entries: []ais.ListEntry{{Name: "a"}}, Truncated: true, Next: "a"}, nil
	}
	return &ais.ListPage{Entries: []ais.ListEntry{{Name: "b", StorageClass: ais.ClassCacheEvicted}}}, nil
}

func (p *twoPages) Stat(context.Context, *ais.Bucket, string, *ais.VersionID) (*ais.Object, error) {
	return &ais.Object{Attributes: ais.Attributes{StorageClass: ais.ClassCacheEvicted}}, nil
}

func (p *twoPages) Delete(_ context.Context, r *ais.DeleteRequest) (ais.DeleteResult, error) {
	p.calls = append(p.calls, "delete "+r.Name)
	return ais.DeleteResult{}, nil
}

func TestSweepListsEachCopyOnce(t *testing.T) {
	t.Parallel()
	cluster := nodetest.New(t, 1)
	cluster.Apply(control.RemotePut{Remote: control.Remote{Name: "remote", URL: "http://remote.invalid", Sealed: []byte("secret")}})
	cluster.CreateBucket("cached", map[string]string{ais.PropertyBackend: "remote/data"})
	cluster.CreateBucket("ordinary", nil)
	config := Config{State: cluster.Nodes[0].State, FS: disk.NewMem(disk.Options{Capacity: 1 << 20}), Dir: "/"}
	target := &twoPages{}
	synctest.Test(t, func(t *testing.T) {
		for range 2 { // starts of the node
			h := &home{Target: target, unlimited: target, cache: &Cache{config: config}}
			h.sweepPlaceholders(t.Context())
		}
	})
	if want := []string{"list ", "list a", "list a", "delete b"}; !slices.Equal(target.calls, want) {
		t.Errorf("got %q, want %q", target.calls, want)
	}
}
