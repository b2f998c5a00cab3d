package target

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/retain"
	"github.com/ais/ais/test/testsize"
)

func (s *script) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

const testUndo = time.Hour

// keepVersions gives the bucket versioning and undo.
func (s *script) keepVersions() {
	b := *s.b
	b.Versioning = ais.VersioningEnabled
	b.Properties = map[string]string{ais.PropertyUndo: strconv.FormatInt(testUndo.Milliseconds(), 10)}
	s.b = &b
}

// beyondUndo is a time of writes that undo no longer protects.
func beyondUndo() int64 { return time.Now().Add(-2 * testUndo).UnixMilli() }

func (s *script) putVersions(home ais.NodeID, count int) (ids []ais.VersionID) {
	s.t.Helper()
	for range count {
		q := putRequest(s.b, s.key, content("version", 20))
		q.ModifiedUnix = beyondUndo()
		o, err := s.nodes[home].target.Put(s.ctx, q)
		s.must(err)
		ids = append(ids, o.Version)
	}
	return ids
}

// rowsAndFetches counts the rows of names that all stores read, and the fetches between nodes, while do runs.
func (s *script) rowsAndFetches(do func()) int64 {
	s.links.fetchDelay.Store(1) // so that fetches are counted
	count := func() int64 {
		n := s.links.fetches.Load()
		for _, node := range s.nodes {
			for _, st := range node.target.disks.Stores() {
				n += st.NameRowsRead()
			}
		}
		return n
	}
	before := count()
	do()
	return count() - before
}

// costsOfVersions returns the cost of each request for a key with so many versions, half of which its home has missed.
func costsOfVersions(t *testing.T, count int) map[string]int64 {
	costs := map[string]int64{}
	runScript(t, 3, 2, func(s *script) {
		s.keepVersions()
		measure := func(name string, do func() error) {
			costs[name] = s.rowsAndFetches(func() {
				if err := do(); err != nil {
					t.Fatalf("%s with %d versions: %v", name, count, err)
				}
			})
		}
		get := func(id ais.NodeID) func() error {
			return func() error { _, err := s.readAt(s.ctx, id, s.b, s.key); return err }
		}
		ids := s.putVersions(3, count/2)
		s.sleep(2 * stableEvery)
		_, err := s.nodes[3].target.Put(s.ctx, putRequest(s.b, s.sibling, nil)) // the slot has an uncommitted write
		s.must(err)
		measure("GET on a replica", get(2))

		s.kill(3)
		s.fill(false)
		ids = append(ids, s.putVersions(2, count/2)...)
		s.sleep(2 * stableEvery)
		s.revive(3)
		home := s.nodes[3].target
		list := func(r ais.ListRequest) func() error {
			r.Bucket, r.Prefix, r.Limit = s.b, s.key, 5
			return func() error { _, err := home.list(s.ctx, s.Newest().Version(), &r); return err }
		}
		remove := func(r ais.DeleteRequest) func() error {
			r.Bucket, r.Name = s.b, s.key
			return func() error { _, err := home.Delete(s.ctx, &r); return err }
		}
		missed := ids[count*3/4]
		measure("listing", list(ais.ListRequest{}))
		measure("HEAD", func() error { _, err := home.Stat(s.ctx, s.b, s.key, nil); return err })
		measure("GET", get(3))
		measure("GET again", get(3))
		measure("HEAD of a version", func() error { _, err := home.Stat(s.ctx, s.b, s.key, &missed); return err })
		measure("listing of versions", list(ais.ListRequest{Versions: true, After: s.key, AfterVersion: &missed}))
		measure("expiry", remove(ais.DeleteRequest{Version: &missed, Noncurrent: true}))
		measure("expiry of the oldest", remove(ais.DeleteRequest{Version: &ids[0], Noncurrent: true}))
		measure("conditional PUT", func() error {
			q := putRequest(s.b, s.key, content("new", 20))
			q.Condition.IfMatch = []ais.ETag{tagOf(content("version", 20))}
			_, err := home.Put(s.ctx, q)
			return err
		})
		measure("upload", func() error {
			u := s.createUpload(3)
			s.putPart(3, u, 100)
			_, err := home.Complete(s.ctx, completion(s.b, u, [2]byte{1, 'a'}))
			return err
		})
		measure("DELETE", remove(ais.DeleteRequest{}))
	})
	return costs
}

