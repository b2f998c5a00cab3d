package volume

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

func (b *bench) succeeds(err error) {
	if err != nil {
		b.t.Helper()
		b.t.Fatal(err)
	}
}

func (s *source) reuse(v ais.VersionID, versioned bool) ais.VersionID {
	s.t.Helper()
	o, err := s.s.Stat(testBucket, "k", &v)
	s.succeeds(err)
	return s.do("k", func(t *Tx) (*Pending, error) { return t.Prepare(Entry{Reuse: o, Versioned: versioned}) }).Object.Version
}

// wantVersions reads the versions of "k" after everything unused has been freed, and fails if an extent has leaked.
func (b *bench) wantVersions(when string, want map[ais.VersionID][]byte) {
	b.t.Helper()
	b.settled()
	for v, data := range want {
		if got, err := readObject(b.s, testBucket, "k", &v); err != nil || !bytes.Equal(got, data) {
			b.t.Fatalf("%s: version %s: got %d bytes, %v, want %d", when, v, len(got), err, len(data))
		}
	}
}

func (b *bench) wantVersionsAfterCrash(when string, want map[ais.VersionID][]byte) {
	b.t.Helper()
	for _, rebuild := range []bool{false, true} {
		c := &bench{t: b.t, fs: b.fs.(*disk.Mem).Clone().Crash(rand.New(rand.NewPCG(1, 2)), disk.LoseAll), config: b.config, epoch: b.epoch + 1, log: b.log}
		o := c.options()
		o.Rebuild = rebuild
		s, err := Open(b.t.Context(), o)
		b.succeeds(err)
		c.run(s)
		c.wantVersions(fmt.Sprint(when, ", crashed, rebuilt ", rebuild), want)
		c.end()
	}
}

func (b *bench) rowsIn(space byte) (n int) {
	b.succeeds(b.s.forPrefix(b.s.db, []byte{space}, func(_, _ []byte) error { n++; return nil }))
	return n
}

// shareAtRandom writes, copies, amends and deletes versions of "k", and returns those that are left.
func (s *source) shareAtRandom(random *rand.Rand) map[ais.VersionID][]byte {
	live := map[ais.VersionID][]byte{}
	for step := range uint64(24) {
		all := slices.SortedFunc(maps.Keys(live), func(a, b ais.VersionID) int { return bytes.Compare(a[:], b[:]) })
		choice, versioned := random.IntN(12), random.IntN(3) > 0
		if len(all) == 0 || choice == 0 {
			data := noise(step, ais.InlineMax+1)
			if random.IntN(2) == 0 {
				s.put("k", data, versioned)
			} else {
				u := s.upload("k")
				s.part(u, 1, data[:100])
				s.part(u, 2, data[100:])
				s.complete(u, versioned, 1, 2)
			}
			o, err := s.s.Stat(testBucket, "k", nil)
			s.succeeds(err)
			live[o.Version] = data
			continue
		}
		switch v := all[random.IntN(len(all))]; {
		case choice < 6:
			data := live[v]
			live[s.reuse(v, versioned)] = data
		case choice < 10:
			s.remove("k", v)
			delete(live, v)
		case choice == 10:
			s.do("k", func(t *Tx) (*Pending, error) {
				return t.PrepareAmend(&v, func(o *ais.Object) (ais.Attributes, error) { return o.Attributes, nil })
			})
		default:
			s.succeeds(s.s.Flush())
		}
		s.wantVersions(fmt.Sprint("step ", step), live)
	}
	return live
}

func TestSharedExtentsLiveAsLongAsAnyVersion(t *testing.T) {
	for seed := range uint64(12) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			s, random := newSource(t), rand.New(rand.NewPCG(seed, 1))
			live := s.shareAtRandom(random)
			s.wantVersionsAfterCrash("home", live)

			replica := newCopy(t)
			defer replica.end()
			for _, i := range random.Perm(len(s.writes)) {
				replica.bring(s, random.IntN(2) == 0, s.writes[i]...)
			}
			replica.wantVersions("replica", live)
			replica.wantVersionsAfterCrash("replica", live)

			replica.end()
			replica.start() // its volumes are closed now
			for _, f := range replica.s.fileList() {
				if row, _ := f.known(); f.vacuumable(&row) && random.IntN(3) > 0 {
					if err := replica.s.Vacuum(t.Context(), f.id, func(int64) {}); !ais.IsKind(err, ais.NotFound) {
						replica.succeeds(err)
					}
				}
			}
			replica.wantVersionsAfterCrash("vacuumed replica", live)

			var slots ais.SlotSet
			slots.Add(s.s.opt.Slot(testBucket, "k"))
			replica.succeeds(replica.s.GiveUp(t.Context(), &slots, nil, 1))
			replica.wantNone("k")
			for v := range live {
				s.remove("k", v)
			}
			for _, b := range []*bench{s.bench, replica} {
				if b.settled(); b.rowsIn(spaceExtent)+b.rowsIn(spaceShare) > 0 {
					t.Errorf("%d extents and %d shares outlive the last version", b.rowsIn(spaceExtent), b.rowsIn(spaceShare))
				}
			}
		})
	}
}

