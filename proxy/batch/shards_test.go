package batch

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/proxy/member"
)

// addShard stores a tar, or a tar.gz if the key says so, whose members are computed from their names as objects are.
// It returns an entry for each.
func (r *rig) addShard(key string, count, size int) (entries []Entry) {
	var stored bytes.Buffer
	z := must(gzip.NewWriterLevel(&stored, gzip.NoCompression))
	out := io.Writer(&stored)
	if strings.HasSuffix(key, ".gz") {
		out = z
	}
	w := tar.NewWriter(out)
	for _, e := range keys(count, size) {
		must(0, w.WriteHeader(&tar.Header{Name: e.Key, Size: int64(size)}))
		must(w.Write(contentOf(e.Key)))
		entries = append(entries, Entry{Bucket: "data", Key: key, Member: e.Key})
	}
	must(0, w.Close())
	if out == z {
		must(0, z.Close())
	}
	if r.shards == nil {
		r.shards = map[string][]byte{}
	}
	r.shards[key] = stored.Bytes()
	return entries
}

func shuffled(entries []Entry) []Entry {
	rand.New(rand.NewPCG(1, 2)).Shuffle(len(entries), func(i, j int) { entries[i], entries[j] = entries[j], entries[i] })
	return entries
}

// wantCost runs a batch whose tables are known, and checks how often it opens and reads the shards.
func (r *rig) wantCost(t *testing.T, entries []Entry, opens int64) {
	t.Helper()
	r.want(t, entries, nil)
	r.opens.Store(0)
	r.bytes.Store(0)
	r.want(t, entries, nil)
	stored := 0
	for _, data := range r.shards {
		stored += len(data)
	}
	if r.opens.Load() != opens || r.bytes.Load() > int64(stored)*12/10 {
		t.Errorf("got %d opens and %d bytes read, want %d opens and about %d bytes", r.opens.Load(), r.bytes.Load(), opens, stored)
	}
}

func TestShardIsOpenedAndReadOnce(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	var entries []Entry
	for i := range 3 {
		entries = slices.Concat(entries, r.addShard(fmt.Sprint(i, ".tar"), 300, 5000), r.addShard(fmt.Sprint(i, ".tar.gz"), 300, 5000))
	}
	for range 50 {
		entries = append(entries, Entry{Bucket: "data", Key: "absent.tar", Member: "1/a"}, Entry{Bucket: "data", Key: "0.tar", Member: "absent"})
	}
	r.wantCost(t, shuffled(entries), 7)
	if r.singles.Load() > 0 {
		t.Errorf("%d entries were read singly", r.singles.Load())
	}
}

func TestLargeMembersOpenTheirShardOnceMore(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.wantCost(t, shuffled(r.addShard("videos.tar.gz", 6, replyBytesMax+1)), 2)
}

func TestShardIsOpenedOnceWithoutLanes(t *testing.T) {
	t.Parallel()
	r := newRig(t, 2, 3, 4)
	var entries []Entry
	state := r.Nodes[0].State
	for i := 0; len(r.shards) < 4; i++ {
		key := fmt.Sprint(i, ".tar.gz")
		if !slices.Contains(state.Map().Group(state.Slot(r.bucket.ID, key), 2), state.Self()) {
			entries = append(entries, r.addShard(key, 50, 5000)...)
		}
	}
	r.wantCost(t, shuffled(entries), 4)
}

func TestLongNamesTakeSeveralPlans(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	entries := r.addShard("s.tar", 2, 10)
	for range 600 {
		entries = append(entries, Entry{Bucket: "data", Key: "s.tar", Member: strings.Repeat("n", member.NameMax)})
	}
	r.want(t, entries, nil)
	if r.opens.Load() != 2 || r.singles.Load() > 0 {
		t.Errorf("got %d opens and %d single reads, want one open for each of two plans", r.opens.Load(), r.singles.Load())
	}
}

