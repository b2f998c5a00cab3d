package cache

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/nodestate"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/target/localstore"
	"github.com/ais/ais/xact/remote"
	"github.com/ais/ais/xact/removebucket"
)

// Config is what a Cache is made of.
type Config struct {
	State     *nodestate.State
	Network   rpc.Caller
	Remote    func(ctx context.Context, name string) (*remote.Client, error)
	Envelopes gate.Envelopes
	// ListCopies lists what all targets store.
	ListCopies func(ctx context.Context, r *ais.ListRequest) (*ais.ListPage, error)
	// WindowBytes is the memory that all fills share for readers that are behind their download.
	WindowBytes int64
	Log         *slog.Logger
	// FS and Dir are the node's directory.
	FS  disk.FS
	Dir string
}

// Cache is one node's part in all cached buckets. It is safe for concurrent use.
type Cache struct {
	config   Config
	home     atomic.Pointer[home] // nil until Wrap, and on a node that is no target
	counters sync.Map             // ais.BucketID to *counters
	memory   windowMemory

	life context.Context // of fills, which outlast the request that began them
	stop context.CancelFunc
	mu   struct {
		sync.Mutex // orders the start of a fill and the end of life
		fills      sync.WaitGroup
	}
}

// New returns a cache that works until Run returns.
func New(ctx context.Context, config Config) *Cache {
	c := &Cache{config: config}
	c.life, c.stop = context.WithCancel(context.WithoutCancel(ctx))
	c.memory.spare.Store(config.WindowBytes)
	return c
}

// Run waits for the end of ctx, and then ends all fills.
func (c *Cache) Run(ctx context.Context) error {
	<-ctx.Done()
	c.mu.Lock()
	c.stop()
	c.mu.Unlock()
	c.mu.fills.Wait()
	return nil
}

// start runs a goroutine for which Run waits, unless the node is stopping.
func (c *Cache) start(run func()) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.life.Err() != nil {
		return false
	}
	c.mu.fills.Go(run)
	return true
}

// home is a target that reads and writes cached buckets through their backends.
type home struct {
	localstore.Target
	unlimited localstore.Target
	cache     *Cache
	keys      keys
}

// Wrap returns the target as requests are to see it. limited is the same target under quotas, which count the copies.
func (c *Cache) Wrap(limited, unlimited localstore.Target) localstore.Target {
	h := &home{Target: copiesOnly{limited}, unlimited: unlimited, cache: c}
	c.home.Store(h)
	c.start(func() { h.sweepPlaceholders(c.life) })
	return h
}

func (c *Cache) own() (*home, error) {
	if h := c.home.Load(); h != nil {
		return h, nil
	}
	return nil, ais.Errorf(ais.StaleMap, "node %s serves no objects yet", c.config.State.Self())
}

func (c *Cache) homeOf(b *ais.Bucket, key string) ais.NodeID {
	id, _ := c.config.State.Map().Home(c.config.State.Slot(b.ID, key))
	return id
}

// checkHome fails with StaleMap, which sends a request on, unless this node is the home of a key.
func (c *Cache) checkHome(b *ais.Bucket, key string) error {
	if id := c.homeOf(b, key); id != c.config.State.Self() {
		return ais.Errorf(ais.StaleMap, "only node %s, the home of the key, may ask its backend", id)
	}
	return nil
}

// removing reports whether a job is deleting a bucket.
func (c *Cache) removing(b *ais.Bucket) bool {
	return slices.ContainsFunc(c.config.State.View().Xactions(), func(x *control.Xaction) bool {
		return x.Scope.Bucket == b.ID && x.Kind == removebucket.Name && !x.State.Finished()
	})
}
