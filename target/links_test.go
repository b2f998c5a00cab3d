package target

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/target/precopy"
	"github.com/ais/ais/target/replica"
)

// messageKind names a method of Peers that a test can intercept.
type messageKind string

const (
	writeMessages messageKind = "write"
	scanMessages  messageKind = "scan"
	wordsMessages messageKind = "words"
	lookMessages  messageKind = "look"
	extentReplies messageKind = "extent" // the link is that of the request
)

// link is the flow of one kind of message from one target to another.
type link struct {
	kind     messageKind
	from, to ais.NodeID
}

// links records the links that a test has blocked. The zero value blocks none.
type links struct {
	scans      atomic.Int64 // scan requests, blocked or not
	fetches    atomic.Int64 // delayed fetches that have begun
	fetchDelay atomic.Int64 // the time.Duration that each fetch takes

	singleScans  atomic.Bool // ScanSlots fails, and no source has enough for a pre-copy
	editPage     atomic.Pointer[func(context.Context, *precopy.Page)]
	beforeStates atomic.Pointer[func(from ais.NodeID, q *replica.States) error]
	refuseCall   atomic.Pointer[func(context.Context) bool]

	mu      sync.Mutex
	blocked map[link]*blockage
}

// receiverKey gives editPage the id of the node that has asked for the page.
type receiverKey struct{}

// blockage drops or holds the messages of one link.
type blockage struct {
	link
	links  *links
	holds  bool
	answer error // if set, a dropped message fails with it
	lifted chan struct{}
	last   any // the latest message intercepted; guarded by links.mu
}

// drop makes every message on a link fail without reaching the receiver.
func (l *links) drop(kind messageKind, from, to ais.NodeID) *blockage {
	return l.block(link{kind, from, to}, false)
}

// hold delays every message on a link until the blockage is lifted.
func (l *links) hold(kind messageKind, from, to ais.NodeID) *blockage {
	return l.block(link{kind, from, to}, true)
}

func (l *links) block(on link, holds bool) *blockage {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.blocked == nil {
		l.blocked = map[link]*blockage{}
	}
	b := &blockage{link: on, links: l, holds: holds, lifted: make(chan struct{})}
	l.blocked[on] = b
	return b
}

// intercept returns the blockage that stops a message, or nil.
func (l *links) intercept(on link, message func() any) *blockage {
	l.mu.Lock()
	defer l.mu.Unlock()
	b := l.blocked[on]
	if b != nil {
		b.last = message()
	}
	return b
}

// lift reopens the link and sends the held messages.
func (b *blockage) lift() {
	b.links.mu.Lock()
	defer b.links.mu.Unlock()
	delete(b.links.blocked, b.link)
	close(b.lifted)
}

// latest returns the latest message intercepted, or nil.
func (b *blockage) latest() any {
	b.links.mu.Lock()
	defer b.links.mu.Unlock()
	return b.last
}

// wait returns nil when an intercepted message may be sent, and an error if it is lost.
func (b *blockage) wait(ctx context.Context) error {
	if b.holds {
		select {
		case <-b.lifted:
			return nil
		case <-ctx.Done():
		}
	}
	if b.answer != nil {
		return b.answer
	}
	return ais.Errorf(ais.Unavailable, "the test dropped a %s message from node %d to node %d", b.kind, b.from, b.to)
}

// linkedPeers passes a target's outgoing messages through the links of its town.
type linkedPeers struct {
	Peers
	town *town
	self ais.NodeID
}

func (p linkedPeers) Write(to ais.NodeID, w *replica.Write, done func(error)) {
	var kept replica.Write
	b := p.town.links.intercept(link{writeMessages, p.self, to}, func() any {
		kept, kept.Records = *w, nil
		for _, r := range w.Records { // the sender reuses its buffers
			kept.Records = append(kept.Records, slices.Clone(r))
		}
		return kept
	})
	if b == nil {
		p.Peers.Write(to, w, done)
		return
	}
	p.town.all.Go(func() {
		if err := b.wait(p.town.ctx); err != nil {
			done(err)
			return
		}
		p.Peers.Write(to, &kept, done)
	})
}

