package kms

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/seal"
)

// FirstNumber is what an envelope calls the first control.KMSRoot. Lower numbers are those of the cluster's own root keys.
const FirstNumber uint32 = 1 << 31

// Config is what Keys needs of its node.
type Config struct {
	State   control.Proposer
	Service Service            // nil on a node without settings for one
	Now     func() ais.Instant // must run on while the machine is suspended
	Log     *slog.Logger
}

// Keys is the root keys that the service wraps, as one node can get them. It is safe for concurrent use.
type Keys struct {
	config Config
	link   *link
	// Creations have their own cache, so that a flood of mistyped names delays no existing key.
	opened, created *cache
	failed          *prometheus.CounterVec
	versions        *prometheus.GaugeVec
	unrewrapped     atomic.Pointer[error] // why the current or last pass has left a key behind

	mu        sync.Mutex
	positions map[rootID]int // in View.KMSRoots; hints, because a restored state may have other keys
}

// New returns the keys of a node. It gets none until Run is called.
func New(c Config) *Keys {
	k := &Keys{config: c, positions: map[rootID]int{}, failed: newFailedRequests(), versions: newVersions()}
	k.link = &link{service: c.Service, log: c.Log, doubt: make(chan struct{}, 1)}
	k.opened = newCache(k.link, c.Now, k.unwrap)
	k.created = newCache(k.link, c.Now, k.create)
	return k
}

// Run makes the calls that requests need, until ctx ends. No failure of the service ends it.
func (k *Keys) Run(ctx context.Context) error {
	var parts sync.WaitGroup
	if k.config.Service != nil {
		parts.Go(func() { k.link.run(ctx) })
		parts.Go(func() { k.opened.run(ctx) })
		parts.Go(func() { k.created.run(ctx) })
	}
	<-ctx.Done()
	parts.Wait()
	return nil
}

// Default returns the key of requests that name none, or "" if new objects do not use the service.
func (k *Keys) Default() string { return k.config.State.View().Config().Get(control.S3VaultKey).Text() }

// Name returns the service's name for a key id, which may have MinIO's prefix.
func Name(id string) string { return strings.TrimPrefix(id, "arn:aws:kms:") }

// Newest returns the root key for new objects under a key of the service, and its number. It creates one if necessary.
func (k *Keys) Newest(name string) (uint32, *seal.Key, error) {
	name = Name(name)
	view := k.config.State.View()
	id := rootID{name: name, rotation: len(view.Roots())}
	position, ok := k.find(view, id)
	if !ok {
		if err := control.CheckKMSKeyName(name); err != nil {
			return 0, nil, ais.NounErrorf(ais.Invalid, Noun, "%w", err)
		}
		_, err := k.created.get(id)
		position, ok = k.find(k.config.State.View(), id)
		if !ok {
			return 0, nil, k.refuse(name, err)
		}
	}
	number := FirstNumber + uint32(position)
	key, err := k.Root(number)
	return number, key, err
}

// Root returns the root key of a number from FirstNumber on.
func (k *Keys) Root(number uint32) (*seal.Key, error) {
	roots := k.config.State.View().KMSRoots()
	position := number - FirstNumber
	if position >= uint32(len(roots)) {
		return nil, ais.Errorf(ais.Unavailable, "KMS root key %d is not known to this node", position)
	}
	root := roots[position]
	key, err := k.opened.get(rootID{name: root.Name, wrapped: root.Wrapped})
	if err != nil {
		return nil, k.refuse(root.Name, err)
	}
	return key, nil
}

// find returns the position of a root key in a state.
func (k *Keys) find(view *control.View, id rootID) (position int, ok bool) {
	roots := view.KMSRoots()
	matches := func(r control.KMSRoot) bool { return r.Name == id.name && r.Rotation == id.rotation }
	k.mu.Lock()
	position = k.positions[id]
	k.mu.Unlock()
	if position < len(roots) && matches(roots[position]) {
		return position, true
	}
	position = slices.IndexFunc(roots, matches)
	if position < 0 {
		return 0, false
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.positions[id] = position
	return position, true
}

func (k *Keys) refuse(name string, cause error) error {
	reason := reasonUnavailable
	if isVerdict(cause) {
		reason = reasonRefused
	}
	k.failed.WithLabelValues(reason).Inc()
	return forClient(name, cause)
}

// create returns no key. Each is first unwrapped from the control state, so no object gets a key that cannot be read again.
func (k *Keys) create(ctx context.Context, id rootID) (*seal.Key, error) {
	wrapped, err := k.config.Service.Generate(ctx, id.name)
	if err != nil {
		return nil, err
	}
	_, _, err = k.config.State.Propose(ctx, control.KMSRootPut{Root: control.KMSRoot{Name: id.name, Rotation: id.rotation, Wrapped: wrapped}})
	if ais.IsKind(err, ais.Exists) { // another node was first
		return nil, nil
	}
	return nil, err
}

func (k *Keys) unwrap(ctx context.Context, id rootID) (*seal.Key, error) {
	return k.config.Service.Unwrap(ctx, id.name, id.wrapped)
}
