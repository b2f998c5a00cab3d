package recode

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/xact/pack"
)

func thorough() pack.CompactRequest { return pack.CompactRequest{Thorough: true} }

func inBubble(t *testing.T, sets int, test func(t *testing.T, r *rig)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) { test(t, newRig(t, sets)) })
}

func (r *rig) volumeBytes() (bytes int64) {
	for _, x := range r.targets {
		for _, v := range x.store.Volumes() {
			if !v.ID.Coded() {
				bytes += v.Live
			}
		}
	}
	return bytes
}

func TestCompactionNeedsRoomForOneSet(t *testing.T) {
	inBubble(t, 4, func(t *testing.T, r *rig) {
		r.delete(everyThird)
		r.capacity = r.used() * 5 / 4
		r.must(r.compact(thorough()))
		r.wantCompact("after one pass")
		if copied := r.volumeBytes(); copied >= objectSize || r.grown {
			t.Errorf("%d bytes are in volumes; a set was stored as a growing one: %t", copied, r.grown)
		}
		r.check("after one pass")
		for _, x := range r.targets {
			x.stop()
			x.open(true)
		}
		r.check("after the indexes were rebuilt")

		before := r.Led()
		if r.must(r.compact(thorough())); !slices.Equal(r.Led(), before) {
			t.Errorf("compact sets were replaced: %v, then %v", before, r.Led())
		}
		r.delete(func(int) bool { return true })
		r.capacity = 0
		if r.must(r.compact(thorough())); r.used() != 0 {
			t.Errorf("%d bytes are left after everything was deleted", r.used())
		}
	})
}

func TestSparseSetsAreMerged(t *testing.T) {
	inBubble(t, 4, func(t *testing.T, r *rig) {
		r.delete(func(i int) bool { return i%12 > 0 })
		if r.must(r.compact(thorough())); len(r.sets) != 1 {
			t.Errorf("got %d sets, want 1", len(r.sets))
		}
		r.wantCompact("after merging")
		r.check("after merging")
	})
}

func TestASetIsNotReplacedByOneAsLarge(t *testing.T) {
	inBubble(t, 1, func(t *testing.T, r *rig) {
		r.delete(func(i int) bool { return i > 1 })
		r.must(r.compact(thorough()))
		r.delete(func(i int) bool { return i > 0 }) // one object needs bodies as large as two
		before := r.Led()
		if r.must(r.compact(pack.CompactRequest{})); !slices.Equal(r.Led(), before) {
			t.Errorf("got the sets %v, want %v", r.Led(), before)
		}
		r.owner.look(t.Context())
		if reason, _ := r.owner.Due(); reason != "" {
			t.Errorf("the set is still due: %s", reason)
		}
	})
}

// No store ever refers to the new set, so none announces its release.
func TestASetWhoseObjectsAreDeletedWhileItIsMadeIsFreed(t *testing.T) {
	inBubble(t, 1, func(t *testing.T, r *rig) {
		r.delete(everyThird)
		r.encoded = func() { r.delete(func(i int) bool { return !everyThird(i) }) }
		if r.must(r.compact(thorough())); r.made != 2 {
			t.Fatalf("%d sets were made, want 2", r.made)
		}
		if r.owner.look(t.Context()); r.used() != 0 {
			t.Errorf("the sets %v are left after a survey", r.Led())
		}
	})
}

func TestWithoutRoomNothingChanges(t *testing.T) {
	inBubble(t, 2, func(t *testing.T, r *rig) {
		r.delete(everyThird)
		r.capacity = r.used()
		if err := r.compact(thorough()); !ais.IsKind(err, ais.Exhausted) || r.used() != r.capacity || r.volumeBytes() >= objectSize {
			t.Errorf("got %v, with %d bytes in sets and %d in volumes", err, r.used(), r.volumeBytes())
		}
		r.check("after the refusal")
	})
}

