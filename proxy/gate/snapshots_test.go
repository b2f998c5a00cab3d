package gate

import (
	"testing"

	"github.com/ais/ais"
)

type namedBuckets struct {
	hugeTable
	named map[string]*ais.Bucket
}

func (n namedBuckets) Bucket(name string) (*ais.Bucket, error) { return n.named[name], nil }

func TestReloadKeepsToOneSnapshot(t *testing.T) {
	at := func(cut uint32) *ais.Bucket {
		return &ais.Bucket{ID: 1, Name: "docs", At: &ais.Snapshot{Name: "one", Cut: ais.Cut{Number: cut}}}
	}
	now := at(2)
	g := &Gate{config: Config{Buckets: namedBuckets{named: map[string]*ais.Bucket{"docs": {ID: 1}, "docs--one": {ID: 2}, "docs@one": now}}}}
	if b, err := g.Reload(at(2)); b != now || err != nil {
		t.Errorf("the same snapshot: got %+v, error %v", b, err)
	}
	if b, err := g.Reload(at(1)); !ais.IsKind(err, ais.NotFound) {
		t.Errorf("an earlier snapshot of that name: got %+v, error %v", b, err)
	}
}