func (p linkedPeers) Scan(ctx context.Context, to ais.NodeID, q *replica.Scan) (*replica.Scanned, error) {
	p.town.links.scans.Add(1)
	if err := p.admit(ctx, scanMessages, to, q); err != nil {
		return nil, err
	}
	return p.Peers.Scan(ctx, to, q)
}

func (p linkedPeers) ScanSlots(ctx context.Context, to ais.NodeID, q *replica.ScanSlots) (*replica.ScannedSlots, error) {
	if p.town.links.singleScans.Load() {
		return nil, ais.Errorf(ais.Unavailable, "the bulk scan is lost")
	}
	p.town.links.scans.Add(1)
	if err := p.admit(ctx, scanMessages, to, q); err != nil {
		return nil, err
	}
	return p.Peers.ScanSlots(ctx, to, q)
}

func (p linkedPeers) LocateLogs(ctx context.Context, to ais.NodeID, q precopy.Locate) (precopy.Located, error) {
	if p.town.links.singleScans.Load() {
		var empty precopy.SourceDisk
		for _, log := range q.Logs {
			empty.Holdings = append(empty.Holdings, precopy.Holding{Log: log, InSync: true})
		}
		return precopy.Located{Disks: []precopy.SourceDisk{empty}}, nil
	}
	if err := p.admit(ctx, scanMessages, to, q); err != nil {
		return precopy.Located{}, err
	}
	return p.Peers.LocateLogs(ctx, to, q)
}

func (p linkedPeers) ReadPage(ctx context.Context, to ais.NodeID, q precopy.Read) (precopy.Page, error) {
	p.town.links.scans.Add(1)
	if err := p.admit(ctx, scanMessages, to, q); err != nil {
		return precopy.Page{}, err
	}
	page, err := p.Peers.ReadPage(ctx, to, q)
	if edit := p.town.links.editPage.Load(); edit != nil && err == nil {
		(*edit)(context.WithValue(ctx, receiverKey{}, p.self), &page)
	}
	return page, err
}

func (p linkedPeers) Words(ctx context.Context, to ais.NodeID, q *replica.Words) (*replica.Worded, error) {
	if err := p.admit(ctx, wordsMessages, to, q); err != nil {
		return nil, err
	}
	return p.Peers.Words(ctx, to, q)
}

func (p linkedPeers) States(ctx context.Context, to ais.NodeID, q *replica.States) (*replica.Stated, error) {
	if before := p.town.links.beforeStates.Load(); before != nil {
		if err := (*before)(p.self, q); err != nil {
			return nil, err
		}
	}
	return p.Peers.States(ctx, to, q)
}

func (p linkedPeers) Look(ctx context.Context, to ais.NodeID, q *replica.Look) (*replica.Held, error) {
	if b := p.town.links.intercept(link{lookMessages, p.self, to}, func() any { return q }); b != nil {
		if err := b.wait(ctx); err != nil {
			return nil, err
		}
	}
	return p.Peers.Look(ctx, to, q)
}

func (p linkedPeers) Fetch(ctx context.Context, to ais.NodeID, q *replica.Fetch) (*replica.Fetched, error) {
	if delay := time.Duration(p.town.links.fetchDelay.Load()); delay > 0 {
		p.town.links.fetches.Add(1)
		select {
		case <-time.After(delay):
		case <-ctx.Done():
			return nil, ais.Errorf(ais.Unavailable, "fetch from node %d: %w", to, ctx.Err())
		}
	}
	return p.Peers.Fetch(ctx, to, q)
}

func (p linkedPeers) FetchExtent(ctx context.Context, to ais.NodeID, q *replica.FetchExtent) (*replica.FetchedExtent, error) {
	extent, err := p.Peers.FetchExtent(ctx, to, q)
	if b := p.town.links.intercept(link{extentReplies, p.self, to}, func() any { return q }); b != nil && err == nil {
		err = b.wait(ctx)
	}
	return extent, err
}

func (p linkedPeers) admit(ctx context.Context, kind messageKind, to ais.NodeID, request any) error {
	if refuse := p.town.links.refuseCall.Load(); refuse != nil && (*refuse)(ctx) {
		return ais.Errorf(ais.Unavailable, "the test refuses the call")
	}
	if b := p.town.links.intercept(link{kind, p.self, to}, func() any { return request }); b != nil {
		return b.wait(ctx)
	}
	return nil
}