// Each call of a pass is lost once, before or after it takes effect, together with all that follow it. The owner then
// forgets everything, and the stores restart.
func TestAnInterruptedPassIsFinishedByTheNext(t *testing.T) {
	for _, route := range []string{listCall.Path, repointCall.Path, leaveCall.Path, freeCall.Path} {
		for _, delivered := range []bool{false, true} {
			t.Run(fmt.Sprint(route, " delivered ", delivered), func(t *testing.T) {
				inBubble(t, 2, func(t *testing.T, r *rig) {
					r.delete(everyThird)
					broken := false
					r.fault = func(to ais.NodeID, called string) (bool, error) {
						hit := called == route && to == 2
						if broken = broken || hit; hit || broken && called != route {
							return hit && delivered, ais.Errorf(ais.Unavailable, "lost")
						}
						return true, nil
					}
					if err := r.compact(thorough()); err == nil {
						t.Fatal("the interrupted pass has not failed")
					}
					r.fault, r.owner.known = nil, nil
					for i, x := range r.targets {
						x.stop()
						x.open(i == 0)
					}
					r.check("after the interruption")
					for range 2 { // the second frees the set of the interrupted attempt
						r.must(r.compact(thorough()))
					}
					r.wantCompact("in the end")
					r.check("in the end")
				})
			})
		}
	}
}

func TestNoSetIsBegunBeforeTheLastIsFreed(t *testing.T) {
	inBubble(t, 3, func(t *testing.T, r *rig) {
		r.delete(everyThird)
		r.Apply(control.ConfigSet{Values: map[string]string{string(control.ECSetSize): "1MiB"}})
		r.fault = func(to ais.NodeID, route string) (bool, error) {
			if to == 3 && route == leaveCall.Path {
				return false, ais.Errorf(ais.Unavailable, "lost")
			}
			return true, nil
		}
		for range 3 {
			if err := r.compact(thorough()); err == nil || len(r.sets) != 4 {
				t.Fatalf("got %v and %d sets, want an error and 4", err, len(r.sets))
			}
		}
	})
}

func TestNoRowPointsIntoAnIncompleteSet(t *testing.T) {
	inBubble(t, 1, func(t *testing.T, r *rig) {
		r.delete(everyThird)
		old := r.Led()[0]
		r.lacking = 1
		if err := r.compact(thorough()); err == nil || !r.has(old) {
			t.Errorf("got %v and the sets %v, want an error and %s kept", err, r.Led(), old)
		}
	})
}

func TestDamageIsNotEncodedAgain(t *testing.T) {
	inBubble(t, 3, func(t *testing.T, r *rig) {
		r.delete(everyThird)
		damaged := r.Led()[0]
		for _, body := range r.sets[damaged] {
			for off := objectSize / 2; off < len(body); off += objectSize {
				body[off] ^= 1
			}
		}
		before := r.used()
		if err := r.compact(thorough()); !ais.IsKind(err, ais.Corrupt) || !r.has(damaged) || r.used() >= before {
			t.Errorf("got %v and the sets %v; want kind Corrupt, %s kept, and the others compacted", err, r.Led(), damaged)
		}
	})
}

func TestSetsStayWhileTheyCouldNotBeFreed(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*rig)
		want    error
	}{
		"a node is down": {func(r *rig) {
			r.Apply(control.NodeState{Changes: []cmap.StateChange{{ID: 3, State: cmap.Down}}})
		}, pack.ErrCannotFree},
		"a node that is out needs it":  {func(r *rig) { r.outNeeds = true }, pack.ErrCannotFree},
		"a disk is away":               {func(r *rig) { r.targets[2].unsure = true }, pack.ErrCannotFree},
		"its home is still committing": {func(r *rig) { r.targets[1].planned = r.Led()[0] }, nil},
	} {
		inBubble(t, 1, func(t *testing.T, r *rig) {
			r.delete(everyThird)
			before := r.Led()
			c.prepare(r)
			if err := r.compact(thorough()); !errors.Is(err, c.want) || !slices.Equal(r.Led(), before) {
				t.Errorf("%s: got %v and the sets %v, want %v and %v", name, err, r.Led(), c.want, before)
			}
		})
	}
}

func TestSetsAreCompactedWhileANodeIsOut(t *testing.T) {
	inBubble(t, 1, func(t *testing.T, r *rig) {
		r.delete(everyThird)
		before := r.Led()[0]
		r.Join(4, control.Level)
		r.Apply(control.NodeState{Changes: []cmap.StateChange{{ID: 4, State: cmap.Out}}})
		if err := r.compact(thorough()); err != nil || slices.Contains(r.Led(), before) {
			t.Errorf("got %v and the sets %v, want %v replaced", err, r.Led(), before)
		}
	})
}

