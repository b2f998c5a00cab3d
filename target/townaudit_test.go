package target

import (
	"fmt"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath/volume"
)

func (w *town) sleep(d time.Duration) {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-w.ctx.Done():
	}
}

// restart starts a dead target again, unless it is no part of the map any more.
func (w *town) restart(c *citizen) {
	if _, in := w.Newest().Node(c.id); in && w.ctx.Err() == nil {
		c.start()
	}
}

// calm ends all faults and waits until the town has come to rest.
func (w *town) calm() {
	w.mu.Lock()
	w.filling.Enabled, w.lagMost = true, townHaste
	clear(w.parted)
	for _, c := range w.nodes {
		c.paused = false
	}
	w.rewire()
	all := w.sorted()
	w.mu.Unlock()
	for _, c := range all {
		if c.dead {
			w.restart(c)
		}
	}
	w.await("who was planned out is gone", 2*time.Minute, func() bool {
		return !slices.ContainsFunc(w.Newest().Nodes(), func(n cmap.Node) bool { return n.Planned() })
	})
	w.settled()
	w.await("what was given up is gone", time.Minute, func() bool {
		for _, c := range w.living() {
			for _, m := range c.target.disks.Disks() {
				if st := m.Store(); st == nil || st.Dropping() > 0 {
					return false
				}
			}
		}
		return true
	})
}

// living are the targets of the newest map.
func (w *town) living() (all []*citizen) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, c := range w.sorted() {
		if _, in := w.newest().Node(c.id); in && !c.dead {
			all = append(all, c)
		}
	}
	return all
}

// audit proves where all lies, once the town is calm.
func (w *town) audit() {
	w.t.Helper()
	defer w.auditUsage()
	m := w.Newest()
	type lies struct {
		slot   ais.Slot
		copies int
	}
	held := map[lies]map[ais.NodeID][]string{}
	for _, c := range w.living() {
		for i, mount := range c.target.disks.Disks() {
			for _, h := range mount.Store().HeldSlots() {
				if h.Digest.Count == 0 {
					continue
				}
				k := lies{h.Slot, int(h.Copies)}
				if held[k] == nil {
					held[k] = map[ais.NodeID][]string{}
				}
				held[k][c.id] = append(held[k][c.id], fmt.Sprintf("%x/%d", h.Digest.Sum, h.Digest.Count))
				if !slices.Contains(m.Group(h.Slot, int(h.Copies)), c.id) {
					w.t.Errorf("node %d, mountpath %d holds %d entries of slot %d, copies %d; its group is %v", c.id, i, h.Digest.Count, h.Slot, h.Copies, m.Group(h.Slot, int(h.Copies)))
				}
			}
		}
	}
	for k, by := range held {
		group := m.Group(k.slot, k.copies)
		want, all := "", []string{}
		for _, id := range group {
			for _, d := range by[id] {
				all = append(all, d)
				want = d
			}
			if len(by[id]) == 0 {
				all = append(all, "nothing")
			}
		}
		for _, d := range all {
			if d != want && !w.differOnlyInTombstones(group, k.slot, k.copies) {
				w.t.Errorf("the copies of slot %d (copies %d, group %v) differ: %v%s", k.slot, k.copies, group, all, w.contents(group, k.slot, k.copies))
				break
			}
		}
	}
}

// differOnlyInTombstones reports whether a purge explains why the copies of a slot differ: each replica purges alone.
func (w *town) differOnlyInTombstones(group []ais.NodeID, slot ais.Slot, copies int) bool {
	distinct := map[string]bool{}
	for _, id := range group {
		t := w.nodes[id].target
		for _, m := range t.disks.Disks() {
			items, _, err := m.Store().Log(slot, uint8(copies), ais.Stamp{}, 1000)
			if !slices.Contains(t.disks.Replicas(slot, copies), m) {
				if err == nil && m.Store().SlotDigest(slot, uint8(copies)).Count == 0 {
					continue
				}
				return false
			}
			if err != nil {
				return false
			}
			text := ""
			for _, it := range items {
				if it.Kind != volume.ItemTombstone && it.Kind != volume.ItemClosed {
					text += fmt.Sprint(it.Bucket, it.Name, it.Modified, ";")
				}
			}
			distinct[text] = true
		}
	}
	return time.Since(w.when[0]) > 2*purgeEvery && len(distinct) == 1
}

// contents is what the copies of a slot hold, for a failure.
func (w *town) contents(group []ais.NodeID, slot ais.Slot, copies int) (text string) {
	for _, id := range group {
		for i, m := range w.nodes[id].target.disks.Disks() {
			items, _, err := m.Store().Log(slot, uint8(copies), ais.Stamp{}, 100)
			text += fmt.Sprintf("\n  node %d, mountpath %d, stable %v: %v", id, i, m.Store().Stable(slot, uint8(copies)), err)
			for _, it := range items {
				text += fmt.Sprintf(" [kind %d %d/%s %v part %d upload %v created %v]", it.Kind, it.Bucket, it.Name, it.Modified, it.Part, it.Upload, it.Created)
			}
		}
	}
	return text
}

// townKeys are names in a few slots.
func townKeys(n int) (keys []string) {
	for i := range n {
		keys = append(keys, fmt.Sprintf("k%d", i))
	}
	return keys
}
