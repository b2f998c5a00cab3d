package batch

import (
	"archive/tar"
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/policy"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/proxy/member"
	"github.com/ais/ais/test/nodetest"
	"github.com/ais/ais/test/prereq"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// rig is four nodes whose objects are computed from their keys: "SIZE/…" has that many bytes, and other keys are missing.
// A key that ends in "secret" has that tag, one that ends in "public" has that ACL, and one that ends in "broken" fails in its middle.
type rig struct {
	*nodetest.Cluster
	bucket   *ais.Bucket
	services []*Service
	user     atomic.Pointer[access.User]

	ownership access.Ownership // the cluster's default

	// before, if set, runs before a node opens a key for a lane.
	before         func(ctx context.Context, node ais.NodeID, key string) error
	singles, bytes atomic.Int64
	unclosed       atomic.Int64

	shards map[string][]byte // by key, in place of computed content
	opens  atomic.Int64      // including those of missing keys

	// single, if set, replaces the reader of a single read.
	single func(ais.ObjectReader) ais.ObjectReader
}

const everything = `{"Effect":"Allow","Action":"s3:*","Resource":"*"}`

// newRig starts the cluster. The nodes in old do not serve readCall.
func newRig(t *testing.T, old ...ais.NodeID) *rig {
	r := &rig{Cluster: nodetest.New(t, 4), ownership: access.BucketOwnerEnforced}
	r.bucket = r.CreateBucket("data", nil)
	r.allow(everything)
	for _, n := range r.Nodes {
		s := NewService(n.State, replica{r, n}, n.Network.ByID())
		s.SetMembers(member.Reader{Tables: member.NewTables(64 << 20)})
		if r.services = append(r.services, s); !slices.Contains(old, n.Peer.Node) {
			n.State.Handle(n.Mux, s.Route())
		}
	}
	r.Start()
	return r
}

func (r *rig) allow(statements ...string) {
	p := must(policy.Parse([]byte(`{"Version":"2012-10-17","Statement":[` + strings.Join(statements, ",") + `]}`)))
	r.user.Store(&access.User{ID: "ada", Name: "ada", AccessKeys: []string{"key"}, Policies: []*policy.Policy{p}})
}

func (r *rig) User(string) (*access.User, bool) { return r.user.Load(), true }

// oneBucket finds the same bucket under any name.
type oneBucket struct {
	unused
	bucket *ais.Bucket
}

type unused = gate.Buckets

var oldCut = ais.Cut{Generation: 1, Map: 1, Number: 1}

func (o oneBucket) Bucket(name string) (*ais.Bucket, error) {
	_, snapshot, ok := ais.SplitSnapshotName(name)
	if !ok {
		return o.bucket, nil
	}
	b := *o.bucket
	b.At = &ais.Snapshot{Name: snapshot, Cut: oldCut}
	return &b, nil
}

// keyAt returns the key whose content a version has. In a snapshot, that is the key with a 1 in front.
func keyAt(key string, v *ais.VersionID) string {
	if ais.CutOf(v) == oldCut {
		return "1" + key
	}
	return key
}

type replica struct {
	rig  *rig
	node *nodetest.Node
}

func (p replica) Open(ctx context.Context, b *ais.Bucket, key string, v *ais.VersionID) (ais.ObjectReader, error) {
	state := p.node.State
	if !slices.Contains(state.Map().Group(state.Slot(b.ID, key), 2), state.Self()) {
		return nil, ais.Errorf(ais.StaleMap, "not here")
	}
	if p.rig.before != nil {
		if err := p.rig.before(ctx, state.Self(), key); err != nil {
			return nil, err
		}
	}
	return p.rig.open(keyAt(key, v))
}

func contentOf(key string) []byte {
	first, _, _ := strings.Cut(key, "/")
	size, err := strconv.Atoi(first)
	if err != nil {
		return nil
	}
	return bytes.Repeat([]byte(key), size/len(key)+1)[:size]
}

func (r *rig) open(key string) (ais.ObjectReader, error) {
	r.opens.Add(1)
	o := &object{rig: r, data: r.shards[key]}
	if o.data == nil {
		o.data = contentOf(key)
	}
	if o.data == nil {
		return nil, ais.NounErrorf(ais.NotFound, ais.NounObject, "no object")
	}
	if o.entry = (ais.Object{Name: key, Size: int64(len(o.data))}); strings.HasSuffix(key, "secret") {
		o.entry.Attributes.Tags = []ais.Pair{{Name: "class", Value: "secret"}}
	}
	if strings.HasSuffix(key, "public") {
		o.entry.Attributes.ACL = []byte(access.ACL{{Permission: access.Read, To: access.AllUsers}}.ForAuto("").String())
	}
	r.unclosed.Add(1)
	return o, nil
}

type object struct {
	ais.ObjectReader
	rig   *rig
	entry ais.Object
	data  []byte
}

func (o *object) Object() *ais.Object { return &o.entry }
func (o *object) Close() error        { o.rig.unclosed.Add(-1); return nil }

func (o *object) WriteRange(_ context.Context, w io.Writer, offset, size int64) error {
	if o.rig.bytes.Add(size); strings.HasSuffix(o.entry.Name, "broken") {
		_, _ = w.Write(o.data[:size/2])
		return ais.Errorf(ais.Corrupt, "/disk/volume is damaged")
	}
	_, err := w.Write(o.data[offset : offset+size])
	return err
}

// start begins a batch on the first node.
func (r *rig) start(t *testing.T, entries []Entry, o Options) (*Batch, error) {
	g := gate.New(gate.Config{Buckets: oneBucket{bucket: r.bucket}, Users: r, Judge: access.NewJudge(r.ownership),
		Source: func(_ context.Context, _ *ais.Bucket, key string, v *ais.VersionID) (ais.ObjectReader, error) {
			r.singles.Add(1)
			o, err := r.open(keyAt(key, v))
			if err == nil && r.single != nil {
				o = r.single(o)
			}
			return o, err
		}})
	c := g.NewCaller()
	c.Reset(t.Context(), auth.Identity{AccessKey: "key", User: r.user.Load()}, gate.Recorded{}, time.Now())
	return Reader{Members: *r.services[0].members.Load(), Service: r.services[0]}.Start(t.Context(), c, entries, o)
}

// run returns the stream of a batch. during is called before each write to it.
func (r *rig) run(t *testing.T, entries []Entry, o Options, during func(*Batch, int)) ([]byte, error) {
	t.Helper()
	defer func() {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		for r.unclosed.Load() != 0 { // other nodes may still be finishing their calls
			if flow.Sleep(ctx, time.Millisecond) != nil {
				t.Fatalf("%d objects were not closed", r.unclosed.Load())
			}
		}
	}()
	b, err := r.start(t, entries, o)
	if err != nil {
		return nil, err
	}
	defer func() { must(0, b.Close()) }()
	var stream bytes.Buffer
	_, err = b.WriteTo(writerFunc(func(p []byte) (int, error) {
		if during != nil {
			during(b, stream.Len())
		}
		return stream.Write(p)
	}))
	return stream.Bytes(), err
}

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(p []byte) (int, error) { return f(p) }

func keys(count, size int, more ...string) (entries []Entry) {
	for i := range count {
		entries = append(entries, Entry{Bucket: "data", Key: fmt.Sprintf("%d/%d", size, i)})
	}
	for _, key := range more {
		entries = append(entries, Entry{Bucket: "data", Key: key})
	}
	return entries
}

// want runs a batch and checks every file.
func (r *rig) want(t *testing.T, entries []Entry, during func(*Batch, int)) {
	t.Helper()
	stream, err := r.run(t, entries, Options{AllowMissing: true}, during)
	if err != nil {
		t.Fatal(err)
	}
	files := tar.NewReader(bytes.NewReader(stream))
	for _, e := range entries {
		name, want := e.Name(), contentOf(cmp.Or(e.Member, e.Key))
		if e.Member != "" && r.shards[e.Key] == nil {
			want = nil
		}
		if want == nil {
			name = MissingPrefix + name
		} else if want = want[e.Offset:]; e.Length > 0 {
			want = want[:min(int(e.Length), len(want))]
		}
		if h := must(files.Next()); h.Name != name || !bytes.Equal(must(io.ReadAll(files)), want) {
			t.Fatalf("%+v: got %q of %d bytes, or other content", e, h.Name, h.Size)
		}
	}
	if _, err := files.Next(); err != io.EOF || !bytes.HasSuffix(stream, zeros[:]) || len(stream)%blockBytes != 0 {
		t.Fatalf("after the last file: got %v, or no end of the archive", err)
	}
}

func TestEntriesArriveInOrder(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	entries := slices.Concat(keys(700, 3000, "0/empty", "absent", "512/größe", "1/"+strings.Repeat("long/", 200)+"x"), keys(30, 300_000, "3000/1"),
		[]Entry{{"data", "5000000/a", "", 4_000_000, 10}, {"data", "100/a", "", 90, 50}, {"data", "100/a", "", 99, 0}}, keys(3000, 0))
	if r.want(t, entries, nil); r.singles.Load() != 0 {
		t.Errorf("%d small entries were read singly", r.singles.Load())
	}
	if r.want(t, keys(2, 3<<20, "1/a"), nil); r.singles.Load() != 2 {
		t.Errorf("%d entries were read singly, want the two large ones", r.singles.Load())
	}
}

func TestSnapshotIsReadBesideItsBucket(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	var entries []Entry
	for _, e := range keys(20, 7, "3000000/large") {
		entries = append(entries, e, Entry{Bucket: "data--old", Key: e.Key}, Entry{Bucket: "data@old", Key: e.Key})
	}
	files := tar.NewReader(bytes.NewReader(must(r.run(t, entries, Options{}, nil))))
	for _, e := range entries {
		want := contentOf("1" + e.Key)
		if e.Bucket == "data" {
			want = contentOf(e.Key)
		}
		if h := must(files.Next()); !bytes.Equal(must(io.ReadAll(files)), want) {
			t.Errorf("%s has %d bytes, want %d", h.Name, h.Size, len(want))
		}
	}
	if r.singles.Load() != 3 {
		t.Errorf("%d entries were read singly, want the three large ones", r.singles.Load())
	}
}

func TestNamesAndResults(t *testing.T) {
	t.Parallel()
	b := must(newRig(t).start(t, keys(1, 7, "absent"), Options{AllowMissing: true, Name: func(i int, missing bool) string { return fmt.Sprint(i, missing, "\x00/") }}))
	defer func() { _ = b.Close() }()
	var stream bytes.Buffer
	must(b.WriteTo(&stream))
	if files := tar.NewReader(&stream); must(files.Next()).Name != "0 false%00%2F" || must(files.Next()).Name != "1 true%00%2F" {
		t.Error("the files have other names")
	}
	if got := b.Results(); !slices.Equal(got, []Result{{Size: 7}, {Missing: true}}) {
		t.Errorf("got %v", got)
	}
}

func TestNodesFail(t *testing.T) {
	t.Parallel()
	entries := keys(1500, 20_000)
	for name, prepare := range map[string]func(*testing.T, *rig) func(*Batch, int){
		"cut off in the middle": func(_ *testing.T, r *rig) func(*Batch, int) {
			return func(*Batch, int) { r.Cut(r.Nodes[0], r.Nodes[1]) }
		},
		"silent": func(t *testing.T, r *rig) func(*Batch, int) {
			var answer sync.Once
			wake := make(chan struct{})
			r.before = func(_ context.Context, node ais.NodeID, _ string) error {
				if node == 2 {
					<-wake
				}
				return nil
			}
			return func(b *Batch, _ int) {
				if len(b.Results()) == len(entries) {
					answer.Do(func() { close(wake) })
				}
			}
		},
		"backfilling": func(_ *testing.T, r *rig) func(*Batch, int) {
			r.before = func(_ context.Context, node ais.NodeID, key string) error {
				state := r.Nodes[0].State
				if home, _ := state.Map().Home(state.Slot(r.bucket.ID, key)); home != node {
					return ais.Errorf(ais.StaleMap, "not in sync")
				}
				return nil
			}
			return nil
		},
		"new map": func(_ *testing.T, r *rig) func(*Batch, int) {
			var join sync.Once
			return func(*Batch, int) { join.Do(func() { r.Join(5, control.Level) }) }
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			r.want(t, entries, prepare(t, r))
			if got := r.singles.Load(); got > int64(len(entries)/2) {
				t.Errorf("%d entries were read singly, want them to go to other replicas", got)
			}
		})
	}
	t.Run("unknown route", func(t *testing.T) {
		t.Parallel()
		newRig(t, 2, 3, 4).want(t, keys(100, 10, "absent"), nil)
	})
}

