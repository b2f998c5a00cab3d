package volume

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"os"
	"path"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/test/testsize"
)

const halfBuiltDir = "/mp/.ais/" + rebuildName

// rebuilder opens copies of a stopped store, all in the same epoch and at the same time, so that equal rebuilds give equal bytes.
type rebuilder struct {
	t    *testing.T
	life *life
	hook disk.Hook // makes sectors unreadable; may be nil
}

// rebuildResult is what one Open has done.
type rebuildResult struct {
	state       map[string]string
	startedOver bool
	readBytes   int64 // of volumes
}

func (r rebuilder) open(ctx context.Context, mem *disk.Mem, hook disk.Hook, configure func(*Options)) (rebuildResult, error) {
	var read atomic.Int64
	mem.SetHook(func(op disk.Op) error {
		if op.Kind == disk.OpRead && isVolume(op.Name) {
			read.Add(op.Len)
		}
		for _, h := range []disk.Hook{r.hook, hook} {
			if h == nil {
				continue
			}
			if err := h(op); err != nil {
				return err
			}
		}
		return nil
	})
	defer mem.SetHook(nil)
	var log bytes.Buffer
	o := r.life.options(false)
	o.FS = mem
	o.Clock = NewClock(2, r.life.epoch+1, 1, 1)
	o.Events = nil
	o.Logger = slog.New(slog.NewTextHandler(&log, nil))
	o.watch = watch{}
	if configure != nil {
		configure(&o)
	}
	s, err := Open(ctx, o)
	if err != nil {
		return rebuildResult{}, err
	}
	result := rebuildResult{readBytes: read.Load(), state: r.stateOf(s)}
	s.closeAll()
	result.startedOver = strings.Contains(log.String(), "starting over")
	return result, nil
}

func (r rebuilder) mustOpen(mem *disk.Mem, configure func(*Options)) rebuildResult {
	r.t.Helper()
	result, err := r.open(r.t.Context(), mem, nil, configure)
	if err != nil {
		r.t.Fatal(err)
	}
	return result
}

func afterIndexFailure(o *Options) {
	o.Rebuild = true
	o.IndexBroken = true
}

// stateOf returns every row of the index, the damage, the doubts and the losses that are to be recorded.
func (r rebuilder) stateOf(s *Store) map[string]string {
	state := map[string]string{}
	err := s.forRange([]byte{0}, []byte{0xff}, func(k, v []byte) error {
		if k[0] != spaceConfirmation { // the next opening adds it
			state[fmt.Sprintf("row %x", k)] = fmt.Sprintf("%x", v)
		}
		return nil
	})
	if err != nil {
		r.t.Fatal(err)
	}
	for d := range s.damaged {
		state[fmt.Sprint("damage ", d)] = fmt.Sprint("unrecorded ", s.unrecorded[d])
	}
	for _, d := range s.Doubts().all {
		before := d.Before
		if before >= ais.MakeLSN(r.life.epoch+1, 0) { // only says that it is this opening's
			before = 0
		}
		state[fmt.Sprint("doubt ", d.Volume, d.From, d.To)] = fmt.Sprintf("%v %x %v", before, d.Slots, d.Keys)
	}
	for y := s.facts.UnwrittenLoss(); y != nil; y = s.facts.UnwrittenLoss() {
		state[fmt.Sprint("loss ", y.Volume)] = fmt.Sprintf("%v %x", y.Version, y.Slots.AppendTo(nil))
		s.facts.Apply(y, s.opt.Clock.LSN())
	}
	state["in memory"] = fmt.Sprint(s.slots.entries(), s.shards.totals(), s.taking.Load(), s.Shortfall())
	return state
}

func (r rebuilder) wantSame(when string, got, want rebuildResult) {
	r.t.Helper()
	for _, key := range slices.Concat(slices.Sorted(maps.Keys(want.state)), slices.Sorted(maps.Keys(got.state))) {
		g, inGot := got.state[key]
		w, inWant := want.state[key]
		if g != w || inGot != inWant {
			r.t.Fatalf("%s: %s is %q (present: %t), but %q (%t) after an uninterrupted rebuild", when, key, g, inGot, w, inWant)
		}
	}
}