func TestATooSmallClusterCopiesOutOnlyWhatGainsSpace(t *testing.T) {
	inBubble(t, 2, func(t *testing.T, r *rig) {
		r.tooFew = true
		r.delete(func(i int) bool { return i < 11 || everyThird(i) })
		want := r.Led()[1:]
		if r.must(r.compact(thorough())); !slices.Equal(r.Led(), want) {
			t.Errorf("got the sets %v, want %v", r.Led(), want)
		}
		r.check("after copying out")
	})
}

func TestConversions(t *testing.T) {
	inBubble(t, 2, func(t *testing.T, r *rig) {
		before := r.Led()
		r.setPolicy("ec=1+2")
		if r.must(r.compact(thorough())); !slices.Equal(r.Led(), before) {
			t.Errorf("a vacuum has changed the shape during the conversion: %v", r.Led())
		}
		r.must(r.compact(pack.CompactRequest{Convert: r.bucket.ID}))
		if got := r.Led(); len(got) != 1 || shapeOf(got[0]) != (shape{1, 2}) || !r.grown || r.volumeBytes() >= objectSize {
			t.Errorf("got the sets %v, growing %t, and %d bytes in volumes", got, r.grown, r.volumeBytes())
		}
		r.check("with another code")
		r.setPolicy("copies=3")
		if r.must(r.compact(pack.CompactRequest{Convert: r.bucket.ID})); r.used() != 0 {
			t.Errorf("the sets %v are left", r.Led())
		}
		r.check("as copies")
	})
}

func TestGarbageBecomesDueByItself(t *testing.T) {
	inBubble(t, 1, func(t *testing.T, r *rig) {
		go r.owner.Run(t.Context())
		dueAfter := func(d time.Duration) bool {
			r.must(flow.Sleep(t.Context(), d))
			synctest.Wait()
			reason, _ := r.owner.Due()
			return reason != ""
		}
		r.delete(func(i int) bool { return i < 2 })
		if dueAfter(3 * idleAfter) {
			t.Error("a sixth of garbage is due")
		}
		if r.delete(func(i int) bool { return i < 6 }); !dueAfter(surveyMost) {
			t.Error("garbage above vacuum.garbage is not due")
		}
		if r.must(r.compact(pack.CompactRequest{})); dueAfter(3 * idleAfter) {
			t.Error("the new set is due")
		}
	})
}

func TestReplicasInTwoSetsComeTogether(t *testing.T) {
	inBubble(t, 1, func(t *testing.T, r *rig) {
		r.delete(everyThird)
		r.fault = func(to ais.NodeID, route string) (bool, error) {
			if to == 2 && route == repointCall.Path {
				return false, ais.Errorf(ais.Unavailable, "lost")
			}
			return true, nil
		}
		if err := r.compact(thorough()); err == nil {
			t.Fatal("the interrupted pass has not failed")
		}
		r.fault, r.targets[0].planned = nil, r.Led()[1] // the next pass leaves the new set alone, as if another node owned it
		r.must(r.compact(thorough()))
		r.targets[0].planned, r.capacity = 0, 0
		r.must(r.compact(thorough()))
		r.wantCompact("without room for a further set")
		r.check("in the end")
	})
}

func TestAConversionSaysWhichSetItWaitsFor(t *testing.T) {
	inBubble(t, 2, func(t *testing.T, r *rig) {
		busy := r.Led()[0]
		r.setPolicy("ec=1+2")
		r.targets[1].planned = busy
		err := r.compact(pack.CompactRequest{Convert: r.bucket.ID})
		if !errors.Is(err, pack.ErrCannotFree) || !strings.Contains(err.Error(), busy.String()) || !strings.Contains(err.Error(), ais.NodeID(2).String()) {
			t.Errorf("got %v, want a wait for set %s on node 2", err, busy)
		}
		if got := r.Led(); len(got) != 2 || shapeOf(got[1]) != (shape{1, 2}) {
			t.Errorf("got the sets %v, want the other one converted meanwhile", got)
		}
		r.targets[1].planned = 0
		if r.must(r.compact(pack.CompactRequest{Convert: r.bucket.ID})); r.has(busy) {
			t.Errorf("set %s is left", busy)
		}
	})
}

