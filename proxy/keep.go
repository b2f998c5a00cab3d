package proxy

import (
	"sync"

	"github.com/ais/ais/internal/bufpool"
)

// keepBudget bounds the memory of kept bodies. It counts shares of Limits.KeepBytes.
type keepBudget struct {
	mu   sync.Mutex
	used int
}

// take reserves shares, unless more than limit would then be in use.
func (b *keepBudget) take(shares, limit int) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.used+shares > limit {
		return false
	}
	b.used += shares
	return true
}

func (b *keepBudget) give(shares int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.used -= shares
}

// keepBody has the body, or its beginning, kept for another attempt, as far as the budget allows.
func (p *passage) keepBody() {
	limits := &p.g.config.Limits
	size := p.client.body.Size()
	if size == 0 || limits.KeepBytes == 0 || p.subject.form {
		return
	}
	wanted := p.sharesWanted()
	switch {
	case wanted > 1 && p.g.keep.take(wanted, limits.Kept/2): // the other half is left to small bodies
		p.shares = wanted
	case p.g.keep.take(1, limits.Kept):
		p.shares = 1
	default:
		return
	}
	room := p.shares * limits.KeepBytes
	if p.keepsAll() {
		room = int(size)
	}
	p.client.body.Keep(bufpool.Get(room), room)
}

// sharesWanted is more than one for a body that can be forwarded at once only if all of it is kept.
func (p *passage) sharesWanted() int {
	limits := &p.g.config.Limits
	size := p.client.body.Size()
	if size <= int64(limits.KeepBytes) || size > limits.AskBytes {
		return 1
	}
	home, ok := decide(p.g.config.Places, &p.subject)
	if ok && home.Node == p.g.config.Self {
		return 1
	}
	shares := 2
	for int64(shares*limits.KeepBytes) < size {
		shares *= 2 // as bufpool rounds
	}
	return shares
}

// keepsAll reports whether there is a body that can be sent again, however much of it has been read.
func (p *passage) keepsAll() bool {
	size := p.client.body.Size()
	return size > 0 && size <= int64(p.shares*p.g.config.Limits.KeepBytes)
}

// forgetBody undoes keepBody.
func (p *passage) forgetBody() {
	if p.shares > 0 {
		bufpool.Put(p.client.body.Forget())
		p.g.keep.give(p.shares)
	}
}