// checkpoints rebuilds the index of a disk with a batch for each record, and returns the disk as it is after each batch.
func (r rebuilder) checkpoints(mem *disk.Mem, configure func(*Options)) (left []*disk.Mem, at []checkpoint, result rebuildResult) {
	r.t.Helper()
	result = r.mustOpen(mem, func(o *Options) {
		if configure != nil {
			configure(o)
		}
		o.watch.batchRecords = 1
		o.watch.batch = func(s *Store) {
			var c checkpoint
			if (&journal{s: s}).read(checkpointKey(), &c) != nil {
				return
			}
			if err := s.db.Flush(); err != nil {
				r.t.Error(err)
			}
			left = append(left, crashed(mem, 1, disk.LoseAll))
			at = append(at, c)
		}
	})
	return left, at, result
}

// stoppedAt returns what a crash leaves at the first checkpoint of a rebuild that matches.
func (r rebuilder) stoppedAt(mem *disk.Mem, configure func(*Options), match func(position) bool) *disk.Mem {
	r.t.Helper()
	left, at, _ := r.checkpoints(mem.Clone(), configure)
	i := slices.IndexFunc(at, func(c checkpoint) bool { return match(c.At) })
	if i < 0 {
		r.t.Fatalf("no checkpoint matches: %v", at)
	}
	return left[i]
}

// livedAndInjured returns a stopped store after a random life with crashes, for odd seeds with damage.
func livedAndInjured(t *testing.T, seed uint64) rebuilder {
	o := &ordeal{world: newWorld(t, seed)}
	o.shelf.keeps = true
	c := &script{t, o.life}
	c.must(o.boot(false, Ends{}))
	for range 3 {
		c.must(o.work())
	}
	if seed%2 == 1 {
		c.must(o.copyToReplica())
		injuries, err := o.aim(false)
		c.must(err)
		for _, x := range injuries {
			c.must(x.inflict(o.mem, o.pick))
		}
	}
	c.must(o.stop(false))
	o.mem = crashed(o.mem, seed, disk.Random) // so that later crashes find nothing unsynced in the volumes
	return rebuilder{t: t, life: o.life, hook: o.hook}
}

func TestRebuildResumesAtAnyCheckpoint(t *testing.T) {
	stages := map[stage]bool{}
	stride := 7
	if os.Getenv(longVariable) != "" {
		stride = 1
	}
	for seed := range uint64(numberFrom(t, crashPointsVariable, testsize.Pick(2, 3))) {
		r := livedAndInjured(t, seed+1)
		want := r.mustOpen(r.life.mem.Clone(), afterIndexFailure)
		left, at, _ := r.checkpoints(r.life.mem.Clone(), afterIndexFailure)
		for i, mem := range left {
			when := fmt.Sprintf("seed %d, resumed at %+v", seed+1, at[i].At)
			nearTheEnd := i >= len(left)-4
			if !nearTheEnd && i%stride != 0 && stages[at[i].At.Stage] {
				continue
			}
			if nearTheEnd || i == len(left)/2/stride*stride { // and is interrupted again
				again, _, _ := r.checkpoints(mem.Clone(), nil)
				for _, mem := range again[:min(2, len(again))] {
					r.wantSame(when+" and once more", r.mustOpen(mem, nil), want)
				}
			}
			stages[at[i].At.Stage] = true
			got := r.mustOpen(mem, nil)
			if got.startedOver {
				t.Fatalf("%s: it has started over", when)
			}
			r.wantSame(when, got, want)
		}
	}
	for _, st := range []stage{stageSurvey, stageSystems, stageLists, stageExtents, stageEntries} {
		if !stages[st] {
			t.Errorf("no rebuild was interrupted in stage %d", st)
		}
	}
}

