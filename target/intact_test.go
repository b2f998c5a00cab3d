package target

import (
	"bytes"
	"errors"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/target/replica"
)

// refuseRepairs fills the disk of a node to its last byte.
func (s *script) refuseRepairs(id ais.NodeID) {
	s.t.Helper()
	for _, st := range s.nodes[id].target.disks.Stores() {
		s.must(volume.NewSweep(st).Finish(s.ctx)) // frees what is preallocated
	}
	s.fillDisk(id)
	s.nodes[id].mem.SetHook(func(op disk.Op) error {
		if op.Kind == disk.OpPreallocate && strings.HasSuffix(op.Name, ".vol") || takesSpare(op) {
			return syscall.ENOSPC
		}
		return nil
	})
}

func (s *script) readRange(id ais.NodeID, offset, size int) ([]byte, error) {
	r, err := s.nodes[id].target.Open(s.ctx, s.b, s.key, nil)
	if err != nil {
		return nil, err
	}
	var out bytes.Buffer
	err = r.WriteRange(s.ctx, &out, int64(offset), int64(size))
	return out.Bytes(), errors.Join(err, r.Close())
}

// wantServedUnrepaired reads a body whole and in ranges, and checks that the node still cannot read its own copy.
func (s *script) wantServedUnrepaired(id ais.NodeID, body []byte) {
	s.t.Helper()
	for _, at := range [][2]int{{1, len(body) - 2}, {0, len(body)}, {len(body) / 2, 9}, {len(body) - 9, 9}} {
		got, err := s.readRange(id, at[0], at[1])
		if err != nil || !bytes.Equal(got, body[at[0]:][:at[1]]) {
			s.t.Fatalf("%d bytes from %d: got %d bytes, %v, want those that were written", at[1], at[0], len(got), err)
		}
		s.step()
	}
	if o, err := s.nodes[id].target.Stat(s.ctx, s.b, s.key, nil); err != nil || o.Size != int64(len(body)) || !o.Latest {
		s.t.Fatalf("got %+v, %v, want the latest version with %d bytes", o, err, len(body))
	}
	slot := s.slot(s.key)
	if lost, err := orderOf(s.nodes[id].target, slot)[0].Store().LostItems(slot); err != nil || len(lost) == 0 {
		s.t.Fatalf("got the lost items %v, %v, want damage that is not repaired", lost, err)
	}
}

func (s *script) putParts(home ais.NodeID, parts ...[]byte) {
	s.t.Helper()
	u := s.createUpload(home)
	var named [][2]byte
	for i, part := range parts {
		q := partRequest(s.b, u, i+1, int64(len(part)), 'a')
		q.Body = bytes.NewReader(part)
		_, err := s.nodes[home].target.PutPart(s.ctx, q)
		s.must(err)
		named = append(named, [2]byte{byte(i + 1), 'a'})
	}
	_, err := s.nodes[home].target.Complete(s.ctx, completion(s.b, u, named...))
	s.must(err)
}

func TestFullHomeServesAnIntactCopy(t *testing.T) {
	const firstPart = 5 << 20
	for name, c := range map[string]struct {
		size, damageAt int
		multipart      bool
		head           bool
	}{
		"small":                  {size: 100},
		"small, in its head":     {size: 100, head: true},
		"large":                  {size: 300 << 10},
		"large, in its head":     {size: 300 << 10, head: true},
		"in the middle":          {size: 3 * ais.ExtentMax, damageAt: ais.ExtentMax + ais.ExtentMax/2},
		"in the last of 2 parts": {size: firstPart + 300<<10, damageAt: firstPart + 200<<10, multipart: true},
	} {
		t.Run(name, func(t *testing.T) {
			runScript(t, 2, 2, func(s *script) {
				body := noise(1, c.size)
				if c.multipart {
					s.putParts(2, body[:firstPart], body[firstPart:])
				} else {
					q := putRequest(s.b, s.key, body)
					q.Seal = func() (ais.Attributes, error) { return ais.Attributes{ContentType: splitType}, nil }
					_, err := s.nodes[2].target.Put(s.ctx, q)
					s.must(err)
				}
				s.sleep(2 * stableEvery)
				s.refuseRepairs(2)
				if c.head {
					s.rotOn(2, orderOf(s.nodes[2].target, s.slot(s.key))[0], splitType)
				} else {
					s.rotBytes(2, body[c.damageAt:])
				}
				s.wantServedUnrepaired(2, body)
				s.nodes[2].mem.SetHook(nil)
				s.must(s.nodes[2].mem.Remove("/hog"))
			})
		})
	}
}

// Only node 1, which has stood in, has the write intact, and under its old stamp.
func TestRestampedObjectIsServedFromAFormerReplica(t *testing.T) {
	for _, size := range []int{100, 300 << 10} {
		runScript(t, 3, 2, func(s *script) {
			body := s.writeWithStandIn(size, func([]byte) {})
			s.wantValue("precious", 3)
			if s.stampOf(3, volume.ItemEntry) == s.stampOf(1, volume.ItemEntry) {
				t.Fatal("the record was not restamped")
			}
			s.refuseRepairs(3)
			s.rotLast(3, body)
			s.rotLast(2, body)
			s.wantServedUnrepaired(3, body)
			s.nodes[3].mem.SetHook(nil)
			s.must(s.nodes[3].mem.Remove("/hog"))
		})
	}
}

