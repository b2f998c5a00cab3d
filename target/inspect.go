package target

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume"
)

// InspectRequest says what is to be read and verified.
type InspectRequest struct {
	Mountpath ais.MountpathID // 0: all
	Bucket    ais.BucketID    // the objects of it alone; 0: all that there is
	Since     int64           // Unix milliseconds: volumes that were inspected since are passed over
	All       bool            // volumes to which something was written since, too
	Bandwidth func() int64    // bytes a second that are read of each mountpath; 0 is no bound
}

// InspectProgress is told how an inspection fares, by several goroutines.
type InspectProgress interface {
	Expect(objects, bytes int64)
	Done(objects, bytes int64)
	Lose(LostObject) // no sound copy of it is left
}

// LostObject is an object that cannot be read here, and of which no other copy has what is missing.
type LostObject struct {
	Bucket  ais.BucketID
	Name    string
	Version ais.VersionID
	Volume  ais.VolumeID // where the damage is; 0 where it was not looked for
}

func lostObject(it *volume.Item, in ais.VolumeID) LostObject {
	return LostObject{Bucket: it.Bucket, Name: it.Name, Version: it.Version, Volume: in}
}

// lostMost bounds the lost objects that are remembered of a mountpath.
const lostMost = 1000

// InspectionStatus is how the inspection of a mountpath stands.
type InspectionStatus struct {
	Mountpath       ais.MountpathID
	Dir             string
	Volumes         int   // to which nothing is written any more
	Fresh           int   // of them inspected, or written, since the time that was asked for
	Hurt            int   // of them with damage that is known
	Unchecked       int   // of them whose header and size have not been read since the start
	HurtSince       int64 // when the one of those was inspected that has waited longest, Unix milliseconds; 0: not since its damage
	Bytes, Read     int64
	Oldest          int64 // since when nobody has looked at the volume that has waited longest, Unix milliseconds; 0: there is none
	Found, Repaired int64 // damaged records, and divergent objects, since this target was started
	Lost            []LostObject
	LostMore        int64 // beside those in Lost
}

// inspecting is what inspections have found on the mountpaths.
type inspecting struct {
	mu  sync.Mutex
	all map[ais.MountpathID]*inspectedMount
}

type inspectedMount struct {
	found, repaired int64
	lost            map[ais.VolumeID][]LostObject
	more            map[ais.VolumeID]int64
}

func (i *inspecting) of(id ais.MountpathID, do func(*inspectedMount)) {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.all == nil {
		i.all = map[ais.MountpathID]*inspectedMount{}
	}
	if i.all[id] == nil {
		i.all[id] = &inspectedMount{lost: map[ais.VolumeID][]LostObject{}, more: map[ais.VolumeID]int64{}}
	}
	do(i.all[id])
}

// Inspections is how the inspection of each mountpath stands; fresh is what was inspected since that time, in Unix milliseconds.
func (t *Target) Inspections(fresh int64) (all []InspectionStatus) {
	for m, st := range t.disks.Serving() {
		v := st.InspectionSummary(fresh)
		s := InspectionStatus{Mountpath: m.Path.ID, Dir: m.Path.Dir, Volumes: v.Volumes, Fresh: v.Fresh, Hurt: v.Hurt,
			Unchecked: v.Unchecked, HurtSince: v.HurtSince, Bytes: v.Bytes, Read: v.FreshBytes, Oldest: v.Oldest}
		t.inspected.of(m.Path.ID, func(x *inspectedMount) {
			s.Found, s.Repaired = x.found, x.repaired
			for id, lost := range x.lost {
				s.Lost, s.LostMore = append(s.Lost, lost...), s.LostMore+x.more[id]
			}
		})
		slices.SortFunc(s.Lost, func(a, b LostObject) int { return cmp.Or(cmp.Compare(a.Bucket, b.Bucket), cmp.Compare(a.Name, b.Name)) })
		all = append(all, s)
	}
	return all
}

