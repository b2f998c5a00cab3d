package tablestore

import (
	"context"
	"crypto/rand"
	"errors"
	"io/fs"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/nodestate"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/internal/seal"
	"github.com/ais/ais/internal/siteorder"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/volume"
)

var (
	getCall = rpc.Method[query, parcel]{Path: "/members/get"}
	putCall = rpc.Method[parcel, rpc.None]{Path: "/members/put", Rule: rpc.Rule{MaxBytes: recordBytesMax + 1<<10, InFlight: 64}}
)

// Config connects a Store to its node.
type Config struct {
	State   *nodestate.State
	Network rpc.Caller
	Disks   *mountpath.Set // nil on a node that is no target
	Keys    Keys
	// Index returns a local store that is in sync for a slot under a map, or nil.
	Index func(under ais.MapVersion, slot ais.Slot, copies int) Index
}

// Keys has the keys of encrypted objects. *keyring.Ring is one.
type Keys interface {
	Newest(ctx context.Context) (uint32, *seal.Key, error)
	Root(number uint32) (*seal.Key, error)
}

// Index says which versions a disk has. *volume.Store is one.
type Index interface {
	Head(bucket ais.BucketID, key string, v ais.VersionID) (siteorder.History, error)
	Stat(bucket ais.BucketID, key string, v *ais.VersionID) (*ais.Object, error)
	SlotDigest(slot ais.Slot, copies uint8) volume.Digest
}

// Store is one node's part in keeping tables. It is safe for concurrent use.
type Store struct {
	Config
	events      *prometheus.CounterVec
	patienceMin time.Duration // with other nodes

	mu      sync.Mutex
	folders map[*mountpath.Path]*folder
}

// New returns a store.
func New(c Config) *Store {
	events := prometheus.NewCounterVec(prometheus.CounterOpts{Name: "ais_member_tables_total",
		Help: "Stored tables of the members of shards that this node has loaded, has missed and had to scan for, has saved, or has failed to save on some replica."}, []string{"event"})
	for _, event := range [...]string{"loaded", "missed", "saved", "failed"} {
		events.WithLabelValues(event)
	}
	return &Store{Config: c, events: events, patienceMin: 3 * time.Second, folders: map[*mountpath.Path]*folder{}}
}

// Metrics returns the store's counters.
func (s *Store) Metrics() prometheus.Collector { return s.events }

// Routes returns the calls that a target serves.
func (s *Store) Routes() []rpc.Route {
	return []rpc.Route{getCall.Handle(s.get), putCall.Handle(s.put)}
}

// Load implements member.Store.
func (s *Store) Load(ctx context.Context, shard *ais.Object) []byte {
	table := s.load(ctx, shard)
	if table == nil {
		s.events.WithLabelValues("missed").Inc()
	} else {
		s.events.WithLabelValues("loaded").Inc()
	}
	return table
}

func (s *Store) load(ctx context.Context, shard *ais.Object) []byte {
	view := s.State.View()
	b, ok := view.BucketByID(shard.Bucket)
	if !ok {
		return nil
	}
	id := identityOf(b, shard)
	name := s.nameOf(id)
	secret := isSecret(b, shard)
	table := s.unpack(s.read(name), id, secret)
	if table != nil {
		return table
	}
	const scanBytesPerSecond = 200 << 20 // waiting should not take much longer than a scan
	ctx, cancel := context.WithTimeout(ctx, s.patience(min(shard.Size, 2<<30), scanBytesPerSecond))
	defer cancel()
	for _, node := range replicasOf(view, b, name.slot) {
		if node == s.State.Self() {
			continue
		}
		reply, _ := getCall.Call(ctx, s.Network, node, query{Shard: id.appendTo(nil)}) // after an error it is empty
		table := s.unpack(reply.Record, id, secret)
		if table != nil {
			_ = s.accept(reply.Record) // it is refused unless this node is a replica
			return table
		}
	}
	return nil
}

// unpack returns nil unless a record has a table of this shard.
func (s *Store) unpack(encoded []byte, id identity, secret bool) []byte {
	r, err := decodeRecord(encoded)
	if err != nil || r.id != id || r.root == 0 && secret {
		return nil
	}
	if r.root == 0 {
		return r.table
	}
	key, err := s.Keys.Root(r.root)
	if err != nil {
		return nil
	}
	table, err := key.Open(id.purpose(), r.table)
	if err != nil {
		return nil
	}
	return table
}

// Save implements member.Store. It outlasts the request, because the scan has been paid for.
func (s *Store) Save(ctx context.Context, shard *ais.Object, table []byte) {
	if s.save(context.WithoutCancel(ctx), shard, table) == nil {
		s.events.WithLabelValues("saved").Inc()
	} else {
		s.events.WithLabelValues("failed").Inc()
	}
}

func (s *Store) save(ctx context.Context, shard *ais.Object, table []byte) (err error) {
	view := s.State.View()
	b, ok := view.BucketByID(shard.Bucket)
	if !ok {
		return errNoBucket
	}
	r := record{id: identityOf(b, shard), table: table}
	if isSecret(b, shard) {
		r.root, r.table, err = s.seal(ctx, b, shard, table)
		if err != nil {
			return err
		}
	}
	encoded := r.encode()
	if len(encoded) > recordBytesMax {
		return ais.Errorf(ais.Exhausted, "a table of %d bytes is too large to be stored", len(encoded))
	}
	return errors.Join(s.send(ctx, view, replicasOf(view, b, s.nameOf(r.id).slot), encoded)...)
}