// After the loss of a disk, repairs take all the space that they may.
func TestCopyingOutThatGainsSpaceUsesTheReserve(t *testing.T) {
	inBubble(t, 1, func(t *testing.T, r *rig) {
		r.tooFew = true
		r.delete(func(i int) bool { return i > 1 })
		for _, x := range r.targets {
			account := x.store.Space()
			r.must(account.Refresh())
			repairs, err := account.Reserve(space.System, account.Free()-account.Reserved()/2, "repairs")
			r.must(err)
			defer repairs.Release()
		}
		if err := r.compact(thorough()); err != nil || len(r.sets) > 0 {
			t.Errorf("got %v and the sets %v, want none", err, r.Led())
		}
		r.check("after copying out")
	})
}

func TestADownloadKeepsOnlyItsOwnSet(t *testing.T) {
	inBubble(t, 3, func(t *testing.T, r *rig) {
		r.Apply(control.ConfigSet{Values: map[string]string{string(control.ECSetSize): "1MiB"}})
		r.delete(everyThird)
		old, read := r.Led(), make(chan error)
		r.stall = make(chan struct{})
		resume := r.stall
		go func() {
			_, err := r.targets[1].store.Stat(r.bucket.ID, "1", nil)
			read <- err
		}()
		synctest.Wait()
		if err := r.compact(thorough()); err != nil || !r.has(old[0]) || r.has(old[1]) || r.has(old[2]) {
			t.Errorf("got %v and the sets %v, want only the first of %v kept", err, r.Led(), old)
		}
		close(resume)
		r.must(errors.Join(<-read, r.compact(thorough())))
		r.wantCompact("after the download")
	})
}

func TestInterimSetsWaitUntilTheClusterIsLargeEnough(t *testing.T) {
	inBubble(t, 2, func(t *testing.T, r *rig) {
		before := r.Led()
		q := thorough()
		q.Done = func(int64, int64) {}
		checks := 0
		q.Check = func(context.Context, ais.SetID) error {
			checks++
			return ais.Errorf(ais.Precondition, "too few disks")
		}
		p := &pass{Recoder: r.owner, q: q, rules: r.owner.rules(q)}
		p.rules.buckets = func(ais.BucketID) (bucket, bool) { return bucket{shape: shape{3, 1}, copies: 3}, true }
		r.must(p.compactAll(t.Context()))
		if !slices.Equal(r.Led(), before) || checks != 1 || p.skipped != nil {
			t.Errorf("got the sets %v after %d checks, want %v after one: %v", r.Led(), checks, before, p.skipped)
		}
	})
}

func TestErasingReplacesExactlyTheSetsWithDeletedRecords(t *testing.T) {
	erase := pack.CompactRequest{Thorough: true, Erase: true}
	for name, deleted := range map[string]func(r *rig) func(int) bool{
		"one object": func(*rig) func(int) bool { return func(i int) bool { return i == 0 } },
		"all objects of a shard, which the stores then release": func(r *rig) func(int) bool {
			first := r.sets[r.Led()[0]][0]
			return func(i int) bool { return bytes.Contains(first, r.objects[fmt.Sprint(i)]) }
		},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, 2, func(t *testing.T, r *rig) {
				before := r.Led()
				if r.must(r.compact(erase)); !slices.Equal(r.Led(), before) {
					t.Fatalf("sets without deleted records were replaced: %v, then %v", before, r.Led())
				}
				contents := maps.Clone(r.objects)
				r.delete(deleted(r))
				for _, x := range r.targets {
					for _, g := range x.store.Garbage() {
						r.must(x.store.Vacuum(t.Context(), g.Volume, func(int64) {}))
					}
				}
				r.must(r.compact(erase))
				r.check("after erasing")
				for key, content := range contents {
					found := false
					for _, bodies := range r.sets {
						found = found || slices.ContainsFunc(bodies, func(body []byte) bool { return bytes.Contains(body, content) })
					}
					if found != (r.objects[key] != nil) {
						t.Errorf("object %s is in a shard: %v", key, found)
					}
				}
				if kept := slices.DeleteFunc(r.Led(), func(set ais.SetID) bool { return !slices.Contains(before, set) }); len(kept) != 1 {
					t.Errorf("%d of the two sets have stayed, want one", len(kept))
				}
			})
		})
	}
}
