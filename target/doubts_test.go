package target

import (
	"bytes"
	"errors"
	"path"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// damageAndLoseIndex flips a bit in the last record of a mountpath that has some text. The target has ended.
func (r *rig) damageAndLoseIndex(dir, text string) {
	r.t.Helper()
	volumes := path.Join(dir, ".ais/volumes")
	names, err := r.mem.List(volumes)
	for _, name := range names {
		content, readErr := r.mem.ReadFile(path.Join(volumes, name))
		if at := bytes.LastIndex(content, []byte(text)); at >= 0 {
			readErr = r.mem.Corrupt(path.Join(volumes, name), int64(at), 1)
		}
		err = errors.Join(err, readErr)
	}
	if err = errors.Join(err, disk.PebbleFS(r.mem).RemoveAll(path.Join(dir, ".ais/index"))); err != nil {
		r.t.Fatal(err)
	}
}

func (r *rig) wantInDoubt(what string, err error) {
	r.t.Helper()
	if ais.NounOf(err) != ais.NounLost || !strings.Contains(err.Error(), "ais storage mountpath accept-loss") {
		r.t.Errorf("%s: got %v, want an error that names the command", what, err)
	}
}

func TestKeysInDoubtFailUntilTheLossIsAccepted(t *testing.T) {
	for _, headVerifies := range []bool{false, true} {
		r := newRig(t, 0)
		r.start()
		b := &ais.Bucket{ID: 1}
		on := r.of(b, "hit")
		p := r.paths.Paths()[on]
		earlier, later, parts := r.nameOn(b, on, "earlier"), r.nameOn(b, on, "later"), r.nameOn(b, on, "parts")
		r.put(b, "hit", []byte("old"))
		r.put(b, earlier, []byte("e"))
		r.put(b, "hit", []byte("the new value"))
		r.put(b, later, []byte("l"))
		r.mem = r.mem.Clone()
		r.end()
		if headVerifies {
			r.damageAndLoseIndex(p.Dir, "the new value")
		} else {
			r.damageAndLoseIndex(p.Dir, "hit")
		}

		r.unavailable = "no disk, but the target does not get in sync"
		r.start()
		_, err := r.read(b, "hit", nil)
		r.wantInDoubt("the overwritten key", err)
		_, err = r.List(t.Context(), &ais.ListRequest{Bucket: b, Limit: 10})
		r.wantInDoubt("a listing", err)
		r.want(b, later, []byte("l"))
		if headVerifies {
			r.want(b, earlier, []byte("e"))
			if page, err := r.List(t.Context(), &ais.ListRequest{Bucket: b, Prefix: "later", Limit: 10}); err != nil || len(page.Entries) != 1 {
				t.Errorf("a listing of other keys: got %+v, %v", page, err)
			}
		} else {
			_, err = r.read(b, earlier, nil)
			r.wantInDoubt("an earlier key", err)
		}

		r.put(b, "hit", []byte("again"))
		u := r.createUpload(b, parts)
		r.putPart(b, u, 1, 1, 'p')
		if _, err := r.Complete(t.Context(), completion(b, u, [2]byte{1, 'p'})); err != nil {
			t.Errorf("a new multipart upload: %v", err)
		}
		r.end()
		r.start()
		r.want(b, "hit", []byte("again"))
		r.want(b, parts, []byte("p"))
		r.want(b, later, []byte("l"))

		if err := r.Disks().AcceptLoss(p.ID); err != nil {
			t.Fatal(err)
		}
		r.unavailable = ""
		r.awaitReady()
		r.want(b, earlier, []byte("e"))
		wantError(t, "a second acceptance", r.Disks().AcceptLoss(p.ID), ais.Precondition, "")
		r.end()
	}
}

func TestAnotherReplicaEndsTheDoubts(t *testing.T) {
	r := newRig(t, 0)
	r.copies = 2
	r.start()
	b := &ais.Bucket{ID: 1}
	on := r.of(b, "hit")
	r.put(b, "hit", []byte("old"))
	r.put(b, "hit", []byte("new"))
	r.put(b, r.nameOn(b, on, "later"), nil)
	p := r.paths.Paths()[on]
	r.mem = r.mem.Clone()
	r.end()
	r.damageAndLoseIndex(p.Dir, "hit")
	r.start()
	defer r.end()
	r.want(b, "hit", []byte("new"))
	for changed := r.Changed(); r.Stores()[p.ID].Doubts().Count() > 0; changed = r.Changed() {
		select {
		case <-changed:
		case <-t.Context().Done():
			t.Fatal("the doubts remain")
		}
	}
}