// A backfill can bring the delete of the origin and a version that shares its extents at the same time.
func TestNoRecordIsAdoptedWhileItsExtentsAreDropped(t *testing.T) {
	s, replica := newSource(t), newCopy(t)
	defer replica.end()
	s.reuse(s.put("k", noise(1, ais.InlineMax+1), true).Object.Version, true)
	replica.bring(s, false, s.writes[0]...)
	adopted := make(chan error, 1)
	replica.succeeds(replica.s.commitFunc(func(b *batch) error {
		defer replica.s.Adopt(s.writes[1], AdoptOptions{}, func(err error) { adopted <- err })
		return b.dropNotIn([]writeOf{{s.extents[0].write, 1}}, nil)
	}))
	if err := <-adopted; ais.NounOf(err) != ais.NounPayload {
		t.Errorf("got %v, want a request for the payload", err)
	}
}

func TestDropNameKeepsTheExtentsOfANewerVersion(t *testing.T) {
	s, data := newSource(t), noise(1, ais.InlineMax+1)
	origin := s.put("k", data, true).Object
	live := map[ais.VersionID][]byte{s.reuse(origin.Version, true): data}
	s.succeeds(s.s.DropName(t.Context(), testBucket, "k", origin.Modified, nil))
	s.wantVersions("dropped", live)
	s.wantVersionsAfterCrash("dropped", live)
}

func TestReuseOfCodedExtents(t *testing.T) {
	data := noise(1, ais.ExtentMax+1)
	b, _ := packedBench(t, map[string][]byte{"k": data})
	s := &source{bench: b}
	s.reuse(ais.NullVersion, true)
	s.remove("k", ais.NullVersion)
	s.succeeds(s.s.reap(t.Context()))
	s.want("k", data)
	s.exact()
}

func (s *source) wantNoReuse(what string, o *ais.Object) {
	tx, err := s.s.Begin(s.t.Context(), testBucket, "k")
	s.succeeds(err)
	defer tx.End()
	if _, err := tx.Put(Entry{Reuse: o}); !errors.Is(err, ErrNotReusable) {
		s.t.Errorf("%s: got %v, want ErrNotReusable", what, err)
	}
}

func TestArchivingAVersionKeepsTheExtentsOfAnother(t *testing.T) {
	for archived := range 2 {
		s, data := newSource(t), noise(1, ais.InlineMax+1)
		origin := s.put("k", data, true).Object.Version
		both := []ais.VersionID{origin, s.reuse(origin, true)}
		stub := s.do("k", func(t *Tx) (*Pending, error) {
			return t.PrepareAmend(&both[archived], func(*ais.Object) (ais.Attributes, error) {
				return ais.Attributes{Archive: &ais.Archive{State: ais.ArchiveReleased, SHA256: [32]byte{1}, Locator: "tape"}}, nil
			})
		})
		s.wantNoReuse("a stub", stub.Object)
		live := map[ais.VersionID][]byte{both[1-archived]: data}
		s.wantVersions("archived", live)
		s.wantVersionsAfterCrash("archived", live)
		s.remove("k", both[1-archived])
		s.settled()
	}
}

func TestChangedSourceIsNotReused(t *testing.T) {
	s := newSource(t)
	s.wantNoReuse("inline", s.put("k", []byte("x"), false).Object)
	first, second := s.put("k", noise(1, ais.InlineMax+1), false), s.put("k", noise(2, ais.InlineMax+1), false)
	s.wantNoReuse("overwritten", first.Object)
	s.remove("k", ais.NullVersion)
	s.wantNoReuse("deleted", second.Object)
}