func TestLaneOutlivesItsSession(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	var stop sync.Once
	r.want(t, shuffled(r.addShard("s.tar.gz", 100, 60_000)), func(*Batch, int) {
		stop.Do(func() {
			for _, s := range r.services {
				s.sessions.stop()
			}
		})
	})
	if r.opens.Load() < 2 || r.singles.Load() > 0 {
		t.Errorf("got %d opens and %d single reads, want new sessions", r.opens.Load(), r.singles.Load())
	}
}

func TestFailedShardIsReadSingly(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.before = func(context.Context, ais.NodeID, string) error { return ais.Errorf(ais.Corrupt, "damaged here") }
	r.wantCost(t, shuffled(r.addShard("s.tar.gz", 50, 5000)), 1)
}

// dying is a reader whose node fails once it has sent some bytes.
type dying struct {
	ais.ObjectReader
	left int64
}

func (d *dying) WriteRange(ctx context.Context, w io.Writer, offset, size int64) error {
	sent := min(size, d.left)
	d.left -= sent
	if err := d.ObjectReader.WriteRange(ctx, w, offset, sent); err != nil || sent == size {
		return err
	}
	return ais.Errorf(ais.Unavailable, "the node has died")
}

func TestCachedEntryOutlivesItsNode(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.Apply(control.RemotePut{Remote: control.Remote{Name: "remote", URL: "http://remote.invalid", Sealed: []byte("secret")}})
	r.bucket = r.CreateBucket("cached", map[string]string{ais.PropertyBackend: "remote/data"})
	const size = replyBytesMax + 100
	object := []Entry{{Bucket: "data", Key: fmt.Sprint(2*size, "/object"), Offset: 7}}
	for _, entries := range [][]Entry{r.addShard("s.tar", 3, size), r.addShard("s.tar.gz", 3, size), object} {
		r.single = nil
		r.want(t, entries, nil) // builds the tables
		var changed bool
		r.single = func(o ais.ObjectReader) ais.ObjectReader {
			if r.singles.Load() == 1 {
				return &dying{o, size * 3 / 2}
			}
			if changed {
				o.Object().Attributes.ETag.Sum[0]++
			}
			return o
		}
		r.singles.Store(0)
		r.want(t, entries, nil)

		changed = true
		r.singles.Store(0)
		if _, err := r.run(t, entries, Options{}, nil); !ais.IsKind(err, ais.Unavailable) {
			t.Errorf("%s has changed meanwhile: got %v, want kind Unavailable", entries[0].Key, err)
		}
	}
}

func TestIdleSessionEnds(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := &rig{}
		r.addShard("s.tar", 2, 10)
		members := &member.Reader{Tables: member.NewTables(1 << 20)}
		s := newSession(t.Context(), members, []planned{{Wants: []plannedWant{{Member: "10/0"}, {Member: "10/1"}}}})
		must(0, s.shards[0].hold(t.Context(), members, s.room, must(r.open("s.tar")), 0, 10))
		var table sessions
		table.park(sessionID{}, s)
		<-time.After(sessionIdleMax + time.Second)
		if r.unclosed.Load() != 0 || table.take(sessionID{}) != nil {
			t.Error("the shard is still open")
		}
	})
}

func TestEachMemberIsAuthorized(t *testing.T) {
	t.Parallel()
	const denyTag = `{"Effect":"Deny","Action":"s3:GetObject","Resource":"*","Condition":{"StringEquals":{"s3:ExistingObjectTag/class":"secret"}}}`
	for _, size := range []int{200_000, replyBytesMax + 1} { // from a lane, and singly
		r := newRig(t)
		entries := r.addShard("secret", 3<<20/size+1, size)
		_, err := r.run(t, entries, Options{}, func(b *Batch, _ int) {
			r.allow(everything, denyTag)
			b.access.loaded = time.Time{}
		})
		if !ais.IsKind(err, ais.Denied) {
			t.Errorf("members of %d bytes, and a policy that changes while their shard is open: got %v", size, err)
		}
	}
}
