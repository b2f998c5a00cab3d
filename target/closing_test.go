package target

import (
	"bytes"
	"context"
	"slices"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/target/replica"
)

// orderTries is how often a step is repeated, so that an order that is left to chance would show.
const orderTries = 100

// loneCompletion is a completion that only node 2 has stored. Node 1 has the open upload.
type loneCompletion struct {
	*script
	request *ais.CompleteRequest
	commit  replica.Record
	blocked *blockage // the writes from node 2 to node 1
}

func (s *script) completeOnHomeOnly() *loneCompletion {
	home := s.nodes[2]
	r := &rig{Target: home.target, t: s.t}
	u, err := r.CreateUpload(s.ctx, s.b, s.key, ais.Attributes{})
	if err != nil {
		s.t.Fatal(err)
	}
	r.putPart(s.b, u, 1, 3, 'a')
	s.sleep(2 * stableEvery)
	c := &loneCompletion{script: s, request: completion(s.b, u, [2]byte{1, 'a'}), blocked: s.links.drop(writeMessages, 2, 1)}
	s.start(func() (string, error) {
		_, err := r.Complete(s.ctx, c.request)
		return "", err
	})
	c.commit = s.intercepted(c.blocked).Records[0]
	home.crash(disk.KeepAll)
	home.start()
	s.step()
	return c
}

// damageCommit leaves the closing record intact, and lets node 2 reach node 1 again.
func (c *loneCompletion) damageCommit() {
	holder := c.nodes[2]
	for _, st := range holder.target.disks.Stores() {
		if err := st.Flush(); err != nil {
			c.t.Fatal(err)
		}
	}
	_, head, err := format.DecodeHead(c.commit, 0, 0)
	if err != nil {
		c.t.Fatal(err)
	}
	for _, file := range (&wrecker{teller: c.teller}).volumes(holder) {
		all, err := holder.mem.ReadFile(file)
		if i := bytes.LastIndex(all, c.commit[head:]); i >= 0 {
			err = holder.mem.Corrupt(file, int64(i), 1)
		}
		if err != nil {
			c.t.Fatal(err)
		}
	}
	c.step()
	c.blocked.lift()
}

func (c *loneCompletion) wantNotClosed(id ais.NodeID) {
	c.t.Helper()
	if got := c.stored(id); slices.ContainsFunc(got, func(it volume.Item) bool { return it.Kind == volume.ItemClosed }) {
		c.t.Fatalf("node %d has the closing record of a COMMIT that it cannot have: %+v", id, got)
	}
}

// wantCompletes repeats the completion, as a client does that got no answer.
func (c *loneCompletion) wantCompletes(id ais.NodeID) {
	c.t.Helper()
	if _, err := c.nodes[id].target.Complete(c.ctx, c.request); err != nil {
		c.t.Fatal(err)
	}
	c.wantObject(id)
}

func (c *loneCompletion) wantObject(id ais.NodeID) {
	c.t.Helper()
	if o, err := c.nodes[id].target.Stat(c.ctx, c.b, c.key, nil); err != nil || o.PartCount != 1 {
		c.t.Fatalf("node %d has %+v, %v, want the object of the acknowledged completion", id, o, err)
	}
}

func TestCompletionSurvivesACrashDuringTheTakeover(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		c := s.completeOnHomeOnly()
		s.sleep(townLife)
		first := s.intercepted(c.blocked) // each attempt ends with its first message
		for i := 0; i < orderTries && len(first.Records) > 1; i++ {
			s.sleep(takeoverAgain)
			first = s.intercepted(c.blocked)
		}
		if err := s.deliverLate(c.blocked.link, first); err != nil {
			t.Fatal(err)
		}
		s.kill(2)
		s.sleep(townLife)
		c.wantCompletes(1)
	})
}

func TestClosingRecordIsNotCopiedWithoutItsCommit(t *testing.T) {
	for name, copyFromHolder := range map[string]func(*script) (to ais.NodeID){
		"get-from-neighbor": func(s *script) ais.NodeID {
			s.fill(false)
			s.addNode()
			for range orderTries {
				if _, err := s.nodes[3].target.Stat(s.ctx, s.b, s.key, nil); err == nil {
					s.t.Fatal("the key is served without its newest record")
				}
			}
			return 3
		},
		"backfill": func(s *script) ais.NodeID {
			s.fill(true)
			s.addNode()
			s.sleep(time.Minute)
			return 3
		},
		"inspection": func(s *script) ais.NodeID {
			home := s.nodes[2].target
			c := &candidate{s: home.slots.At(s.slot(s.key)), m: home.Map(), classes: []int{2}, whole: []ais.NodeID{1}}
			for range orderTries {
				if err := home.reconcile(context.Background(), c); !ais.IsKind(err, ais.Corrupt) {
					s.t.Fatalf("got %v, want the damage", err)
				}
			}
			return 1
		},
	} {
		t.Run(name, func(t *testing.T) {
			runScript(t, 2, 2, func(s *script) {
				c := s.completeOnHomeOnly()
				c.damageCommit()
				c.wantNotClosed(copyFromHolder(s))
			})
		})
	}
}

func TestPrecopyReadsNoUncommittedClosingRecordWithoutItsCommit(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.completeOnHomeOnly().damageCommit()
		walker := volume.NewWalker(orderOf(s.nodes[2].target, s.slot(s.key))[0].Store())
		walk := volume.Walk{Wants: func(ais.Slot) uint32 { return 1 << 2 }}
		for ahead := 1; ahead > 0; {
			stretch, err := walker.Step(s.ctx, walk, make([]byte, 1<<20))
			if err != nil {
				t.Fatal(err)
			}
			for _, it := range stretch.Items {
				if head, _, err := format.DecodeHead(it.Records[0], 0, 0); err != nil || head.Type == format.TypeTombstone {
					t.Fatalf("an item begins with %+v, %v", head, err)
				}
			}
			walk.From, ahead = stretch.Next, stretch.Ahead
		}
	})
}