// Inspect reads and verifies what this target holds, that first which was not inspected for longest, and then compares the slots of which
// it is the home with their other copies. What is damaged is brought from another copy, and the volume in which it lay goes. A volume
// that was gone through is not read again if an inspection is begun anew with the same request.
func (t *Target) Inspect(ctx context.Context, q InspectRequest, p InspectProgress) error {
	var mounts []*mount
	for _, m := range t.disks.Disks() {
		if (q.Mountpath == 0 || m.Path.ID == q.Mountpath) && m.Store() != nil {
			mounts = append(mounts, m)
		}
	}
	if len(mounts) == 0 {
		return ais.Errorf(ais.NotFound, "no mountpath %s is in service", q.Mountpath)
	}
	if q.Bucket != 0 {
		return t.inspectEach(mounts, func(m *mount) error { return t.inspectBucket(ctx, m, &q, p) })
	}
	due, bytes := map[*mount][]volume.Inspection{}, int64(0)
	for _, m := range mounts {
		st, err := m.Serving()
		if err != nil {
			return err
		}
		for _, v := range st.Inspections() {
			if v.Since < q.Since || v.Hurt || q.All && v.Checked < q.Since {
				due[m], bytes = append(due[m], v), bytes+v.Bytes
			}
		}
	}
	p.Expect(0, bytes) // records are counted only at the end of a volume, and shards have none
	err := t.inspectEach(mounts, func(m *mount) error {
		for _, v := range due[m] {
			if err := t.inspectVolume(ctx, m, v, &q, p); err != nil {
				return err
			}
		}
		if err := t.forgetRepaired(m); err != nil {
			return err
		}
		return inspectIndex(ctx, m, &q, p)
	})
	if err != nil {
		return err
	}
	return t.compareCopies(ctx, mounts, func() { p.Done(0, 0) })
}

// forgetRepaired takes the objects off a mountpath's list of lost ones that were repaired or replaced since. The volume
// under which they are listed may be gone, and is then never inspected again.
func (t *Target) forgetRepaired(m *mount) error {
	st, err := m.Serving()
	if err != nil {
		return err
	}
	bySlot := map[ais.Slot][]LostObject{}
	t.inspected.of(m.Path.ID, func(x *inspectedMount) {
		for _, lost := range x.lost {
			for _, o := range lost {
				slot := t.slotOf(o.Bucket, o.Name)
				bySlot[slot] = append(bySlot[slot], o)
			}
		}
	})
	repaired := map[LostObject]bool{}
	for slot, listed := range bySlot {
		items, err := st.LostItems(slot)
		if err != nil {
			return err
		}
		for _, o := range listed {
			repaired[o] = !slices.ContainsFunc(items, func(it volume.Item) bool { return lostObject(&it, o.Volume) == o })
		}
	}
	t.inspected.of(m.Path.ID, func(x *inspectedMount) {
		for id, lost := range x.lost {
			x.lost[id] = slices.DeleteFunc(lost, func(o LostObject) bool { return repaired[o] })
		}
	})
	return nil
}

// inspectIndex verifies the running totals of a mountpath, as often as its volumes. It also adds the record heads to the
// location lists that lack them.
func inspectIndex(ctx context.Context, m *mount, q *InspectRequest, p InspectProgress) error {
	st, err := m.Serving()
	if err != nil {
		return err
	}
	limit := &pacer{limit: q.Bandwidth}
	pace := func(ctx context.Context, n int64) error {
		p.Done(0, 0)
		return limit.wait(ctx, n)
	}
	if st.Recounted() < q.Since {
		if _, err := st.Recount(ctx, pace); err != nil { // it logs what it corrects
			return err
		}
	}
	return st.CompleteLists(ctx, pace)
}

func (t *Target) inspectEach(mounts []*mount, do func(*mount) error) error {
	return errors.Join(flow.Map(len(mounts), len(mounts), func(i int) error { return do(mounts[i]) })...)
}

