package volume

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"syscall"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// ordeal is a life with rounds of damage. In each round the store works and crashes, is copied to a replica, is injured,
// goes on with the damage, and is repaired from the replica. Restarts, crashes and index rebuilds come in between.
// It uses the store's API, and life for the work of the store's goroutines.
type ordeal struct {
	*world
	story []string // of this round, for a failure

	injuries []injury  // of the volumes that are not known to be gone
	harm     harm      // until the repair
	attested []*stored // injured, and known to have been durable: the repair must remove their volumes, even if they are dead
	replica  *life

	unflushed  bool    // a kill may take injured records from the index
	forgot     bool    // the index may lack injured records
	fellShort  bool    // since the injury
	lossBefore ais.LSN // the last loss that the store had found before the injury
	inexact    bool    // the index may count records that were destroyed

	mu      sync.Mutex // guards injuries and trigger against the hook
	trigger func()     // called before each change of a volume
}

const ordealRounds = 3

func liveWithDamage(w *world) error {
	o := &ordeal{world: w}
	w.shelf.keeps = true
	err := o.boot(false, Ends{})
	for round := 0; round < ordealRounds && err == nil; round++ {
		o.story = nil
		err = o.round()
		w.points++
	}
	if err != nil {
		return fmt.Errorf("round %d: %w\nafter: %s", w.points, err, strings.Join(o.story, "\n       "))
	}
	return o.stop(false)
}

func (o *ordeal) note(format string, args ...any) {
	o.story = append(o.story, fmt.Sprintf(format, args...))
}

func (o *ordeal) chance(oneIn int) bool { return o.pick.IntN(oneIn) == 0 }

func (o *ordeal) round() error {
	for _, phase := range []func() error{o.work, o.injure, o.endure, o.repair, o.recovered} {
		if err := phase(); err != nil {
			return err
		}
	}
	return nil
}

// work is ordinary life. Its crashes leave torn writes and duplicates for the injuries to meet.
func (o *ordeal) work() error {
	for range 10 + o.pick.IntN(40) {
		o.steps++
		var err error
		switch o.pick.IntN(30) {
		case 0:
			err = errors.Join(o.release(), o.restart())
		case 1, 2:
			var crash bool
			if crash, err = o.crashDuring(3, o.step); crash && err == nil {
				err = o.wantWhole()
			}
		case 3, 4:
			err = errors.Join(o.release(), o.sealOpen(true))
		default:
			err = o.step()
		}
		if err != nil {
			return err
		}
	}
	return o.release()
}

// injure damages one or two places, while the store runs or is down.
func (o *ordeal) injure() error {
	if err := o.copyToReplica(); err != nil {
		return err
	}
	running := o.chance(2)
	injuries, err := o.aim(running)
	if err != nil {
		return err
	}
	o.lossBefore = o.s.LossesAfter(0, &ais.SlotSet{})
	o.unflushed, o.inexact, o.fellShort = true, true, false
	inflict := func() (err error) {
		for _, x := range injuries {
			err = errors.Join(err, x.inflict(o.mem, o.pick))
		}
		return err
	}
	if !running {
		return o.restartAround(inflict)
	}
	err = inflict()
	o.checkBadHeaders()
	return err
}

// aim draws the injuries, and works out what may follow from them.
func (o *ordeal) aim(running bool) (injuries []injury, err error) {
	var all, targets, hit []*stored
	volumes := map[ais.VolumeID]VolumeInfo{}
	for _, v := range o.s.Volumes() {
		records, err := readStored(o.replica.mem, v)
		if err != nil && !o.isInjured(v.ID) {
			return nil, err
		}
		volumes[v.ID] = v
		all = append(all, records...)
		targets = append(targets, records...)
		if len(records) > 0 { // the end of a volume has rules of its own
			targets = append(targets, records[len(records)-1])
		}
	}
	for range min(len(targets), 1+o.pick.IntN(2)) {
		x := drawInjury(o.pick, targets[o.pick.IntN(len(targets))])
		removed := slices.ContainsFunc(injuries, func(y injury) bool { return y.volume == x.volume && y.to > x.from })
		if removed || running && (x.kind == lostFile || x.reachesLaterWrites(volumes[x.volume])) {
			continue
		}
		injuries = append(injuries, x)
		victims := slices.DeleteFunc(slices.Clone(all), func(r *stored) bool { return !x.hits(r) })
		o.note("%s at %d of %+v, running %t, hits %v", x.kind, x.from, volumes[x.volume], running, victims)
		hit = append(hit, victims...)
		if len(victims) > 0 {
			o.setInjuries(append(o.injuries, x))
		}
	}
	for _, r := range hit {
		if slices.ContainsFunc(all, func(later *stored) bool { return later.attests(r) && !slices.Contains(hit, later) }) {
			o.attested = append(o.attested, r)
		}
	}
	o.harm, err = harmOf(hit, all, sortedNames(o.m.past), o.slotOf)
	return injuries, err
}