func TestReadAheadIsBounded(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.want(t, keys(600, 100_000), func(_ *Batch, written int) {
		if ahead := r.bytes.Load() - int64(written); ahead > readAheadBytes+2*bufferBytes {
			t.Fatalf("%d bytes were read ahead of the client", ahead)
		}
	})
}

func TestSlowEntriesAreOpenedInParallel(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	var waiting atomic.Int64
	var parallel atomic.Bool
	r.before = func(ctx context.Context, _ ais.NodeID, _ string) error {
		defer waiting.Add(-1)
		if waiting.Add(1) > int64(len(r.services)) {
			parallel.Store(true)
		}
		return flow.Sleep(ctx, 20*slowEntry)
	}
	if r.want(t, keys(200, 10), nil); !parallel.Load() {
		t.Error("no node opened two entries at once")
	}
}

func TestEachEntryIsAuthorized(t *testing.T) {
	t.Parallel()
	const (
		readOnly  = `{"Effect":"Allow","Action":"s3:GetObject","Resource":"*"}`
		denyKey   = `{"Effect":"Deny","Action":"s3:GetObject","Resource":"arn:aws:s3:::data/*secret"}`
		denyTag   = `{"Effect":"Deny","Action":"s3:GetObject","Resource":"*","Condition":{"StringEquals":{"s3:ExistingObjectTag/class":"secret"}}}`
		allowTags = `{"Effect":"Allow","Action":"s3:GetObject","Resource":"*","Condition":{"StringEquals":{"s3:ExistingObjectTag/class":"secret"}}}`
	)
	for _, c := range []struct {
		statements []string
		entries    []Entry
		denied     bool
	}{
		{[]string{everything, denyKey}, keys(20, 100_000, "1/secret"), true},
		{[]string{everything, denyTag}, keys(20, 10, "absent"), false},
		{[]string{everything, denyTag}, keys(20, 10, "1/secret"), true},
		{[]string{everything, denyTag}, keys(0, 0, "2000000/secret"), true},
		{[]string{everything, denyTag}, []Entry{{Bucket: "data", Key: "2000/secret", Member: "absent"}}, true},
		{[]string{allowTags}, keys(0, 0, "1/secret", "2/secret"), false},
		{[]string{allowTags}, keys(1, 1), true},
		{[]string{readOnly}, keys(1, 1, "absent"), true}, // that it is missing needs s3:ListBucket
	} {
		r := newRig(t)
		r.allow(c.statements...)
		if stream, err := r.run(t, c.entries, Options{AllowMissing: true}, nil); ais.IsKind(err, ais.Denied) != c.denied || c.denied != (len(stream) == 0) {
			t.Errorf("%v, last entry %v: got %d bytes, %v", c.statements, c.entries[len(c.entries)-1], len(stream), err)
		}
		if !c.denied && r.singles.Load() > 0 {
			t.Errorf("%v: %d entries were read singly", c.statements, r.singles.Load())
		}
	}

	r := newRig(t)
	_, err := r.run(t, keys(40, 100_000, "1/secret"), Options{}, func(b *Batch, _ int) {
		r.allow(everything, denyTag)
		b.access.loaded = time.Time{}
	})
	if !ais.IsKind(err, ais.Denied) || !strings.Contains(err.Error(), "entry 40") {
		t.Errorf("a policy that changes during the batch: got %v", err)
	}
}

