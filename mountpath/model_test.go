package mountpath

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// world is a target that keeps to what package mountpath asks of one, on disks that fail, vanish, change places and come back.
// Its data are some slots, each a set of writes, which are bits. What was acknowledged must be where the slot lies, or on a disk
// that is missed for it.
type world struct {
	t     *testing.T
	rng   *rand.Rand
	mem   *disk.Mem
	s     *Set
	slots []ais.Slot
	acked map[ais.Slot]uint64
	next  map[ais.Slot]int                        // bit of the next write
	held  map[ais.MountpathID]map[ais.Slot]uint64 // what is on each disk
	at    map[ais.MountpathID]string              // where each disk is mounted; "/aside…": nowhere
	drawn map[ais.MountpathID]bool                // ids of which it is not known whether they were used
	dead  map[string]bool                         // directories whose disk takes no changes
	ended atomic.Bool                             // the power is gone: what this life still decides reaches no disk
	epoch ais.Epoch
	log   []string
}

func newWorld(t *testing.T, seed uint64) *world {
	w := &world{t: t, rng: rand.New(rand.NewPCG(seed, 1)), mem: newDisk(t), acked: map[ais.Slot]uint64{}, next: map[ais.Slot]int{},
		held: map[ais.MountpathID]map[ais.Slot]uint64{}, at: map[ais.MountpathID]string{}, drawn: map[ais.MountpathID]bool{}, dead: map[string]bool{}}
	for range 24 {
		w.slots = append(w.slots, ais.Slot(w.rng.IntN(ais.Slots)))
	}
	slices.Sort(w.slots)
	w.slots = slices.Compact(w.slots)
	return w
}

func (w *world) say(format string, args ...any) { w.log = append(w.log, fmt.Sprintf(format, args...)) }

func (w *world) fail(format string, args ...any) {
	w.t.Helper()
	w.t.Fatalf("%s\nafter:\n%s", fmt.Sprintf(format, args...), strings.Join(w.log, "\n"))
}

func home(a *Arrangement, slot ais.Slot) ais.MountpathID {
	l := a.LayoutOf(slot)
	return l.Members[l.Order(slot)[0]]
}

// missed reports whether a disk held something of a slot that the others may lack.
func missed(a *Arrangement, id ais.MountpathID, slot ais.Slot) bool {
	return slices.ContainsFunc(a.Missed, func(m Missed) bool { return m.Mountpath == id && m.Slots.Has(slot) })
}

// reachable is what of a slot is where it lies, and on the disks that are missed for it, but one.
func (w *world) reachable(a *Arrangement, slot ais.Slot, but ais.MountpathID) (all uint64) {
	for id, has := range w.held {
		if id != but && (id == home(a, slot) || missed(a, id, slot)) {
			all |= has[slot]
		}
	}
	return all
}

// check is the invariant.
func (w *world) check() {
	w.t.Helper()
	a := w.s.Arrangement()
	for _, slot := range w.slots {
		if found := w.reachable(a, slot, 0); w.acked[slot]&^found != 0 {
			w.fail("slot %d lies on %s: %b is there and on those missed, want %b", slot, home(a, slot), found, w.acked[slot])
		}
	}
	seen := map[string]bool{}
	for _, p := range a.Paths {
		if w.held[p.ID] == nil || p.Err() == nil && (seen[p.Dir] || w.at[p.ID] != p.Dir) {
			w.fail("mountpath %s serves at %s: it is at %q, or another one is there", p.ID, p.Dir, w.at[p.ID])
		}
		seen[p.Dir] = seen[p.Dir] || p.Err() == nil
	}
}

// giveUp clears what disks hold of slots that do not lie there, as a target does before such a slot may come to lie there.
func (w *world) giveUp() {
	a := w.s.Arrangement()
	for _, p := range a.Paths {
		for _, slot := range w.slots {
			if p.Err() == nil && home(a, slot) != p.ID && !missed(a, p.ID, slot) {
				delete(w.held[p.ID], slot)
			}
		}
	}
}

// joined notes a new mountpath: what was at its place before is no more.
func (w *world) joined(p *Path) {
	maps.DeleteFunc(w.at, func(id ais.MountpathID, dir string) bool {
		if dir == p.Dir {
			delete(w.held, id)
		}
		return dir == p.Dir
	})
	w.held[p.ID], w.at[p.ID] = map[ais.Slot]uint64{}, p.Dir
	w.say("  new: %s at %s", p.ID, p.Dir)
}

