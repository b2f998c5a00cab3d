package target

import (
	"bytes"
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/mountpath/volume/format"
)

// wrecker damages what targets of a town hold, never both copies of anything.
type wrecker struct {
	*teller
	rng    *rand.Rand
	values map[string][]byte // by name: what was stored
}

func (w *wrecker) store(name string, size int) {
	w.t.Helper()
	value := fmt.Sprintf("%s-%d", name, w.rng.Uint32())
	w.putSized(name, value, size)
	w.values[name] = content(value, size)
}

// volumes are the files in which a target keeps objects.
func (w *wrecker) volumes(c *citizen) (files []string) {
	for _, dir := range c.mounts {
		names, err := c.mem.List(path.Join(dir, ".ais", "volumes"))
		if err != nil {
			w.t.Fatal(err)
		}
		for _, n := range names {
			if strings.HasSuffix(n, ".vol") {
				files = append(files, path.Join(dir, ".ais", "volumes", n))
			}
		}
	}
	return files
}

// rot flips a bit of an object on one target: somewhere in its bytes, or before them, in what describes them. It is false if the
// target does not hold it.
func (w *wrecker) rot(c *citizen, name string) bool {
	data := w.values[name]
	at := 0
	if len(data) > 300_000 {
		at = w.rng.IntN(len(data) - 64)
	}
	back, bit := w.rng.IntN(min(64, len(data))), byte(1)<<w.rng.IntN(8)
	if at == 0 && w.rng.IntN(3) == 0 {
		back = -1 - w.rng.IntN(90)
	}
	found := false
	for _, file := range w.volumes(c) { // it may lie in several, of which one counts
		all, err := c.mem.ReadFile(file)
		if err != nil {
			w.t.Fatal(err)
		}
		for from := 0; ; {
			i := bytes.Index(all[from:], data[at:min(at+64, len(data))])
			if i < 0 {
				break
			}
			if err := c.mem.Corrupt(file, int64(from+i+back), bit); err != nil {
				w.t.Fatal(err)
			}
			found, from = true, from+i+64
		}
	}
	return found
}

// wreckVolume cuts or removes the volume of a target in which an object lies, with all that is beside it.
func (w *wrecker) wreckVolume(c *citizen, name string) bool {
	for _, file := range w.volumes(c) {
		all, err := c.mem.ReadFile(file)
		if err != nil {
			w.t.Fatal(err)
		}
		if i := bytes.LastIndex(all, w.values[name][:64]); i >= 0 {
			if w.rng.IntN(2) == 0 {
				err = c.mem.Truncate(file, int64(i))
			} else {
				err = c.mem.Remove(file)
			}
			if err != nil {
				w.t.Fatal(err)
			}
			return true
		}
	}
	return false
}

// forget takes an object out of one copy, as nothing that is allowed does.
func (w *wrecker) forget(c *citizen, name string) bool {
	slot := c.target.slotOf(w.b.ID, name)
	for _, m := range c.target.disks.Holders(slot) {
		st := m.Store()
		items, err := st.NameItems(w.b.ID, name)
		if err != nil {
			w.t.Fatal(err)
		}
		if len(items) == 0 {
			return false
		}
		if err := st.DropName(w.ctx, w.b.ID, name, items[0].Modified, nil); err != nil {
			w.t.Fatal(err)
		}
	}
	return true
}

// told is an InspectProgress.
type toldProgress struct {
	mu   sync.Mutex
	left []string
	read int64
}

func (p *toldProgress) Expect(int64, int64) {}
func (p *toldProgress) Done(_, bytes int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.read += bytes
}
func (p *toldProgress) Lose(o LostObject) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.left = append(p.left, o.Name)
}

func (w *wrecker) inspect() (left []string) {
	w.t.Helper()
	for _, c := range w.living() {
		p := &toldProgress{}
		if err := c.target.Inspect(w.ctx, inspectEverything(), p); err != nil {
			w.t.Fatalf("inspection of node %d: %v\n%s", c.id, err, w.picture())
		}
		left = append(left, p.left...)
	}
	return left
}

// inspectEverything asks for all volumes, at full speed.
func inspectEverything() InspectRequest {
	return InspectRequest{Since: time.Now().Add(time.Hour).UnixMilli(), All: true, Bandwidth: func() int64 { return 0 }}
}

// found sums up what inspections have found and repaired.
func (w *wrecker) found() (found, repaired int64) {
	for _, c := range w.living() {
		for _, s := range c.target.Inspections(0) {
			found, repaired = found+s.Found, repaired+s.Repaired
		}
	}
	return found, repaired
}

// sound proves that every record of every store is what was written, and that nothing is in quarantine.
func (w *wrecker) sound(when string) {
	w.t.Helper()
	for _, c := range w.living() {
		stores, err := c.target.Audit(w.ctx, true)
		if err != nil {
			w.t.Fatal(err)
		}
		for _, s := range stores {
			if s.Error != "" || s.Quarantined+s.Missing > 0 || len(s.Check.Findings) > 0 {
				w.t.Errorf("%s: node %d, %s: %s, %d volumes in quarantine, %d missing, %q", when, c.id, s.Dir, s.Error, s.Quarantined, s.Missing, s.Check.Findings)
			}
		}
	}
	for name, data := range w.values {
		value, err := valueOf(data)
		if err != nil {
			w.t.Fatal(err)
		}
		w.want(name, value)
	}
}