// pacer keeps reading within a bandwidth.
type pacer struct {
	limit func() int64
	rate  flow.Rate
}

func (c *pacer) wait(ctx context.Context, n int64) error {
	if ahead := time.Until(c.rate.Spend(n, c.limit())); ahead > 0 {
		_ = flow.Sleep(ctx, ahead)
	}
	if err := ctx.Err(); err != nil {
		return ais.Errorf(ais.Canceled, "inspection: %w", context.Cause(ctx))
	}
	return nil
}

// inspectVolume reads one volume, and heals what it finds.
func (t *Target) inspectVolume(ctx context.Context, m *mount, v volume.Inspection, q *InspectRequest, p InspectProgress) error {
	pace := &pacer{limit: q.Bandwidth}
	st, err := m.Serving()
	if err != nil {
		return err
	}
	x, err := st.Inspect(ctx, v.Volume, func(ctx context.Context, n int64) error {
		p.Done(0, n)
		return pace.wait(ctx, n)
	})
	if err != nil && volume.IsIndexError(st.Err()) {
		t.inspected.of(m.Path.ID, func(x *inspectedMount) { x.found, x.repaired = x.found+1, x.repaired+1 })
		if st, err = t.reopened(ctx, m, st); err == nil { // with an index that is made anew
			x, err = st.Inspect(ctx, v.Volume, pace.wait)
		}
	}
	if err != nil {
		return err
	}
	p.Done(x.Records, 0)
	healed, lost, silent := t.healVolume(ctx, m, st, &x)
	if err := ctx.Err(); err != nil {
		return ais.Errorf(ais.Canceled, "inspection: %w", context.Cause(ctx))
	}
	x.Lost = max(x.Lost, int64(healed+len(lost))) // an object that lacks extents has no damaged record
	t.account(m, &x, lost)
	for i := range lost {
		p.Lose(lostObject(&lost[i], x.Volume))
	}
	if silent != nil {
		return silent // who may have what is lost will be asked again
	}
	if x.Hurt {
		later, err := st.Discharge(ctx, x.Volume)
		if later { // it is still open for writing
			if err = st.SealOpen(ctx, false); err == nil {
				later, err = st.Discharge(ctx, x.Volume)
			}
		}
		if later || err != nil {
			return err
		}
	}
	return st.SetChecked(x.Volume)
}

// reopened waits until a mountpath serves again whose index was wrong.
func (t *Target) reopened(ctx context.Context, m *mount, old *volume.Store) (*volume.Store, error) {
	for {
		changed := t.news.next()
		if st := m.Store(); st != nil && st != old {
			return st, nil
		}
		if err := m.Path.Err(); err != nil {
			return nil, err
		}
		if !flow.Wait(ctx, changed) {
			return nil, ais.Errorf(ais.Canceled, "inspection: %w", context.Cause(ctx))
		}
	}
}

// healAtOnce is how many slots are healed side by side.
const healAtOnce = 4

// healVolume heals what was lost with a damaged volume. lost is what nobody has; the error says that somebody who may have it could
// not be asked.
func (t *Target) healVolume(ctx context.Context, m *mount, st *volume.Store, x *volume.Inspected) (healed int, lost []volume.Item, silent error) {
	if !x.Hurt && x.Slots.Count() == 0 {
		return 0, nil, nil
	}
	var mu sync.Mutex
	_ = flow.Each(ctx, healAtOnce, slices.Collect(x.Slots.All()), func(ctx context.Context, slot ais.Slot) error {
		n, left, err := t.heal(ctx, m, slot)
		mu.Lock()
		defer mu.Unlock()
		healed += n
		if err != nil {
			silent = err
		} else {
			lost = append(lost, left...)
		}
		return nil
	})
	if err := st.RestateFacts(); err != nil {
		silent = errors.Join(silent, err)
	}
	return healed, lost, silent
}