// start opens the set, and loses who is missing.
func (w *world) start() {
	w.t.Helper()
	o := options(w.mem)
	for i := range 4 {
		dir := fmt.Sprintf("/d%d", i)
		if slices.Contains(slices.Collect(maps.Values(w.at)), dir) || w.rng.IntN(4) == 0 || len(o.Paths) == 0 && i == 3 {
			o.Paths = append(o.Paths, dir)
		}
	}
	o.NewID = func() (uint64, error) {
		id := w.rng.Uint64() | 1
		w.drawn[ais.MountpathID(id)] = true
		return id, nil
	}
	w.say("start with %v", o.Paths)
	if w.rng.IntN(3) == 0 { // it does not come far
		_, now := w.mem.Ops()
		w.hook(now + 1 + w.rng.Int64N(40))
		_, err := Open(w.t.Context(), o)
		w.powerLoss()
		w.say("  %v", err)
		o.FS = w.mem
	}
	s, err := Open(w.t.Context(), o)
	if err != nil {
		w.fail("start: %v", err)
	}
	if w.s = s; s.Epoch() <= w.epoch {
		w.fail("epoch %d after %d", s.Epoch(), w.epoch)
	}
	w.epoch = s.Epoch()
	for _, p := range s.Paths() {
		if w.held[p.ID] == nil && w.drawn[p.ID] {
			w.joined(p)
		}
	}
	clear(w.drawn)
	w.check()
	w.giveUp()
}

// loseDead loses the mountpaths that do not serve.
func (w *world) loseDead() {
	a, lost := w.s.Arrangement(), map[ais.MountpathID]*ais.SlotSet{}
	for _, p := range a.Paths {
		if p.State().Readable() && p.Err() != nil {
			lost[p.ID] = &ais.SlotSet{}
		}
	}
	for _, slot := range w.slots {
		if set := lost[home(a, slot)]; set != nil {
			set.Add(slot)
		}
	}
	if len(lost) > 0 {
		epoch, err := w.s.Lose(w.t.Context(), lost, 1, true)
		w.say("lose %s: %v", slices.Sorted(maps.Keys(lost)), err)
		w.epoch = max(w.epoch, epoch)
	}
}

// step does something at random. Its errors are part of the game: only the invariant counts.
func (w *world) step() {
	ctx, a := w.t.Context(), w.s.Arrangement()
	p := a.Paths[w.rng.IntN(len(a.Paths))]
	switch w.rng.IntN(15) {
	case 0, 1, 2:
		for _, slot := range w.slots {
			if at := home(a, slot); a.Path(at).Err() == nil && !w.dead[a.Path(at).Dir] && w.next[slot] < 64 {
				w.held[at][slot] |= 1 << w.next[slot]
				w.acked[slot] |= 1 << w.next[slot]
				w.next[slot]++
			}
		}
		w.say("write")
	case 3, 4, 5:
		w.move(a)
	case 6, 7:
		detach := w.rng.IntN(2) == 0
		w.say("retire %s (detach %v): %v", p.ID, detach, w.s.Retire(ctx, p.ID, detach))
	case 8:
		for _, p := range a.Paths {
			if err := w.s.Retired(ctx, p.ID); err == nil {
				w.say("retired %s", p.ID)
			}
		}
	case 9:
		_, err := w.s.Enable(ctx, p.ID, w.at[p.ID])
		w.say("enable %s at %s: %v", p.ID, w.at[p.ID], err)
	case 10:
		dir := fmt.Sprintf("/d%d", w.rng.IntN(4))
		if p, err := w.s.AttachTo(ctx, dir, Main); err == nil {
			w.joined(p)
		} else {
			w.say("attach %s: %v", dir, err)
		}
	case 11:
		w.recover(a)
	case 13, 14:
		w.say("pin: %v", w.s.Pin(ctx, a, randomPins(w.rng, a, w.slots)))
	case 12:
		if len(a.Aim.Members) > 2 {
			w.dead[p.Dir] = !w.dead[p.Dir]
			w.say("dead %v", w.dead)
		}
	}
	w.check()
	if w.ended.Load() {
		return
	}
	w.giveUp()
	w.loseDead()
	w.check()
}

// move copies some slots to where they are to lie, and says so.
func (w *world) move(a *Arrangement) {
	done := &ais.SlotSet{}
	for i := range done {
		done[i] = ^uint64(0) // the test has nothing in the others
	}
	for _, slot := range w.slots {
		from, to := home(a, slot), a.Aim.Members[a.Aim.Order(slot)[0]]
		if w.rng.IntN(3) == 0 || a.Path(from).Err() != nil || a.Path(to).Err() != nil {
			done.Remove(slot)
		} else {
			w.held[to][slot] |= w.held[from][slot]
		}
	}
	w.say("move %d: %v", done.Count(), w.s.Moved(w.t.Context(), a, done))
}

