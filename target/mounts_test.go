package target

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/target/internal/slots"
)

// filled is a running rig with objects, small and large ones, and what they are.
func filled(t *testing.T, n int) (*rig, *ais.Bucket, map[string][]byte) {
	t.Helper()
	r := runningRig(t)
	b := &ais.Bucket{ID: 1}
	rng := rand.New(rand.NewPCG(1, 2))
	all := map[string][]byte{}
	for i := range n {
		size := rng.IntN(3000)
		if i%25 == 0 {
			size = ais.InlineMax + rng.IntN(3*ais.ExtentMax/2)
		}
		body := make([]byte, size)
		for k := range body {
			body[k] = byte(rng.Uint32())
		}
		name := fmt.Sprint("o", i)
		r.put(b, name, body)
		all[name] = body
	}
	return r, b, all
}

func (r *rig) wantAll(b *ais.Bucket, all map[string][]byte) {
	r.t.Helper()
	for name, body := range all {
		r.want(b, name, body)
	}
	page, err := r.List(context.Background(), &ais.ListRequest{Bucket: b, Limit: 10000})
	if err != nil {
		r.t.Fatalf("list of %d names: %v", len(all), err)
	}
	if len(page.Entries) != len(all) {
		r.t.Fatalf("a list has %d names, want %d", len(page.Entries), len(all))
	}
}

func TestAttachAndDetachWhileServing(t *testing.T) {
	r, b, all := filled(t, 200)
	ctx := context.Background()
	stop, written := make(chan struct{}), make(chan map[string][]byte)
	go func() { // somebody writes all the while
		own := map[string][]byte{}
		for i := 0; ; i++ {
			select {
			case <-stop:
				written <- own
				return
			default:
			}
			name := fmt.Sprint("w", i%50)
			body := bytes.Repeat([]byte{byte(i)}, i%700)
			if _, err := r.Put(ctx, putRequest(b, name, body)); err != nil {
				t.Errorf("put %d while slots move: %v", i, err)
			}
			own[name] = body
			if got, err := r.read(b, name, nil); err != nil || !bytes.Equal(got, body) {
				t.Errorf("get of %s, just written: %d bytes, %v; want %d", name, len(got), err, len(body))
			}
		}
	}()
	id, err := r.Disks().Attach(ctx, "/mnt/d", mountpath.Main)
	if err != nil {
		t.Fatal(err)
	}
	r.awaitMoves()
	if s := r.Disks().Resilver(); s.SlotsDone == 0 || s.Objects == 0 {
		t.Errorf("after a mountpath was attached: %+v, want slots and objects moved", s)
	}
	if held := r.slotsLedBy(id); held < ais.Slots/5 || held > ais.Slots/3 {
		t.Errorf("the new one of four mountpaths has %d slots, want about a quarter", held)
	}
	a := r.disks.Disks()[r.index("/mnt/a")].Path.ID
	if err := r.Disks().Retire(ctx, a, true, false); err != nil {
		t.Fatal(err)
	}
	r.awaitGone(a)
	r.occupied.Store(1)
	if err := r.Disks().Retire(ctx, id, false, false); err != nil {
		t.Fatal(err)
	}
	r.awaitState(id, mountpath.Disabled)
	if r.occupied.Load() >= 0 {
		t.Error("a mountpath went with what others than the stores had there")
	}
	close(stop)
	for name, body := range <-written {
		all[name] = body
	}
	r.wantAll(b, all)
	if names, err := r.mem.List("/mnt/a"); err != nil || len(names) != 0 {
		t.Errorf("the detached mountpath holds %v (%v), want nothing", names, err)
	}
	if err := r.Disks().Enable(ctx, id, ""); err != nil {
		t.Fatal(err)
	}
	r.awaitMoves()
	r.wantAll(b, all)
	r.exact()
}

// slotsLedBy counts the slots that a disk serves in sync.
func (r *rig) slotsLedBy(id ais.MountpathID) (n int) {
	for _, slot := range r.scope {
		if v := r.disks.View(slot, 1); v.InSync.Has(1) && v.LeadDisk(1).Path.ID == id {
			n++
		}
	}
	return n
}

// awaitState waits until a mountpath has a state, and awaitGone until it is none of the set.
func (r *rig) awaitState(id ais.MountpathID, want mountpath.State) {
	r.t.Helper()
	for {
		changed := r.Changed()
		if m := mountOf(r.Target, id); m != nil && m.Path.State() == want {
			return
		}
		select {
		case <-changed:
		case <-r.t.Context().Done():
			r.t.Fatalf("mountpath %s is not %s", id, want)
		}
	}
}

func (r *rig) awaitGone(id ais.MountpathID) {
	r.t.Helper()
	for {
		changed := r.Changed()
		if mountOf(r.Target, id) == nil {
			return
		}
		select {
		case <-changed:
		case <-r.t.Context().Done():
			r.t.Fatalf("mountpath %s is still of the set", id)
		}
	}
}