// rotHeads damages one byte in the head of a body's last record on nodes 3 and 2, relative to where its key begins.
func (s *script) rotHeads(body []byte, shift int) {
	s.t.Helper()
	for _, node := range []*citizen{s.nodes[3], s.nodes[2]} {
		for _, st := range node.target.disks.Stores() {
			s.must(st.Flush())
		}
		for _, file := range (&wrecker{teller: s.teller}).volumes(node) {
			all, err := node.mem.ReadFile(file)
			s.must(err)
			if end := bytes.LastIndex(all, body[:32]); end >= 0 {
				head := bytes.LastIndex(all[:end], []byte("aisR"))
				s.must(node.mem.Corrupt(file, int64(head+format.HeadFixed+shift), 1))
			}
		}
	}
}

// Only node 1, which has stood in, has an intact head, and under the old stamp.
func TestRestampedObjectIsServedBesideADamagedHead(t *testing.T) {
	for name, shift := range map[string]int{"in the checksum": 4 - format.HeadFixed, "in the stamp": 32 - format.HeadFixed, "in the metadata": 12} {
		t.Run(name, func(t *testing.T) {
			runScript(t, 3, 2, func(s *script) {
				body := s.writeWithStandIn(100, func([]byte) {})
				s.wantValue("precious", 3)
				s.refuseRepairs(3)
				s.rotHeads(body, shift)
				s.wantServedUnrepaired(3, body)

				s.nodes[3].mem.SetHook(nil)
				s.must(s.nodes[3].mem.Remove("/hog"))
				s.sleep(time.Minute) // the node measures its free space
				s.must(s.inspectNode(3))
				s.nodes[1].crash(disk.KeepAll)
				s.wantValue("precious", 3)
			})
		})
	}
}

// Node 2 has lost a later record of the write, which node 1 knows to be committed.
func TestNewerCommittedCopyIsServedBesideADamagedHead(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		body := noise(1, 100)
		q := putRequest(s.b, s.key, body)
		q.Seal = func() (ais.Attributes, error) { return ais.Attributes{ContentType: splitType}, nil }
		home, other := s.nodes[2].target, orderOf(s.nodes[1].target, s.slot(s.key))[0].Store()
		_, err := home.Put(s.ctx, q)
		s.must(err)
		s.sleep(2 * stableEvery)
		records, err := other.ReadItem(s.ctx, s.stored(1)[0], false)
		s.must(err)
		newer, err := volume.Restamp(records[0], home.clock.Stamp())
		s.must(err)
		s.must(copyAcross(s.ctx, other, other, []replica.Record{newer}))
		s.advanceWatermark()
		s.refuseRepairs(2)
		s.rotOn(2, orderOf(home, s.slot(s.key))[0], splitType)
		if got, err := home.Stat(s.ctx, s.b, s.key, nil); err != nil || got.Modified != s.stampOf(1, volume.ItemEntry) {
			t.Errorf("got %+v, %v, want the copy of node 1", got, err)
		}
		s.wantServedUnrepaired(2, body)
		s.nodes[2].mem.SetHook(nil)
		s.must(s.nodes[2].mem.Remove("/hog"))
	})
}

// rotLast damages the last place where a body begins in each volume of a node.
func (s *script) rotLast(id ais.NodeID, body []byte) {
	s.t.Helper()
	node := s.nodes[id]
	for _, st := range node.target.disks.Stores() {
		s.must(st.Flush())
	}
	for _, file := range (&wrecker{teller: s.teller}).volumes(node) {
		all, err := node.mem.ReadFile(file)
		s.must(err)
		if i := bytes.LastIndex(all, body[:32]); i >= 0 {
			s.must(node.mem.Corrupt(file, int64(i), 1))
		}
	}
}

// Node 1, a former replica, has the value "old", of the same size, or the same bytes with older attributes.
func TestDamagedObjectIsNotServedFromAnOlderWrite(t *testing.T) {
	for name, change := range map[string]func(*script) (damaged string){
		"overwritten": func(s *script) string {
			s.wantAcknowledged(s.startPut(2, "precious"))
			return "precious|"
		},
		"amended": func(s *script) string {
			_, err := s.nodes[2].target.Amend(s.ctx, &ais.AmendRequest{Bucket: s.b, Name: s.key, Change: func(o *ais.Object) (ais.Attributes, error) {
				o.Attributes.ContentType = splitType
				return o.Attributes, nil
			}})
			s.must(err)
			return splitType
		},
	} {
		t.Run(name, func(t *testing.T) {
			runScript(t, 1, 1, func(s *script) {
				s.fill(false)
				s.addNode()
				damaged := change(s)
				s.rotOn(2, orderOf(s.nodes[2].target, s.slot(s.key))[0], damaged)
				if got, err := s.readAt(s.ctx, 2, s.b, s.key); !ais.IsKind(err, ais.Corrupt) {
					t.Errorf("got %q, %v, want kind Corrupt", got, err)
				}
				s.wantAcknowledged(s.startPut(2, "new"))
			})
		})
	}
}