func (o *ordeal) setInjuries(all []injury) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.injuries = all
}

func (o *ordeal) isInjured(id ais.VolumeID) bool {
	return slices.ContainsFunc(o.injuries, func(x injury) bool { return x.volume == id })
}

// endure goes on with the damage, which the store may not know yet.
func (o *ordeal) endure() error {
	for range o.pick.IntN(10) {
		var err error
		switch o.pick.IntN(9) {
		case 0:
			err = o.restart()
		case 1:
			err = o.wantOnlyHarm()
		case 2:
			o.note("upkeep")
			err = o.upkeep()
		case 3:
			o.note("purge")
			err = o.purgeUsed()
		case 4:
			err = o.vacuumAny()
		case 5:
			err = o.recode()
		default:
			err = o.changeSubject()
		}
		if err := errors.Join(err, o.s.Err()); err != nil {
			return err
		}
	}
	if o.chance(2) { // otherwise the inspection has to find the damage by itself
		return o.wantOnlyHarm()
	}
	return nil
}

// vacuumAny may fail only for an injured volume.
func (o *ordeal) vacuumAny() error {
	closed := slices.DeleteFunc(o.s.Volumes(), func(v VolumeInfo) bool {
		return v.State != StateClosed.String() && v.State != StateSealed.String()
	})
	if len(closed) == 0 {
		return nil
	}
	id := closed[o.pick.IntN(len(closed))].ID
	err := o.s.Vacuum(o.ctx, id, func(int64) {})
	o.note("vacuum of %s: %v", id, err)
	if o.isInjured(id) && (ais.IsKind(err, ais.Corrupt) || ais.IsKind(err, ais.Precondition)) {
		return nil
	}
	return err
}

// recode moves records into coded sets, between them or out of them. It may fail if it meets damage.
func (o *ordeal) recode() error {
	i := o.pick.IntN(3)
	err := []func() error{o.pack, o.merge, o.unpackOne}[i]()
	o.note("%s: %v", []string{"pack", "merge", "unpack"}[i], err)
	if len(o.injuries) > 0 && ais.IsKind(err, ais.Corrupt) {
		return nil
	}
	return err
}

// changeSubject changes a version or an upload, preferably a harmed one, here and on the replica.
func (o *ordeal) changeSubject() error {
	k, x, ok := o.drawSubject()
	if !ok || o.forgot {
		return nil
	}
	before, since := o.m.name(k), o.clock.Stamp()
	w, keepsData := o.changeOf(k, x)
	o.m.begin(k, w.after)
	after, err := w.do()
	lacksData := ais.IsKind(err, ais.Corrupt) || ais.NounOf(err) == ais.NounPayload // the latter asks a sender for the extents
	if keepsData && o.harm.subjects[x] && lacksData {
		o.m.end(k, before)
		return nil
	}
	if err != nil {
		return err
	}
	o.m.end(k, after)
	if !keepsData {
		delete(o.harm.subjects, x) // what was deleted or replaced must not return
	}
	return copyName(o.life, o.replica, k, since)
}

func (o *ordeal) drawSubject() (k nameKey, x subject, ok bool) {
	var all, harmed []subject
	names := map[subject]nameKey{}
	for _, k := range sortedNames(o.m.names) {
		n := o.m.name(k)
		for _, v := range n.versions {
			all = append(all, subject{bucket: k.bucket, name: k.name, version: v.id})
			names[all[len(all)-1]] = k
		}
		for _, u := range n.uploads {
			all = append(all, subject{upload: u.id})
			names[all[len(all)-1]] = k
		}
	}
	for _, x := range all {
		if o.harm.subjects[x] {
			harmed = append(harmed, x)
		}
	}
	if len(harmed) > 0 {
		all = harmed
	}
	if len(all) == 0 {
		return k, x, false
	}
	x = all[o.pick.IntN(len(all))]
	return names[x], x, true
}