func TestRequestsCostTheSameWithManyVersions(t *testing.T) {
	const some = 40
	count := testsize.Pick(2000, 100_000)
	few, many := costsOfVersions(t, some), costsOfVersions(t, count)
	t.Log(many)
	for name, want := range few {
		if many[name] > want {
			t.Errorf("%s: got %d rows and fetches with %d versions, want %d as with %d", name, many[name], count, want, some)
		}
	}
}

// keyModel is the versions of a key, newest first.
type keyModel struct {
	*script
	random   *rand.Rand
	versions []modelVersion
	used     []ais.VersionID
}

type modelVersion struct {
	id       ais.VersionID
	value    string // absent for a delete marker
	modified int64
}

func (m *keyModel) write(home *Target) {
	v := modelVersion{value: fmt.Sprint("v", len(m.used)), modified: time.Now().UnixMilli()}
	if m.random.IntN(5) > 0 {
		v.modified = beyondUndo()
	}
	b := *m.b
	if m.random.IntN(12) == 0 {
		b.Versioning, b.Properties = ais.VersioningSuspended, nil
	}
	if m.random.IntN(4) == 0 {
		done, err := home.Delete(m.ctx, &ais.DeleteRequest{Bucket: &b, Name: m.key, ModifiedUnix: v.modified})
		m.must(err)
		v.id, v.value = done.Version, absent
	} else {
		q := putRequest(&b, m.key, content(v.value, 20))
		q.ModifiedUnix = v.modified
		o, err := home.Put(m.ctx, q)
		m.must(err)
		v.id = o.Version
	}
	m.versions = slices.DeleteFunc(m.versions, func(old modelVersion) bool { return old.id == v.id })
	m.versions = slices.Insert(m.versions, 0, v)
	m.used = append(m.used, v.id)
}

// purge deletes a run of versions, as far as undo allows.
func (m *keyModel) purge(home *Target) {
	at := m.random.IntN(len(m.versions)+1) * m.random.IntN(2)
	erase := m.random.IntN(2) == 0
	for left := 1 + m.random.IntN(5); left > 0 && at < len(m.versions); left-- {
		v := m.versions[at]
		place := retain.Version{ID: v.id, Marker: v.value == absent, Oldest: at == len(m.versions)-1}
		if at > 0 {
			place.Next = &retain.Successor{ID: m.versions[at-1].id, ModifiedUnix: m.versions[at-1].modified}
		}
		want := place.CheckDelete(m.b, time.Now(), erase)
		_, err := home.Delete(m.ctx, &ais.DeleteRequest{Bucket: m.b, Name: m.key, Version: &v.id, Bypass: erase})
		if fmt.Sprint(err) != fmt.Sprint(want) {
			m.t.Fatalf("delete of version %d of %v: got %v, want %v", at, m.versions, err, want)
		}
		if err != nil {
			return
		}
		m.versions = slices.Delete(m.versions, at, at+1)
	}
}

func (m *keyModel) read(home *Target) {
	var id *ais.VersionID
	at := min(0, len(m.versions)-1)
	if m.random.IntN(2) == 0 {
		id = &m.used[m.random.IntN(len(m.used))]
		at = slices.IndexFunc(m.versions, func(v modelVersion) bool { return v.id == *id })
	}
	o, err := home.Stat(m.ctx, m.b, m.key, id)
	if at < 0 || m.versions[at].value == absent {
		if !ais.IsKind(err, ais.NotFound) {
			m.t.Fatalf("version %v of %v: got %+v, %v, want none", id, m.versions, o, err)
		}
		return
	}
	if err != nil || o.Version != m.versions[at].id || o.Latest != (at == 0) {
		m.t.Fatalf("version %v of %v: got %+v, %v", id, m.versions, o, err)
	}
	if m.random.IntN(2) == 0 {
		got, err := (&rig{Target: home, t: m.t}).read(m.b, m.key, id)
		if err != nil || !bytes.Equal(got, content(m.versions[at].value, 20)) {
			m.t.Fatalf("version %v of %v: got %q, %v", id, m.versions, got, err)
		}
	}
}