// TestInspectRepairsAll: whatever is damaged of one copy is found by one inspection, and whole after it; while it is damaged clients
// get what was written. AIS_LONG has it do a thousand damages.
func TestInspectRepairsAll(t *testing.T) {
	damages := 40
	if os.Getenv("AIS_LONG") != "" {
		damages = 1000
	}
	keys := townKeys(40)
	tell(t, 3, 2, keys, func(s *teller) {
		w := &wrecker{teller: s, rng: rand.New(rand.NewPCG(9, 9)), values: map[string][]byte{}}
		for i, name := range keys {
			w.store(name, 70+i*i*7)
		}
		w.store(keys[0], 400_000)
		w.store(keys[1], 5<<20)
		done, wholesale := 0, 0
		for round := 0; done < damages; round++ {
			before, _ := w.found()
			hit, least := map[string]string{}, 0
			node := w.living()[w.rng.IntN(3)]
			for range 8 {
				name := keys[w.rng.IntN(len(keys))]
				if hit[name] != "" {
					continue
				}
				ok, what := false, "rot"
				switch group := w.Newest().Group(node.target.slotOf(s.b.ID, name), 2); {
				case round%4 == 3 && wholesale <= round/4: // all that lies there, of one target
					ok = slices.Contains(group, node.id) && w.wreckVolume(node, name)
					wholesale++
				case round%4 == 3:
					continue
				case round%4 == 2 && w.rng.IntN(2) == 0:
					what = "forgotten"
					ok = w.forget(w.nodes[group[w.rng.IntN(2)]], name)
				default:
					ok = w.rot(w.nodes[group[w.rng.IntN(2)]], name)
				}
				if ok {
					hit[name] = what
					least++
				}
			}
			if round%2 == 1 { // clients come first: they see nothing of it
				for name, data := range w.values {
					value, _ := valueOf(data)
					w.want(name, value)
				}
			}
			if left := w.inspect(); len(left) > 0 {
				t.Fatalf("round %d: no copy is left of %q", round, left)
			}
			after, repaired := w.found()
			if round%2 == 0 && after-before < int64(least) {
				t.Errorf("round %d: found %d, want the %d that were damaged: %v", round, after-before, least, hit)
			}
			if after != repaired {
				t.Errorf("round %d: %d found, %d repaired", round, after, repaired)
			}
			w.sound(fmt.Sprintf("after round %d", round))
			if t.Failed() {
				return
			}
			done += least
		}
	})
}

// A reader can repair an object just after an inspection has given it up, and the damaged volume then goes.
func TestRepairedObjectLeavesTheListOfLostOnes(t *testing.T) {
	keys := townKeys(1)
	tell(t, 2, 2, keys, func(s *teller) {
		w := &wrecker{teller: s, rng: rand.New(rand.NewPCG(9, 9)), values: map[string][]byte{}}
		w.store(keys[0], 1000)
		target := w.living()[0].target
		const removedVolume = 999
		target.account(target.disks.Disks()[0], &volume.Inspected{Volume: removedVolume}, []volume.Item{{Bucket: s.b.ID, Name: keys[0]}})
		w.inspect()
		for _, status := range target.Inspections(0) {
			if len(status.Lost) > 0 {
				t.Errorf("got the lost objects %v, want none", status.Lost)
			}
		}
	})
}

// The extents and the record of a large object lie in two volumes, which an inspection reads one after the other.
func TestInspectRepairsAnObjectThatIsDamagedInTwoVolumes(t *testing.T) {
	keys := townKeys(1)
	for _, order := range []int{1, -1} {
		tell(t, 2, 2, keys, func(s *teller) {
			w := &wrecker{teller: s, rng: rand.New(rand.NewPCG(9, 9)), values: map[string][]byte{}}
			w.store(keys[0], 400_000)
			node := w.living()[0]
			if files := w.rotAllRecords(node); files != 2 {
				t.Fatalf("damaged %d volumes, want 2", files)
			}
			disk := node.target.disks.Holders(node.target.slotOf(s.b.ID, keys[0]))[0]
			volumes := disk.Store().Inspections()
			slices.SortFunc(volumes, func(a, b volume.Inspection) int { return order * cmp.Compare(a.Volume, b.Volume) })
			request, progress := inspectEverything(), &toldProgress{}
			for _, v := range volumes {
				if err := node.target.inspectVolume(w.ctx, disk, v, &request, progress); err != nil {
					t.Fatal(err)
				}
			}
			if len(progress.left) > 0 {
				t.Errorf("got the lost objects %q, want none", progress.left)
			}
			w.sound("after the inspection")
		})
	}
}

// rotAllRecords flips a bit in the head of each extent and commit record of a target, and returns in how many volumes.
func (w *wrecker) rotAllRecords(c *citizen) (files int) {
	for _, file := range w.volumes(c) {
		all, err := c.mem.ReadFile(file)
		if err != nil {
			w.t.Fatal(err)
		}
		header, err := format.DecodeVolumeHeader(all)
		if err != nil {
			w.t.Fatal(err)
		}
		damaged := false
		for at := 0; at < len(all); at += format.Align {
			if r, _, err := format.DecodeHead(all[at:], header.PlaceID(), int64(at)); err != nil || r.Type != format.TypeExtent && r.Type != format.TypeCommit {
				continue
			}
			if err := c.mem.Corrupt(file, int64(at+40), 1); err != nil {
				w.t.Fatal(err)
			}
			damaged = true
		}
		if damaged {
			files++
		}
	}
	return files
}
