package archive

import (
	"context"
	"crypto/rand"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/remote"
)

// A cluster cannot tell that it was started from a snapshot of its disks. But it can tell that another cluster writes to
// its archive, because each leaves a token there: the object DIRECTORY/token.WRITER.INDEX.
//
// To renew it, a process lists the tokens, commits a new one, writes that, and deletes the older ones that it knows.
// A cluster knows a token if its control state has that writer with that index or a higher one. So a failed or late
// request and a second target cause no doubt, and no renewal can overwrite the token of another cluster.
//
// For example, a snapshot knows the writer A up to 40. The original archives an object, and leaves token.A.52. The snapshot
// is started, finds that token, suspends its cleanup, and adds token.B.47. The original finds that, and suspends its own.

const (
	tokenName = "/token."
	tokenText = "An ais cluster uses this directory as an archive. By this object it notices a second one.\n"
	tokensMax = 1000 // that a renewal lists

	renewEvery = 10 * time.Second // while a target uploads
	renewMax   = time.Minute      // for one that no upload waits for
)

// Tokens are the tokens of one process. It is safe for concurrent use.
type Tokens struct {
	writer string

	mu          sync.Mutex
	directories map[string]*directory // by location
}

// directory is what a process knows of the tokens in one archive.
type directory struct {
	turn chan struct{} // has a value during a renewal

	// Tokens.mu guards the rest.
	renewed time.Time
	shared  bool        // the last renewal has found the token of another cluster
	owedBy  *ais.Bucket // a version of it was released since the last renewal began
}

// NewTokens returns the tokens of a new writer.
func NewTokens() *Tokens { return &Tokens{writer: rand.Text(), directories: map[string]*directory{}} }

func (t *Tokens) directory(location string) *directory {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.directories[location] == nil {
		t.directories[location] = &directory{turn: make(chan struct{}, 1)}
	}
	return t.directories[location]
}

// check reports whether another cluster uses an archive, and then suspends the cleanup of b, which may be nil.
// It renews the token, unless this process has done so within maxAge.
func (t *Tokens) check(ctx context.Context, env *job.Env, s *store, b *ais.Bucket, maxAge time.Duration) (shared bool, _ error) {
	d := t.directory(s.at.String())
	select {
	case d.turn <- struct{}{}:
		defer func() { <-d.turn }()
	case <-ctx.Done():
		return false, context.Cause(ctx)
	}
	t.mu.Lock()
	recent, owedBy := time.Since(d.renewed) < maxAge, d.owedBy
	shared = d.shared
	if !recent {
		d.owedBy = nil
	}
	t.mu.Unlock()
	if recent {
		return shared, nil
	}

	foreign, err := t.renew(ctx, env, s)
	shared = len(foreign) > 0
	if shared && b != nil {
		suspendCleanup(ctx, env, b.ID)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if err == nil {
		d.renewed = time.Now()
		d.shared = shared
	} else if owedBy != nil {
		d.owedBy = owedBy
	}
	return shared, err
}

// renew writes a new token, and returns the keys of those that this cluster does not know.
func (t *Tokens) renew(ctx context.Context, env *job.Env, s *store) (foreign []string, _ error) {
	if env.State.View().Level() < feature.ArchiveTokens {
		return nil, nil
	}
	found, err := s.tokens(ctx)
	if err != nil {
		return nil, err
	}
	// The commit also brings this node the tokens that other targets had written before the listing.
	if err := env.Propose(ctx, control.ArchiveRenew{Writer: t.writer}); err != nil {
		return nil, ais.Errorf(ais.Unavailable, "cannot renew the token of the archive: %w", err)
	}
	view := env.State.View()
	own := control.ArchiveToken{Writer: t.writer, Index: view.ArchiveToken(t.writer)}
	var older []string
	for key, token := range found {
		if view.ArchiveToken(token.Writer) < token.Index {
			foreign = append(foreign, key)
		} else if token.Index < own.Index {
			older = append(older, key)
		}
	}
	if err := s.putToken(ctx, own); err != nil {
		return foreign, err
	}
	_ = s.removeAll(ctx, older) // otherwise the next renewal does it
	return foreign, nil
}

// adopt renews the token of an archive, and deletes those of other clusters.
func (t *Tokens) adopt(ctx context.Context, env *job.Env, s *store) error {
	foreign, err := t.renew(ctx, env, s)
	if err != nil {
		return err
	}
	return s.removeAll(ctx, foreign)
}

// owe notes that a copy has become the only one. A snapshot from after the last renewal may not know that copy.
func (t *Tokens) owe(s *store, b *ais.Bucket) {
	d := t.directory(s.at.String())
	t.mu.Lock()
	defer t.mu.Unlock()
	d.owedBy = b
}

// owing returns the buckets whose token is owed, and at least maxAge old. With a maxAge, it leaves out those that are being renewed.
func (t *Tokens) owing(maxAge time.Duration) (buckets []*ais.Bucket) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, d := range t.directories {
		if d.owedBy != nil && time.Since(d.renewed) >= maxAge && (maxAge == 0 || len(d.turn) == 0) {
			buckets = append(buckets, d.owedBy)
		}
	}
	return buckets
}

