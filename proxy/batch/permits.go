package batch

import (
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/proxy/gate"
)

// renewEvery is how long a batch goes on with the credentials and policies that it last loaded.
const renewEvery = 5 * time.Second

// permit is the result of authorizing an entry in advance. It does not change, so lanes may read it.
type permit struct {
	name      string // of the bucket or snapshot, as the entry has it
	bucket    *ais.Bucket
	undecided bool // the decision depends on the object
}

// permits authorizes the entries of a batch.
type permits struct {
	gate    gate.Ahead
	permits []permit
	buckets map[string]*ais.Bucket // as last loaded
	sharing map[string]bool        // the buckets in which gate.Ahead.Screen has found a shared object
	loaded  time.Time
	renewed bool // the permits may be outdated
}

func newPermits(c *gate.Caller, count int) *permits {
	return &permits{gate: gate.Ahead{Caller: c}, permits: make([]permit, 0, count), buckets: map[string]*ais.Bucket{},
		sharing: map[string]bool{}, loaded: time.Now()}
}

// add checks and authorizes the next entry.
func (p *permits) add(e *Entry) (err error) {
	if err := e.check(); err != nil {
		return err
	}
	b := p.buckets[e.Bucket]
	if b == nil {
		if err := ais.CheckReadableName(e.Bucket); err != nil {
			return err
		}
		if b, err = p.gate.Readable(e.Bucket); err != nil {
			return err
		}
		p.buckets[e.Bucket] = b
	}
	on := gate.Resource{Bucket: b, Key: e.Key, Remote: true}
	undecided, err := p.gate.Allow(on)
	p.permits = append(p.permits, permit{e.Bucket, b, undecided})
	if undecided && !p.sharing[e.Bucket] { // so a batch has at most one such lookup for each bucket
		p.sharing[e.Bucket], err = p.gate.Screen(on)
	}
	return err
}

func (p *permits) resource(i int, key string) gate.Resource {
	return gate.Resource{Bucket: p.buckets[p.permits[i].name], Key: key, Remote: true}
}

// renew reloads the user and the buckets when that is due, so that a revocation ends a long batch.
func (p *permits) renew(now time.Time) error {
	if now.Sub(p.loaded) < renewEvery {
		return nil
	}
	p.loaded, p.renewed = now, true
	for name, old := range p.buckets {
		b, err := p.gate.Reload(old)
		if err != nil {
			return err
		}
		p.buckets[name] = b
	}
	return p.gate.Caller.Renew(now)
}

// confirm authorizes showing what a lane has found. It reports false if that takes metadata which the lane did not ask for.
func (p *permits) confirm(i int, key string, it *item) (decided bool, err error) {
	switch {
	case it.Status == statusNoObject:
		return true, p.gate.AllowMissing(p.resource(i, key))
	case p.permits[i].undecided:
		meta, err := format.DecodeMeta(it.Meta)
		if err != nil {
			return false, nil
		}
		return true, p.gate.AllowFound(p.resource(i, key), &ais.Object{Name: key, Attributes: meta.Attributes})
	case p.renewed:
		undecided, err := p.gate.Allow(p.resource(i, key))
		return !undecided, err
	}
	return true, nil
}