// recover brings together what disks that are back hold, or has an operator accept a loss.
func (w *world) recover(a *Arrangement) {
	done := &ais.SlotSet{}
	for _, slot := range w.slots {
		at := home(a, slot)
		if a.Path(at).Err() == nil && !slices.ContainsFunc(a.Missed, func(m Missed) bool { return m.Slots.Has(slot) && a.Path(m.Mountpath).Err() != nil }) {
			w.held[at][slot] |= w.reachable(a, slot, 0)
			done.Add(slot)
		}
	}
	if !slices.ContainsFunc(w.slots, func(slot ais.Slot) bool { return !done.Has(slot) }) {
		w.say("settled: %v", w.s.Settled(w.t.Context()))
	}
	p := a.Paths[w.rng.IntN(len(a.Paths))]
	if p.State().Readable() || w.rng.IntN(2) > 0 {
		return
	}
	for _, slot := range w.slots { // whether it is forgotten or not, nobody asks for that any more
		w.acked[slot] &= w.reachable(w.s.Arrangement(), slot, p.ID)
	}
	w.say("forget %s: %v", p.ID, w.s.Forget(w.t.Context(), p.ID))
}

// crash ends the life at some change of the disks.
func (w *world) crash() {
	_, now := w.mem.Ops()
	end := now + 1 + w.rng.Int64N(25)
	w.hook(end)
	for i := 0; i < 3 && !w.ended.Load(); i++ {
		w.step()
	}
	w.powerLoss()
}

func (w *world) powerLoss() {
	w.mem = w.mem.Crash(w.rng, []disk.CrashMode{disk.LoseAll, disk.KeepAll, disk.Random}[w.rng.IntN(3)])
	w.say("crash")
}

// hook has dead disks refuse changes, and all of them from a change on.
func (w *world) hook(end int64) {
	w.ended.Store(false)
	w.mem.SetHook(func(op disk.Op) error {
		switch dir, _, _ := strings.Cut(strings.TrimPrefix(op.Name, "/"), "/"); {
		case op.Change >= end:
			w.ended.Store(true)
			return disk.ErrCrashed
		case op.Change > 0 && w.dead["/"+dir]:
			return syscall.EIO
		}
		return nil
	})
}

// remount has disks change places, and leaves some out: never all that are enabled.
func (w *world) remount() {
	clear(w.dead)
	a := w.s.Arrangement()
	must := a.Aim.Members[w.rng.IntN(len(a.Aim.Members))]
	ids := slices.Sorted(maps.Keys(w.at))
	for _, id := range ids {
		if !strings.HasPrefix(w.at[id], "/aside") {
			w.mount(id, fmt.Sprintf("/aside%s", id))
		}
	}
	free := w.rng.Perm(4)
	w.rng.Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
	for _, id := range append([]ais.MountpathID{must}, ids...) {
		if len(free) > 0 && strings.HasPrefix(w.at[id], "/aside") && (id == must || w.rng.IntN(4) > 0) {
			w.mount(id, fmt.Sprintf("/d%d", free[0]))
			free = free[1:]
		}
	}
	if !slices.ContainsFunc(ids, func(id ais.MountpathID) bool { return strings.HasPrefix(w.at[id], "/aside") }) && w.rng.IntN(3) == 0 {
		w.say("the record is lost")
		if err := w.mem.Remove("/node/target.json"); err != nil {
			w.fail("%v", err)
		}
	}
}

// mount moves a disk. Where it was an empty directory stays.
func (w *world) mount(id ais.MountpathID, dir string) {
	if _, err := w.mem.Stat(dir); err == nil {
		move(w.t, w.mem, dir, fmt.Sprintf("/junk%d", w.rng.Uint64()))
	}
	move(w.t, w.mem, w.at[id], dir)
	makeDurable(w.t, w.mem, w.at[id])
	if err := w.mem.SyncDir("/"); err != nil {
		w.fail("%v", err)
	}
	w.say("  %s is at %s", id, dir)
	w.at[id] = dir
}

func TestNothingIsLostWhateverComes(t *testing.T) {
	for seed := range uint64(40) {
		w := newWorld(t, seed)
		w.say("seed %d", seed)
		for range 6 {
			w.start()
			w.loseDead()
			w.hook(1 << 60)
			for range 12 {
				w.step()
			}
			w.crash()
			w.remount()
		}
	}
}