// renewOwed renews the tokens that owing returns. What fails stays owed.
func (n Needs) renewOwed(ctx context.Context, env *job.Env, maxAge time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, renewMax)
	defer cancel()
	var all sync.WaitGroup
	defer all.Wait()
	for _, b := range n.Tokens.owing(maxAge) {
		if now, err := env.Bucket(b.ID); err != nil || now.Archive() != b.Archive() {
			continue // its directory is being emptied
		}
		all.Go(func() {
			s, err := n.openStore(ctx, b.Archive())
			if err == nil {
				_, err = n.Tokens.check(ctx, env, s, b, maxAge)
			}
			if err != nil {
				env.Log.Debug("the token of an archive is not renewed yet", "bucket", b.Name, "err", err)
			}
		})
	}
}

// suspendCleanup shows in a bucket that its archive is shared. If that fails, the foreign token still stops the cleanup.
func suspendCleanup(ctx context.Context, env *job.Env, id ais.BucketID) {
	b, err := env.Bucket(id)
	if err != nil || b.Properties[ais.PropertyArchiveIntact] == "" {
		return
	}
	next := *b
	next.Properties = maps.Clone(b.Properties)
	delete(next.Properties, ais.PropertyArchiveIntact)
	if _, err := env.UpdateBucket(ctx, next); err == nil {
		env.Log.Warn("another cluster uses the archive of a bucket, so its cleanup is suspended", "bucket", b.Name, "archive", b.Archive())
	}
}

// tokens returns the tokens in an archive, by their keys.
func (s *store) tokens(ctx context.Context) (map[string]control.ArchiveToken, error) {
	prefix := s.at.Prefix + tokenName
	found := map[string]control.ArchiveToken{}
	entries, _, err := s.remote.Page(ctx, remote.PageQuery{Prefix: prefix, Limit: tokensMax}) // a remote with more refuses deletes
	for _, e := range entries {
		name, inside := strings.CutPrefix(e.Key, prefix)
		writer, number, _ := strings.Cut(name, ".")
		index, err := strconv.ParseUint(number, 10, 64)
		if inside && err == nil {
			found[e.Key] = control.ArchiveToken{Writer: writer, Index: ais.ControlIndex(index)}
		}
	}
	return found, err
}

func (s *store) putToken(ctx context.Context, t control.ArchiveToken) error {
	key := fmt.Sprintf("%s%s%s.%d", s.at.Prefix, tokenName, t.Writer, uint64(t.Index))
	_, err := s.remote.Send(ctx, remote.Transfer{Key: key, Body: strings.NewReader(tokenText), Size: int64(len(tokenText))})
	return err
}

// removeTokens ends the use of an archive that has no copies any more.
func (s *store) removeTokens(ctx context.Context) error {
	found, err := s.tokens(ctx)
	if err != nil {
		return err
	}
	return s.removeAll(ctx, slices.Collect(maps.Keys(found)))
}

func (s *store) removeAll(ctx context.Context, keys []string) error {
	for _, key := range keys {
		if err := s.remote.Delete(ctx, key); err != nil {
			return err
		}
	}
	return nil
}