// account notes what was found in a volume, and what became of it.
func (t *Target) account(m *mount, x *volume.Inspected, lost []volume.Item) {
	t.inspected.of(m.Path.ID, func(i *inspectedMount) {
		i.found, i.repaired = i.found+x.Lost, i.repaired+max(0, x.Lost-int64(len(lost)))
		delete(i.lost, x.Volume)
		delete(i.more, x.Volume)
		for n, it := range lost {
			if n == lostMost {
				i.more[x.Volume] = int64(len(lost) - n)
				break
			}
			i.lost[x.Volume] = append(i.lost[x.Volume], lostObject(&it, x.Volume))
		}
	})
	if x.Lost > 0 {
		t.opt.Logger.Warn("repaired damaged data from other replicas", "mountpath", m.Path.Dir, "volume", x.Volume, "records", x.Lost, "unrepairable", len(lost))
	}
}

// bucketPage is how many names of a bucket are listed at a time.
const bucketPage = 1000

// inspectBucket reads all that a mountpath holds of a bucket.
func (t *Target) inspectBucket(ctx context.Context, m *mount, q *InspectRequest, p InspectProgress) error {
	if err := expectBucket(m, q.Bucket, p); err != nil {
		return err
	}
	pace := &pacer{limit: q.Bandwidth}
	for after := ""; ; {
		st, err := m.Serving()
		if err != nil {
			return err
		}
		entries, next, more, err := st.ListRaw(volume.RawListRequest{Bucket: q.Bucket, After: after, OneRow: true, Limit: bucketPage})
		if err != nil {
			return err
		}
		for i := range entries {
			if err := t.inspectName(ctx, m, st, &entries[i].Item, pace, p); err != nil {
				return err
			}
		}
		if after = next; !more {
			return nil
		}
	}
}

// expectBucket adds the versions that a mountpath holds of a bucket to the total. Not all of their bytes may be here.
func expectBucket(m *mount, bucket ais.BucketID, p InspectProgress) error {
	st, err := m.Serving()
	if err != nil {
		return err
	}
	var all ais.SlotSet
	for slot := range ais.Slots {
		all.Add(ais.Slot(slot))
	}
	usage, err := st.Usage(bucket, &all)
	p.Expect(usage.Versions+usage.DeleteMarkers, 0)
	return err
}

// inspectName reads the versions and tombstones of an item's name, page by page.
func (t *Target) inspectName(ctx context.Context, m *mount, st *volume.Store, of *volume.Item, pace *pacer, p InspectProgress) error {
	for from := (ais.Stamp{}); ; {
		page, err := st.NamePage(volume.NamePageRequest{Bucket: of.Bucket, Name: of.Name, From: from, Limit: bucketPage})
		if err != nil {
			return err
		}
		for _, it := range page.Items {
			if !it.Upload.IsZero() || it.Version.IsNull() && !from.IsZero() {
				continue
			}
			n, err := st.Verify(ctx, it)
			if ais.IsKind(err, ais.Corrupt) {
				err = t.healObject(ctx, m, &it, p)
			}
			if err != nil {
				return err
			}
			p.Done(1, n)
			if err := pace.wait(ctx, n); err != nil {
				return err
			}
		}
		if from = page.Rest; from.IsZero() {
			return nil
		}
	}
}

// healObject heals what was found of one object. The volume in which it lay is dealt with by the next inspection of the mountpath.
func (t *Target) healObject(ctx context.Context, m *mount, it *volume.Item, p InspectProgress) error {
	_, left, err := t.heal(ctx, m, t.slotOf(it.Bucket, it.Name))
	if err != nil {
		return err
	}
	lost := slices.ContainsFunc(left, func(x volume.Item) bool { return x.Name == it.Name && x.Version == it.Version })
	t.inspected.of(m.Path.ID, func(x *inspectedMount) {
		if x.found++; !lost {
			x.repaired++
		}
	})
	if lost {
		p.Lose(lostObject(it, 0))
	}
	return nil
}