func TestRebuildSurvivesACrashAtEverySync(t *testing.T) {
	for seed := range uint64(numberFrom(t, crashPointsVariable, testsize.Pick(1, 3))) {
		r := livedAndInjured(t, seed+11)
		want := r.mustOpen(r.life.mem.Clone(), afterIndexFailure)
		mem := r.life.mem.Clone()
		(&script{t, r.life}).must(removeDir(mem, "/mp/.ais/index"))
		var mu sync.Mutex
		left := map[string]*disk.Mem{}
		rng := rand.New(rand.NewPCG(seed, 7))
		crash := func(op disk.Op) error {
			if op.Kind != disk.OpSync && op.Kind != disk.OpSyncDir && op.Kind != disk.OpRename {
				return nil
			}
			mu.Lock()
			defer mu.Unlock()
			mode := []disk.CrashMode{disk.LoseAll, disk.KeepAll, disk.Random}[rng.IntN(3)]
			left[fmt.Sprintf("seed %d, crash %d before %s %s", seed+11, len(left), op.Kind, op.Name)] = crashed(mem, rng.Uint64(), mode)
			return nil
		}
		_, err := r.open(t.Context(), mem, crash, func(o *Options) {
			o.Config.FlushBytes = 1 << 20
			o.watch.batchRecords = 5
		})
		if err != nil {
			t.Fatal(err)
		}
		for when, mem := range left {
			r.wantSame(when, r.mustOpen(mem, nil), want)
		}
	}
}

// severalVolumes returns a stopped store with eight sealed volumes of small objects, and the places of their first objects.
func severalVolumes(t *testing.T) (rebuilder, []place) {
	c := newScript(t)
	var firsts []place
	for v := range 8 {
		for i := range 10 {
			c.put(fmt.Sprintf("%d/%d", v, i), noise(uint64(10*v+i), 60_000))
		}
		firsts = append(firsts, c.placeOf(fmt.Sprintf("%d/0", v)))
		c.sealVolume()
	}
	c.must(c.stop(true))
	return rebuilder{t: t, life: c.life}, firsts
}

// Nothing here flushes but the rebuild itself.
func TestRestartLosesABoundedPartOfARebuild(t *testing.T) {
	r, firsts := severalVolumes(t)
	want := r.mustOpen(r.life.mem.Clone(), afterIndexFailure)
	const flushBytes = 1 << 20
	const volumeBytes = 1 << 20
	// A resumed rebuild reads the header and the footer of each volume again.
	left, _, _ := r.checkpoints(r.life.mem.Clone(), afterIndexFailure)
	fixedBytes := r.mustOpen(left[len(left)-1], nil).readBytes
	if fixedBytes > want.readBytes/2 {
		t.Fatalf("a finished rebuild of %d volumes reads %d bytes to resume, and a whole one %d", len(firsts), fixedBytes, want.readBytes)
	}
	for _, percent := range []int{20, 60, 90} {
		mem := r.life.mem.Clone()
		ctx, stop := context.WithCancel(t.Context())
		var before, after Progress
		var readBefore int64
		_, err := r.open(ctx, mem, func(op disk.Op) error {
			if op.Kind == disk.OpRead && isVolume(op.Name) {
				readBefore += op.Len
			}
			if before.Percent() >= percent {
				stop()
			}
			return nil
		}, func(o *Options) {
			afterIndexFailure(o)
			o.Config.FlushBytes = flushBytes
			o.Progress = &before
		})
		stop()
		if !ais.IsKind(err, ais.Canceled) {
			t.Fatalf("at %d %%: got %v, want a canceled rebuild", percent, err)
		}
		lowest := 100
		got := r.mustOpen(crashed(mem, 1, disk.LoseAll), func(o *Options) {
			o.Progress = &after
			o.watch.batch = func(*Store) { lowest = min(lowest, after.Percent()) }
		})
		r.wantSame(fmt.Sprintf("stopped at %d %%", percent), got, want)
		if twice := readBefore + got.readBytes - want.readBytes; twice > fixedBytes+flushBytes+volumeBytes {
			t.Errorf("stopped at %d %%: %d of %d bytes were read twice", percent, twice, want.readBytes)
		}
		if !after.Rebuilds() || lowest < percent-10 || lowest > percent+5 || after.Steps() <= before.Steps() {
			t.Errorf("stopped at %d %% after %d steps: went on at %d %%, and ended after %d", percent, before.Steps(), lowest, after.Steps())
		}
	}
}

