package target

import (
	"bytes"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/ais/ais/internal/disk"
)

func TestInspectionReportsAnIncompleteObject(t *testing.T) {
	for name, ofBucket := range map[string]bool{"of the disks": false, "of the bucket": true} {
		t.Run(name, func(t *testing.T) {
			tell(t, 2, 2, townKeys(1), func(story *teller) {
				s := &smallCluster{script: &script{teller: story}}
				w := &wrecker{teller: s.teller, rng: rand.New(rand.NewPCG(1, 1)), values: map[string][]byte{}}
				key := s.keys[0]
				w.store(key, 400_000)
				s.sleep(townLife)
				node := s.nodes[2]
				s.stopNode(node.id)
				for _, file := range w.volumes(node) { // a rebuild takes a cut extent for a torn write
					all, err := node.mem.ReadFile(file)
					s.must(err)
					if at := bytes.Index(all, w.values[key]); at >= 0 {
						s.must(node.mem.Truncate(file, int64(at)))
					}
				}
				for _, dir := range node.mounts {
					s.must(disk.PebbleFS(node.mem).RemoveAll(dir + "/.ais/index"))
				}
				s.revive(node.id)
				s.settled()

				stores, err := node.target.Audit(s.ctx, true)
				s.must(err)
				findings := ""
				for _, st := range stores {
					findings += strings.Join(st.Check.Findings, "")
				}
				if !strings.Contains(findings, "is incomplete") {
					t.Errorf("the deep audit finds %q, want an incomplete object", findings)
				}
				q := inspectEverything()
				if ofBucket {
					q.Bucket = s.b.ID
				}
				s.must(node.target.Inspect(s.ctx, q, &toldProgress{}))
				if found, repaired := w.found(); found != 1 || repaired != 1 {
					t.Errorf("got %d found and %d repaired, want 1 and 1", found, repaired)
				}
				w.sound("after the inspection")
			})
		})
	}
}