// TestDetachByForce: a mountpath that held nothing alone is off the list at once, another one stays on it.
func TestDetachByForce(t *testing.T) {
	for copies := 1; copies <= 2; copies++ {
		r := newRig(t, 0)
		r.copies = copies
		r.start()
		b, ctx := &ais.Bucket{ID: 1}, t.Context()
		for i := range 50 {
			r.put(b, fmt.Sprint("o", i), []byte("text"))
		}
		r.awaitMoves()
		id := r.disks.Disks()[r.index("/mnt/b")].Path.ID
		if err := r.Disks().Retire(ctx, id, true, true); err != nil {
			t.Fatal(err)
		}
		if listed := mountOf(r.Target, id) != nil; listed != (copies == 1) {
			t.Errorf("%d copies: on the list %t, want %t", copies, listed, copies == 1)
		}
		if copies == 2 {
			r.awaitReady()
			for i := range 50 {
				r.want(b, fmt.Sprint("o", i), []byte("text"))
			}
		}
		r.end()
	}
}

// A target that is alone loses a disk and gets it back: what was written and deleted meanwhile stays so.
func TestDiskIsLostAndComesBack(t *testing.T) {
	r, b, all := filled(t, 150)
	ctx := context.Background()
	lost := r.disks.Disks()[r.index("/mnt/b")]
	gone := lost.Store()
	r.Disks().Fail(lost.Path.ID, errors.New("pulled out by the test"))
	r.unavailable = "/mnt/b" // so the target is never whole
	r.awaitState(lost.Path.ID, mountpath.Lost)
	r.awaitReady()
	missed := 0
	for name, body := range all {
		if !r.disks.View(r.slotOf(b.ID, name), 1).Awaited {
			r.want(b, name, body)
			continue
		}
		missed++
		s := r.slots.At(r.slotOf(b.ID, name))
		// Others were asked before, and what they had came to the disk that is lost.
		if err := s.EndLook(s.Tenure(1), slots.Key{Bucket: b.ID, Name: name}, gone, slots.Looked{All: true}); err != nil {
			t.Fatal(err)
		}
		_, err := r.read(b, name, nil)
		wantError(t, "get of what lay on the lost disk", err, ais.Unavailable, ais.NounLost)
		wantSafeAdvice(t, err)
		switch missed % 3 {
		case 0:
			r.put(b, name, []byte("new"))
			all[name] = []byte("new")
		case 1:
			r.delete(b, name, nil)
			delete(all, name)
		}
	}
	if missed < 20 {
		t.Fatalf("%d of 150 objects lay on one of three disks", missed)
	}
	if s := r.Disks().Status()[r.index("/mnt/b")]; s.Missed < missed || s.Err == nil {
		t.Errorf("status of the lost one: %+v, want at least %d slots missed", s, missed)
	}
	err := r.Disks().Retire(ctx, lost.Path.ID, true, false)
	wantError(t, "detach of a lost mountpath that others need", err, ais.Precondition, "")
	r.unavailable = ""
	if err := r.Disks().Enable(ctx, lost.Path.ID, ""); err != nil {
		t.Fatal(err)
	}
	r.awaitMoves()
	r.wantAll(b, all)
	r.exact()
}

// A disk that is back, and whose slots are to lie on one that is new: there comes together what it held and what has come since.
func TestDiskIsBackBesideANewOne(t *testing.T) {
	r, ctx, b := runningRig(t), context.Background(), &ais.Bucket{ID: 1}
	first, pairs := map[ais.Slot]string{}, map[string]string{} // names of one slot
	for i := range 2500 {
		name := fmt.Sprint("o", i)
		slot := r.slotOf(b.ID, name)
		if other, ok := first[slot]; ok {
			pairs[other] = name
		}
		first[slot] = name
	}
	all := map[string][]byte{}
	for x, y := range pairs {
		all[x], all[y] = []byte("old "+x), []byte("old "+y)
	}
	for name, body := range all {
		r.put(b, name, body)
	}
	lost := r.disks.Disks()[r.index("/mnt/b")]
	r.Disks().Fail(lost.Path.ID, errors.New("pulled out by the test"))
	r.unavailable = "/mnt/b" // so the target is never whole
	r.awaitState(lost.Path.ID, mountpath.Lost)
	r.awaitReady()
	for x := range pairs {
		all[x] = []byte("new")
		r.put(b, x, all[x])
	}
	if _, err := r.Disks().Attach(ctx, "/mnt/d", mountpath.Main); err != nil {
		t.Fatal(err)
	}
	r.unavailable = ""
	if err := r.Disks().Enable(ctx, lost.Path.ID, ""); err != nil {
		t.Fatal(err)
	}
	r.awaitMoves()
	r.wantAll(b, all)
	r.exact()
}

// A disk that takes no change of the set is out of service by the word of the set alone: what runs on it ends, too, or it could
// never come back.
func TestDiskThatTakesNoChange(t *testing.T) {
	r := runningRig(t)
	m := r.disks.Disks()[r.index("/mnt/b")]
	m.Path.Disable(errors.New("its identity cannot be written"))
	r.news.tell()
	r.awaitState(m.Path.ID, mountpath.Lost)
	for r.Disks().Enable(t.Context(), m.Path.ID, "") != nil { // until its store has ended
		<-r.Changed()
	}
}