func TestEntriesThatOnlyAnACLCouldAllow(t *testing.T) {
	t.Parallel()
	const onePrefix = `{"Effect":"Allow","Action":"s3:GetObject","Resource":"arn:aws:s3:::data/100000/*"}`
	r := newRig(t)
	r.ownership = access.UntilACL
	r.allow(onePrefix)
	for _, c := range []struct {
		entries []Entry
		denied  bool
		lookups int64
	}{
		{keys(20, 100_000), false, 0},
		{keys(20, 100_000, "1/private"), true, 1}, // before the reply begins
		{keys(20, 100_000, "absent"), true, 1},
		{keys(0, 0, "1/public", "2/public", "3/public"), false, 1},
		{keys(0, 0, "1/public", "1/private"), true, 1},
	} {
		r.singles.Store(0)
		stream, err := r.run(t, c.entries, Options{AllowMissing: true}, nil)
		if ais.IsKind(err, ais.Denied) != c.denied || c.denied != (len(stream) == 0) || r.singles.Load() != c.lookups {
			t.Errorf("last entry %v: got %d bytes after %d lookups, %v", c.entries[len(c.entries)-1], len(stream), r.singles.Load(), err)
		}
	}
}

// TestFailureLooksLikeOne gives tar readers what a failed batch has written, and what a killed node would have.
func TestFailureLooksLikeOne(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	var streams [][]byte
	for _, last := range [][]string{{"absent"}, {"0/empty", "absent"}, {"1000/broken"}} {
		killedAt := 0
		stream, err := r.run(t, keys(3, 512<<10, last...), Options{}, func(_ *Batch, written int) { killedAt = written })
		if err == nil || killedAt == 0 || bytes.Contains(stream, []byte("/disk")) {
			t.Fatalf("%v: got %v after %d bytes", last, err, len(stream))
		}
		if last[0] == "absent" {
			if streams = append(streams, stream[:killedAt]); !bytes.HasSuffix(stream, []byte(`NotFound: entry 3, "data/absent": no object`+"\n")) {
				t.Errorf("the stream ends in %q", stream[len(stream)-80:])
			}
		}
		streams = append(streams, stream)
	}
	whole := must(r.run(t, keys(3, 1000), Options{}, nil))
	for _, command := range [][]string{{"tar", "t"}, {"bsdtar", "tf", "-"},
		{"python3", "-c", "import sys, tarfile; tarfile.open(fileobj=sys.stdin.buffer, mode='r|').getnames()"}} {
		if _, err := exec.LookPath(command[0]); err != nil {
			prereq.Missing(t, "the program "+command[0])
		}
		for i, stream := range append(streams, whole) {
			cmd := exec.CommandContext(t.Context(), command[0], command[1:]...)
			cmd.Stdin = bytes.NewReader(stream)
			if out, err := cmd.CombinedOutput(); (err == nil) != (i == len(streams)) {
				t.Errorf("%s, stream %d of %d: got %v: %s", command[0], i, len(streams), err, out)
			}
		}
	}
}

func TestHeadersAreThoseOfTheStandardLibrary(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"a/b", strings.Repeat("n", 100), strings.Repeat("n", 101), "ü"} {
		for _, number := range []int64{0, 4096, 1<<33 - 1, 1 << 33} {
			var want bytes.Buffer
			must(0, tar.NewWriter(&want).WriteHeader(&tar.Header{Typeflag: tar.TypeReg, Name: name, Size: number, Mode: 0o644, ModTime: time.Unix(number/2, 0)}))
			if got := must(appendHeader(nil, name, number, number/2)); !bytes.Equal(got, want.Bytes()) {
				t.Errorf("%q, %d: got %q, want %q", name, number, got, want.Bytes())
			}
		}
	}
}