func (m *keyModel) list(home *Target) {
	r := ais.ListRequest{Bucket: m.b, Prefix: m.key, Versions: m.random.IntN(3) == 0, Limit: 1 + m.random.IntN(6)}
	var got, want []ais.VersionID
	for i, v := range m.versions {
		if r.Versions || i == 0 && v.value != absent {
			want = append(want, v.id)
		}
	}
	for more := true; more && len(got) <= len(want); {
		page, err := home.list(m.ctx, m.Newest().Version(), &r)
		m.must(err)
		for _, e := range page.Entries {
			got = append(got, e.Version)
		}
		more, r.After, r.AfterVersion = page.Truncated, page.Next, &page.NextVersion
	}
	if !slices.Equal(got, want) {
		m.t.Fatalf("listing %+v: got %v, want %v", r, got, want)
	}
}

func (m *keyModel) play(id ais.NodeID, steps ...func(*Target)) {
	for range 40 {
		steps[m.random.IntN(len(steps))](m.nodes[id].target)
	}
	if m.random.IntN(2) == 0 { // otherwise the last records stay uncommitted
		m.sleep(2 * stableEvery)
	}
}

// With two copies the home returns to an in-sync replica. With one, the versions are spread over three former homes.
func TestBackfillingHomeAnswersFromPartsOfAHistory(t *testing.T) {
	for seed := range uint64(testsize.Pick(12, 300)) {
		copies := 1 + int(seed%2)
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			runScript(t, 2*copies-1, copies, func(s *script) {
				s.keepVersions()
				m := &keyModel{script: s, random: rand.New(rand.NewPCG(seed, 0)), used: []ais.VersionID{ais.NullVersion}}
				first := s.home(s.key).id
				_, err := s.nodes[first].target.Delete(s.ctx, &ais.DeleteRequest{Bucket: s.b, Name: s.key, Version: &m.used[0], Bypass: true})
				s.must(err)
				m.play(first, m.write)
				s.fill(false)
				if copies == 2 {
					s.kill(3)
				} else {
					s.addNode()
				}
				m.play(2, m.write, m.write, m.purge)
				if copies == 2 {
					s.revive(3)
				} else {
					s.addNode()
				}
				m.play(3, m.read, m.read, m.purge, m.list)
				m.play(3, m.read, m.write, m.purge, m.list)
				s.settleMap()
				m.play(3, m.read, m.list)
			})
		})
	}
}

// The home has stored a write that its replica never got. Dropping it must not rewrite the other versions.
func TestUnacknowledgedVersionIsDroppedAlone(t *testing.T) {
	const count, costMax = 200, 50
	writes := map[string]func(s *script, ids []ais.VersionID){
		"PUT":    func(s *script, _ []ais.VersionID) { s.startPut(2, "unacknowledged") },
		"DELETE": func(s *script, _ []ais.VersionID) { s.startPut(2, absent) },
		"delete of a version": func(s *script, ids []ais.VersionID) {
			s.start(func() (string, error) {
				_, err := s.nodes[2].target.Delete(s.ctx, &ais.DeleteRequest{Bucket: s.b, Name: s.key, Version: &ids[count-1], Bypass: true})
				return "", err
			})
		},
	}
	for name, write := range writes {
		for _, by := range []string{"a read", "the backfill"} {
			t.Run(name+" by "+by, func(t *testing.T) {
				runScript(t, 2, 2, func(s *script) {
					s.keepVersions()
					ids := s.putVersions(2, count)
					s.sleep(2 * stableEvery)
					s.fill(false)
					lost := s.links.drop(writeMessages, 2, 1)
					write(s, ids)
					s.intercepted(lost)
					s.setState(cmap.Maintenance, 2)
					lost.lift()
					s.advanceWatermark()
					s.setState(cmap.Alive, 2)
					cost := s.rowsAndFetches(func() {
						if by == "the backfill" {
							s.awaitBackfill(2)
						}
						s.wantValue("version", 2)
					})
					if cost > costMax {
						t.Errorf("got %d rows and fetches, want at most %d", cost, costMax)
					}
					s.settleMap()
					s.loseVolumeAndIndex(2, []byte("is in no volume"))
					if got := s.stored(2); len(got) != count+1 || got[0].Version != ids[count-1] {
						t.Errorf("got %d items after an index rebuild, want the %d versions and the null version", len(got), count)
					}
				})
			})
		}
	}
}
