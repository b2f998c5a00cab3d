package proxy

import (
	"context"
	"testing"

	"github.com/ais/ais"
)

// Node 1 is the gateway, and node 2 the home of the destination.
func TestALargeCopyIsMadeWhereItsSourceIs(t *testing.T) {
	const large = 1 << 20
	for name, c := range map[string]struct {
		source    [2]ais.NodeID
		size      int64
		span      string
		receiver  ais.NodeID
		refuses   bool // node 3 is of an older release
		wantsNode ais.NodeID
	}{
		"at the gateway":          {source: [2]ais.NodeID{3, 1}, size: large, receiver: 1, wantsNode: 1},
		"at a third node":         {source: [2]ais.NodeID{1, 3}, size: large, receiver: 3, wantsNode: 3},
		"a part, by its range":    {source: [2]ais.NodeID{3, 3}, span: "bytes=1-1048576", receiver: 3, wantsNode: 3},
		"a small part":            {source: [2]ais.NodeID{1, 3}, size: large, span: "bytes=0-9", receiver: 3, wantsNode: 2},
		"a small object":          {source: [2]ais.NodeID{1, 3}, size: 10, receiver: 1, wantsNode: 2},
		"an unknown size":         {source: [2]ais.NodeID{3, 3}, size: large, receiver: 3, wantsNode: 2},
		"the home has the source": {source: [2]ais.NodeID{1, 2}, size: large, receiver: 1, wantsNode: 2},
		"no replica may receive":  {source: [2]ais.NodeID{1, 3}, size: large, wantsNode: 2},
		"the replica refuses":     {source: [2]ais.NodeID{1, 3}, size: large, receiver: 3, refuses: true, wantsNode: 2},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBoard()
			nodes := map[ais.NodeID]*node{}
			for id := ais.NodeID(1); id <= 3; id++ {
				nodes[id] = start(t, id, b, func(config *Config) {
					config.LocalSize = func(context.Context, string, string) int64 { return c.size }
					config.Receives = func(node ais.NodeID, _, _ string, size int64) bool {
						return node == c.receiver && size >= large && (id != 3 || !c.refuses)
					}
				})
			}
			b.set("", nodes[2].home())
			b.set("a b", nodes[c.source[0]].home())
			b.setCopies("a b", nodes[c.source[1]].home())
			a := nodes[1].do("PUT", "/b/to", "", "X-Amz-Copy-Source", "/b/a%20b?versionId=null", "X-Amz-Copy-Source-Range", c.span)
			for id, n := range nodes {
				if served := n.served("s3 PUT /b/to"); a.status != 200 || served > 1 || (served == 1) != (id == c.wantsNode) {
					t.Errorf("status %d; node %d served it %d times, want only node %d", a.status, id, served, c.wantsNode)
				}
			}
		})
	}
}