func inEntries(at position) bool { return at.Stage == stageEntries && at.Item == 2 && at.Offset > 0 }

func TestRebuildStartsOverAfterAChange(t *testing.T) {
	r, firsts := severalVolumes(t)
	c := &script{t, r.life}
	flip := func(mem *disk.Mem, p place) { c.must(mem.Corrupt(volumePath(p.Volume), p.Off+20, 1)) }
	flip(c.mem, firsts[1])
	flipAll := func(prefix, suffix string) func(*disk.Mem) {
		return func(mem *disk.Mem) {
			names, err := mem.List(halfBuiltDir)
			c.must(err)
			for _, name := range names {
				size, err := mem.Stat(path.Join(halfBuiltDir, name))
				c.must(err)
				begun := size > 10 // a compaction may only just have created the file
				if begun && strings.HasPrefix(name, prefix) && strings.HasSuffix(name, suffix) {
					c.must(mem.Corrupt(path.Join(halfBuiltDir, name), 10, 1))
				}
			}
		}
	}
	stopped := r.stoppedAt(c.mem, afterIndexFailure, inEntries)
	for name, change := range map[string]func(*disk.Mem){
		"a volume is removed":     func(mem *disk.Mem) { c.must(mem.Remove(volumePath(firsts[0].Volume))) },
		"a volume is cut":         func(mem *disk.Mem) { c.must(mem.Truncate(volumePath(firsts[0].Volume), firsts[0].Off+firsts[0].Size)) },
		"a volume is restored":    func(mem *disk.Mem) { flip(mem, firsts[1]) },
		"a volume is damaged":     func(mem *disk.Mem) { flip(mem, firsts[5]) },
		"its tables are damaged":  flipAll("", ".sst"),
		"its manifest is damaged": flipAll("MANIFEST", ""),
		"another release has run": func(mem *disk.Mem) { writeBeside(t, r.life, mem) },
	} {
		mem := stopped.Clone()
		change(mem)
		without := mem.Clone()
		c.must(removeDir(without, halfBuiltDir))
		got := r.mustOpen(mem, nil)
		if !got.startedOver {
			t.Errorf("%s: the rebuild has not started over", name)
		}
		r.wantSame(name, got, r.mustOpen(without, nil))
	}
}

// writeBeside stores an object as a release would that leaves a half-built index alone, and then loses its own index.
func writeBeside(t *testing.T, l *life, mem *disk.Mem) {
	c := (&script{t, l}).after(disk.KeepAll)
	c.mem = mem
	c.must(mem.Rename(halfBuiltDir, "/mp/aside"))
	c.reopen(false)
	c.put("0/0", []byte("newer"))
	c.must(c.stop(true))
	c.must(removeDir(mem, "/mp/.ais/index"))
	c.must(mem.Rename("/mp/aside", halfBuiltDir))
}

// The survey has read a record which the last stage could not, and the rebuild stops before it has noticed.
func TestRebuildDoesNotResumeBehindAMissedRecord(t *testing.T) {
	r, firsts := severalVolumes(t)
	c := &script{t, r.life}
	want := r.mustOpen(c.mem.Clone(), afterIndexFailure)
	mem := r.stoppedAt(c.mem, afterIndexFailure, inEntries)
	missed := firsts[5]
	c.must(mem.Corrupt(volumePath(missed.Volume), missed.Off+20, 1))
	left := r.stoppedAt(mem, nil, func(at position) bool { return at.Item == 5 && at.Offset > missed.Off })
	c.must(left.Corrupt(volumePath(missed.Volume), missed.Off+20, 1))
	r.wantSame("the record is readable again", r.mustOpen(left, nil), want)
}

func TestInterruptedRebuildOfASoundIndex(t *testing.T) {
	r, _ := severalVolumes(t)
	onRequest := func(o *Options) { o.Rebuild = true }
	want := r.mustOpen(r.life.mem.Clone(), onRequest)
	stopped := r.stoppedAt(r.life.mem, onRequest, inEntries)

	got := r.mustOpen(stopped.Clone(), onRequest)
	r.wantSame("asked again", got, want)
	if got.startedOver || got.readBytes > want.readBytes*2/3 {
		t.Errorf("asked again, the rebuild has read %d of %d bytes, want it to resume", got.readBytes, want.readBytes)
	}

	var progress Progress
	r.mustOpen(stopped, func(o *Options) { o.Progress = &progress })
	if _, err := stopped.List(halfBuiltDir); err == nil || progress.Rebuilds() {
		t.Errorf("a start rebuilds (%t) or keeps the half-built index (%t), want only the old index", progress.Rebuilds(), err == nil)
	}
}

