package runner

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/xact"
	"github.com/ais/ais/xact/job"
)

const keysPerPage = 10

// keys simulates the objects of all targets. Each has one version, written long ago.
type keys struct {
	site *site

	mu       sync.Mutex
	stored   map[ais.BucketID][]string // sorted
	pageTime time.Duration
	listed   int // keys that homes have returned
}

func (k *keys) count() (stored, listed int) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, all := range k.stored {
		stored += len(all)
	}
	return stored, k.listed
}

// homeKeys implements job.Home for one node.
type homeKeys struct {
	*keys
	id ais.NodeID
}

func (h homeKeys) List(ctx context.Context, version ais.MapVersion, r *ais.ListRequest) (*ais.ListPage, error) {
	h.mu.Lock()
	wait := h.pageTime
	h.mu.Unlock()
	if wait > 0 && !pause(ctx, wait) {
		return nil, ctx.Err()
	}
	view := h.site.state.View()
	if view.Map().Version() != version {
		return nil, ais.Errorf(ais.StaleMap, "the map has changed")
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	page := &ais.ListPage{}
	for _, key := range h.stored[r.Bucket.ID] {
		home, _ := view.Map().Home(cmap.SlotOf(uint64(view.Cluster().HashSeed), r.Bucket.ID, key))
		if home != h.id || key <= r.After || !strings.HasPrefix(key, r.Prefix) {
			continue
		}
		if page.Truncated = len(page.Entries) == keysPerPage; page.Truncated {
			break
		}
		page.Entries, page.Next = append(page.Entries, ais.ListEntry{Name: key, Size: 1, ModifiedUnix: 1}), key
	}
	h.listed += len(page.Entries)
	return page, nil
}

func (homeKeys) ListUploads(context.Context, ais.MapVersion, *ais.UploadListRequest) (*ais.UploadPage, error) {
	return &ais.UploadPage{}, nil
}

// nodeKeys implements job.Objects for one node.
type nodeKeys struct {
	job.Objects // a part must not list the whole cluster
	*keys
	guard *xact.Guard
}

func (n nodeKeys) DeleteFor(ctx context.Context, p job.Pass, requests []*ais.DeleteRequest) []ais.DeleteOutcome {
	out := make([]ais.DeleteOutcome, len(requests))
	for i, r := range requests {
		var leave func()
		if _, leave, out[i].Err = n.guard.Enter(ctx, p); out[i].Err != nil {
			continue
		}
		n.mu.Lock()
		n.stored[r.Bucket.ID] = slices.DeleteFunc(n.stored[r.Bucket.ID], func(key string) bool { return key == r.Name })
		n.mu.Unlock()
		leave()
	}
	return out
}