// changeOf draws an operation on a subject.
func (o *ordeal) changeOf(k nameKey, x subject) (w *work, keepsData bool) {
	n := o.m.name(k)
	under := func(what string, after *modelName, do func(*Tx) error) *work {
		o.note("%s of %s", what, x)
		return &work{k, after, func() (*modelName, error) { return after, o.within(k, do) }}
	}
	switch {
	case !x.upload.IsZero():
		return under("abort", n.withoutUpload(x.upload), func(t *Tx) error { return t.Abort(o.ctx, x.upload) }), false
	case !n.values(k)[x].marker && o.chance(4):
		o.note("amendment of %s", x)
		return o.amend(k, n, x.version), true
	case x.version.IsNull() && o.chance(2):
		data := periodic(o.pick.Uint64(), o.pick.IntN(2000))
		return under("overwrite", n.put(modelVersion{known: true, data: data}), func(t *Tx) error {
			_, err := t.Put(Entry{Payload: data, ModifiedUnix: o.now})
			return err
		}), false
	}
	return under("delete", n.without(x.version), func(t *Tx) error {
		_, err := t.Delete(x.version, false, o.now)
		return err
	}), false
}

// recovered requires that the repair lasts.
func (o *ordeal) recovered() error {
	for range 1 + o.pick.IntN(2) {
		if err := o.wantSound(); err != nil {
			return err
		}
		if err := o.restart(); err != nil {
			return err
		}
	}
	return o.wantWhole()
}

func (o *ordeal) restart() error { return o.restartAround(func() error { return nil }) }

// restartAround stops or kills the store, calls down, and opens it, perhaps with a new index.
func (o *ordeal) restartAround(down func() error) error {
	flush, rebuild := o.chance(2), o.chance(3)
	o.note("restart, flush %t, rebuild %t", flush, rebuild)
	ends := o.s.Ends()
	if err := errors.Join(o.wantNoFalseReport(), o.stop(flush), down()); err != nil {
		return err
	}
	o.unflushed = o.unflushed && !flush
	return o.boot(rebuild, ends)
}

// boot opens the store. ends are those of its last tick.
func (o *ordeal) boot(rebuild bool, ends Ends) error {
	o.mem.SetHook(o.hook)
	o.s = nil
	if err := o.open(rebuild); o.s == nil {
		return err
	}
	o.forgot = o.forgot || o.replica != nil && (rebuild || o.unflushed)
	o.inexact = o.inexact && (!rebuild || len(o.injuries) > 0)
	if o.s.FallsShort(ends) {
		o.note("the store falls short")
		if len(o.injuries) == 0 {
			return errors.New("the store falls short without damage")
		}
		o.fellShort = true
	}
	o.start()
	o.checkBadHeaders()
	return errors.Join(o.resume(), o.wantNoFalseReport())
}

// checkBadHeaders ends the late checks. Until then, a header that cannot be read only makes its volume unavailable.
func (o *ordeal) checkBadHeaders() {
	if slices.ContainsFunc(o.injuries, func(x injury) bool { return x.kind == badSector && x.from == 0 }) {
		o.checkLate()
	}
}

func (o *ordeal) hook(op disk.Op) error {
	if !isVolume(op.Name) {
		return nil
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if slices.ContainsFunc(o.injuries, func(x injury) bool { return x.fails(op) }) {
		return syscall.EIO
	}
	if op.Kind.Changes() && o.trigger != nil {
		o.trigger()
	}
	return nil
}

func (o *ordeal) setTrigger(trigger func()) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.trigger = trigger
}

// crashDuring calls do. If that gets to a change of a volume that is drawn among its first, the life goes on from a crash there.
func (o *ordeal) crashDuring(changes int, do func() error) (crash bool, err error) {
	countdown, mode, seed, ends := o.pick.IntN(changes), o.crashMode(), o.pick.Uint64(), o.s.Ends()
	var then *disk.Mem
	var m *model
	o.setTrigger(func() {
		if countdown == 0 {
			then, m = o.mem.Clone(), o.m.clone()
		}
		countdown--
	})
	err = do()
	o.setTrigger(nil)
	if err != nil || then == nil {
		return false, err
	}
	o.note("crash %d changes before the end of that, mode %d", -countdown, mode)
	if err := errors.Join(o.wantNoFalseReport(), o.stop(false)); err != nil {
		return true, err
	}
	if o.mem, err = crashedWith(then, crashed(then, seed, mode), seed, mode); err != nil {
		return true, err
	}
	o.m, o.held, o.records, o.late = m, nil, nil, nil
	return true, o.boot(false, ends)
}

// forgetRemoved ends the allowance for reports about the injured volumes that are gone.
func (o *ordeal) forgetRemoved() {
	left := map[ais.VolumeID]bool{}
	for _, v := range o.s.Volumes() {
		left[v.ID] = true
	}
	o.setInjuries(slices.DeleteFunc(slices.Clone(o.injuries), func(x injury) bool { return !left[x.volume] }))
}