func TestRebuildOfALiveCopyResumes(t *testing.T) {
	c := newLoneScript(t, 1)
	shard := c.storeCoded()
	copied := c.beginCopy().finish()
	c.must(c.stop(false))
	for _, dir := range []string{"/", "/mp", storeDir} {
		c.must(copied.to.SyncDir(dir))
	}
	r := rebuilder{t: t, life: c.life}
	set, _ := shard.Shard()
	withoutSet := func(o *Options) { o.HasSet = func(id ais.SetID) bool { return id != set } }
	want := r.mustOpen(copied.to.Clone(), withoutSet)
	left, at, _ := r.checkpoints(copied.to.Clone(), withoutSet)
	for i, mem := range left {
		got := r.mustOpen(mem, withoutSet)
		r.wantSame(fmt.Sprintf("resumed at %+v", at[i].At), got, want)
		if got.startedOver {
			t.Errorf("at %+v: it has started over", at[i].At)
		}
	}
	stopped := r.stoppedAt(copied.to, withoutSet, func(at position) bool { return at.Stage == stageEntries })
	if !r.mustOpen(stopped, nil).startedOver {
		t.Error("the rebuild has resumed, although the missing shards were restored meanwhile")
	}
}

// Without write lists, a COMMIT is read again when a newer version replaces it. No survey has that damage.
func TestResumedRebuildKeepsDamageThatAStepHasFound(t *testing.T) {
	c := newScript(t)
	c.completeUpload("k", c.uploadOf("k"))
	commit := c.placeOf("k")
	c.sealVolume()
	c.put("k", []byte("newer"))
	c.must(c.stop(true))
	r := rebuilder{t: t, life: c.life}
	failed := false
	r.hook = func(op disk.Op) error {
		if op.Kind != disk.OpRead || op.Name != volumePath(commit.Volume) {
			return nil
		}
		isRetry := failed
		failed = op.Off == commit.Off && op.Len == commit.Size && !isRetry
		if failed || isRetry {
			return syscall.EIO
		}
		return nil
	}
	withoutLists := func(o *Options) { o.WriteLists = nil }
	left, at, want := r.checkpoints(c.mem.Clone(), func(o *Options) {
		afterIndexFailure(o)
		withoutLists(o)
	})
	if want.state[fmt.Sprint("loss ", commit.Volume)] == "" {
		t.Fatal("the rebuild has not found the damage")
	}
	for i, mem := range left {
		r.wantSame(fmt.Sprintf("resumed at %+v", at[i].At), r.mustOpen(mem, withoutLists), want)
	}
}

// Only files of a real filesystem have births.
func TestReplacedVolumeChangesTheInputsOfARebuild(t *testing.T) {
	b := newBench(t, disk.NewMem(disk.Options{}))
	b.epoch++
	o := b.options()
	o.FS = disk.OS()
	o.Dir = t.TempDir()
	c := &script{t: t}
	s, err := Open(t.Context(), o)
	c.must(err)
	b.run(s)
	b.put("k", []byte("value"))
	b.end()
	before, err := s.digestInputs(t.Context())
	c.must(err)
	name := s.fileList()[0].path
	content, err := o.FS.ReadFile(name)
	c.must(err)
	original, err := disk.BirthOf(o.FS, name)
	c.must(err)
	for birth := original; birth == original; { // the clock of a filesystem is coarse
		c.must(o.FS.WriteFileSync(name, content))
		birth, err = disk.BirthOf(o.FS, name)
		c.must(err)
	}
	after, err := s.digestInputs(t.Context())
	c.must(err)
	if after == before {
		t.Error("a rebuild would resume after a volume was replaced by a file of the same size")
	}
}