func (s *Store) seal(ctx context.Context, b *ais.Bucket, shard *ais.Object, table []byte) (root uint32, sealed []byte, err error) {
	ctx, cancel := context.WithTimeout(ctx, s.patienceMin) // the first key may have to be created
	defer cancel()
	root, key, err := s.rootFor(ctx, b, shard)
	if err != nil {
		return 0, nil, err
	}
	sealed, err = key.Seal(rand.Reader, identityOf(b, shard).purpose(), table)
	return root, sealed, err
}

// isSecret reports whether the names in a shard must not reach a disk. A shard that a cached bucket is still fetching has
// no envelope yet, and gets one if the bucket or the backend's object asks for it.
func isSecret(b *ais.Bucket, shard *ais.Object) bool {
	return len(shard.Attributes.Encryption) > 0 || b.Cached()
}

// send stores a record on nodes, and returns the result of each.
func (s *Store) send(ctx context.Context, view *control.View, nodes []ais.NodeID, encoded []byte) []error {
	if len(nodes) == 0 {
		return []error{ais.Errorf(ais.Unavailable, "no replica of the shard is alive")}
	}
	const sendBytesPerSecond = 10 << 20
	ctx, cancel := context.WithTimeout(ctx, s.patience(int64(len(encoded)), sendBytesPerSecond))
	defer cancel()
	return flow.Map(len(nodes), len(nodes), func(i int) error {
		if nodes[i] == s.State.Self() {
			return s.accept(encoded)
		}
		_, err := putCall.Call(ctx, s.Network, nodes[i], parcel{Record: encoded, Map: uint64(view.Map().Version())})
		return err
	})
}

func (s *Store) patience(bytes, bytesPerSecond int64) time.Duration {
	return s.patienceMin + time.Duration(bytes*1000/bytesPerSecond)*time.Millisecond
}

func (s *Store) get(_ context.Context, _ ais.NodeID, q query) (parcel, error) {
	id, _, err := cutIdentity(q.Shard)
	if err != nil {
		return parcel{}, err
	}
	return parcel{Record: s.read(s.nameOf(id))}, nil
}

// put waits for the sender's map, so that two nodes never hand a record to each other and both remove it.
func (s *Store) put(ctx context.Context, _ ais.NodeID, p parcel) (rpc.None, error) {
	err := s.State.Await(ctx, func(v *control.View) bool { return uint64(v.Map().Version()) >= p.Map })
	if err != nil {
		return rpc.None{}, err
	}
	return rpc.None{}, s.accept(p.Record)
}

var errNoBucket = ais.NounErrorf(ais.NotFound, ais.NounBucket, "the bucket of the shard does not exist")

// accept stores a record if this node is a replica of its shard.
func (s *Store) accept(encoded []byte) error {
	r, err := decodeRecord(encoded)
	if err != nil {
		return err
	}
	view := s.State.View()
	b, ok := view.BucketByID(r.id.Bucket)
	if !ok {
		return errNoBucket
	}
	name := s.nameOf(r.id)
	f := s.assigned(name.slot)
	if f == nil || !slices.Contains(replicasOf(view, b, name.slot), s.State.Self()) {
		return ais.Errorf(ais.Unavailable, "node %s has no disk for slot %d", s.State.Self(), name.slot)
	}
	e := &entry{id: &r.id, confirmed: r.id.Created}
	if b.Cached() {
		s.isGone(view, b, name, e) // confirms a copy that is stored already
	}
	return f.write(disktime.Client, name, encoded, e)
}

// read returns a record from this node's disks without verifying it, or nil.
func (s *Store) read(name fileName) []byte {
	assigned := s.assigned(name.slot)
	for _, f := range s.readable() {
		if f != assigned && !f.has(name) {
			continue
		}
		encoded, err := f.read(disktime.Client, name, recordBytesMax)
		if !errors.Is(err, fs.ErrNotExist) {
			return encoded
		}
	}
	return nil
}

func (s *Store) nameOf(id identity) fileName { return nameOf(id, s.State.Slot(id.Bucket, id.key)) }

func replicasOf(view *control.View, b *ais.Bucket, slot ais.Slot) []ais.NodeID {
	return view.Map().Group(slot, view.Copies(b))
}

// assigned returns the folder in which the tables of a slot belong, or nil if its mountpath is out of service.
func (s *Store) assigned(slot ais.Slot) *folder {
	if s.Disks == nil {
		return nil
	}
	a := s.Disks.Arrangement()
	order := a.Aim.Order(slot)
	if len(order) == 0 {
		return nil
	}
	p := a.Path(a.Aim.Members[order[0]])
	if p.Err() != nil {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.folderOf(p)
}

// readable returns the folders of the mountpaths in service, and forgets the others.
func (s *Store) readable() (all []*folder) {
	if s.Disks == nil {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range s.Disks.Paths() {
		if p.Err() == nil && p.State().Readable() {
			all = append(all, s.folderOf(p))
		}
	}
	for p, f := range s.folders {
		if !slices.Contains(all, f) {
			delete(s.folders, p)
		}
	}
	return all
}

// folderOf needs s.mu.
func (s *Store) folderOf(p *mountpath.Path) *folder {
	if s.folders[p] == nil {
		s.folders[p] = &folder{path: p, catalog: map[fileName]*entry{}}
	}
	return s.folders[p]
}
