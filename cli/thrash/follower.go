package thrash

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/flow"
)

// followEvery is the follower's pause when it has caught up, or has got no answer.
const followEvery = 250 * time.Millisecond

// follower mirrors the names, sizes and ETags of the bucket from its change feed alone, with one cursor for the whole run.
type follower struct {
	*run
	random *rand.Rand
	cursor string
	mirror map[string]Entry
	failed bool

	mayExpire bool // a node may have lost keys, after which the feed starts over
}

// newFollower turns the feed on. It returns nil if the program under test has none.
func (r *run) newFollower(ctx context.Context) (*follower, error) {
	enable := func(c *api.Client) error {
		_, err := c.ChangeBucket(ctx, r.bucket, api.BucketChange{Feed: new(true)})
		return err
	}
	err := r.operate(ctx, enable)
	for end := time.Now().Add(formMax); ais.IsKind(err, ais.Unavailable) && time.Now().Before(end) && flow.Sleep(ctx, askEvery) == nil; {
		err = r.operate(ctx, enable)
	}
	if ais.IsKind(err, ais.Invalid) {
		r.ledger.note("this ais has no change feed: %v", err)
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("turn on the change feed: %w", err)
	}
	return &follower{run: r, random: rand.New(rand.NewPCG(r.Seed, 0xfeed)), mirror: map[string]Entry{}}, nil
}

func (f *follower) follow(ctx context.Context) {
	for ctx.Err() == nil && !f.failed {
		if page := f.read(ctx); page == nil || !page.More {
			_ = flow.Sleep(ctx, followEvery)
		}
	}
}

// read asks a random node for the next page and applies it. It returns nil if there is no answer.
func (f *follower) read(ctx context.Context) *api.ChangePage {
	members := f.fleet.members()
	node, limit := members[f.random.IntN(len(members))].index, 1+f.random.IntN(100)
	r, err := f.client.do(ctx, node, &call{method: http.MethodGet, path: "/v1/buckets/" + f.bucket + "/changes",
		query: fmt.Sprintf("cursor=%s&limit=%d", f.cursor, limit)})
	early := err == nil && f.cursor == "" && r.status == http.StatusBadRequest // the node does not know yet that the feed is on
	if err != nil || early || r.status == http.StatusServiceUnavailable || r.status == http.StatusRequestTimeout {
		if ctx.Err() == nil {
			f.ledger.failure("changes " + class(r, err))
		}
		return nil
	}
	if r.status == http.StatusGone && f.mayExpire {
		f.cursor = ""
		clear(f.mirror)
		return nil
	}
	page := &api.ChangePage{}
	if r.status != http.StatusOK || json.Unmarshal(r.body, page) != nil || page.Cursor == "" || len(page.Changes) > limit {
		f.failed = true
		f.ledger.violation(&Violation{Kind: Disagree, Message: fmt.Sprintf("node %d answers cursor %q of the change feed with %d: %.300s", node, f.cursor, r.status, r.body)})
		return nil
	}
	f.ledger.request("changes", 1, false)
	for _, c := range page.Changes {
		if f.mirror[c.Name] = (Entry{Name: c.Name, Size: c.Size, ETag: c.ETag}); c.Deleted {
			delete(f.mirror, c.Name)
		}
	}
	f.cursor = page.Cursor
	return page
}

// compare reads the feed to its end and holds the mirror to a listing. Nothing else may change the bucket meanwhile.
func (f *follower) compare(ctx context.Context, listed []Entry) {
	for end := time.Now().Add(healMax); !f.failed; {
		page := f.read(ctx)
		if page != nil && !page.More {
			break
		}
		if page == nil && flow.Sleep(ctx, followEvery) != nil {
			return
		}
		if time.Now().After(end) {
			f.ledger.violation(&Violation{Kind: Unhealed, Message: "the change feed does not reach its end after the faults"})
			return
		}
	}
	var mirrored []Entry
	for _, name := range sortedKeys(f.mirror) {
		mirrored = append(mirrored, f.mirror[name])
	}
	switch {
	case f.failed:
	case slices.Equal(listed, mirrored):
		f.ledger.note("the mirror from the change feed equals the listing: %d objects", len(listed))
	default:
		f.ledger.violation(&Violation{Kind: Disagree, Message: fmt.Sprintf("the listing has %d names, the mirror from the change feed %d: %s",
			len(listed), len(mirrored), difference(listed, mirrored))})
	}
}
