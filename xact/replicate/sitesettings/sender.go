package sitesettings

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact/remote"
)

const (
	watchEvery   = 500 * time.Millisecond // the local state
	retryEvery   = 5 * time.Second        // after a pass that did not finish
	compareEvery = 30 * time.Second       // finds the changes at the receiver
)

// Sender keeps the remotes that have a link up to date.
type Sender struct {
	State      State
	Remote     func(ctx context.Context, name string) (*remote.Client, error)
	OpenSecret func(*control.Key) (string, bool)
	Log        *slog.Logger
}

// Run serves all links until ctx ends. The primary runs it.
func (s Sender) Run(ctx context.Context) {
	var all sync.WaitGroup
	defer all.Wait()
	running := map[string]context.CancelFunc{}
	for flow.Poll(ctx, watchEvery) {
		v := s.State.View()
		for name, stop := range running {
			if _, on := v.SiteLink(name); !on {
				stop()
				delete(running, name)
			}
		}
		for _, record := range v.SiteLinks() {
			if name := record.Remote; running[name] == nil {
				ctx, stop := context.WithCancel(ctx)
				running[name] = stop
				l := &link{Sender: s, remote: name, connect: func(ctx context.Context) (receiver, error) {
					c, err := s.Remote(ctx, name)
					return overHTTP{c}, err
				}}
				all.Go(func() { l.follow(ctx) })
			}
		}
	}
}

// link is the sender for one remote.
type link struct {
	Sender
	remote  string
	connect func(context.Context) (receiver, error)
	last    numbered
}

// numbered is an offer that has a serial number.
type numbered struct {
	to    ais.ClusterID
	offer string
}

func (l *link) follow(ctx context.Context) {
	var seen, revision ais.ControlIndex
	var due time.Time
	for ; ctx.Err() == nil; _ = flow.Sleep(ctx, watchEvery) {
		v := l.State.View()
		record, on := v.SiteLink(l.remote)
		early := time.Now().Before(due)
		if !on || early && seen == v.GrantIndex() && revision == record.Revision {
			continue
		}
		seen, revision = v.GrantIndex(), record.Revision
		o := offerOf(v, l.remote)
		if early && progressOf(record).Offer == o.digest() {
			continue
		}
		pause := compareEvery
		if !l.sync(ctx, *record, o) {
			pause = retryEvery
		}
		due = time.Now().Add(pause)
	}
}

// sync runs a pass and stores its result. It reports whether both have finished.
func (l *link) sync(ctx context.Context, record control.SiteLink, o *offer) bool {
	before := progressOf(&record)
	p := &pass{link: l, offer: o, request: before.Request}
	var err error
	if p.to, err = l.connect(ctx); err == nil {
		err = p.run(ctx)
	}
	if err != nil {
		p.result.Error = shorten(err.Error())
	}
	if p.result.failing() {
		if p.result.Since = before.Result.Since; p.result.Since.IsZero() {
			p.result.Since = time.Now().UTC().Truncate(time.Second)
		}
	}
	// The request ends with one pass, so that it cannot overwrite what the operator has not seen.
	if after := string(encode(progress{Offer: o.digest(), Result: p.result})); after != record.Progress {
		record.Progress = after
		if _, _, err := l.State.Propose(ctx, control.SiteLinkPut{Link: record}); err != nil {
			return false
		}
		if p.result.failing() && !before.Result.failing() {
			l.Log.Warn("site settings are not carried", "remote", l.remote, "failed", p.result.Failed.Count, "err", err)
		}
	}
	return err == nil
}
