package md5lanes

import (
	"slices"
	"sync"

	"github.com/ais/ais/internal/bufpool"
)

const (
	lanes      = 8
	chunkBytes = 128 << 10

	// A group holds at most 12 MiB: the backlogs, and one more chunk for each member.
	membersMax  = 32 // further uploads hash alone
	backlogMax  = 24 // chunks of one upload; more than an extent, which arrives in one burst
	backlogsMax = 64 // chunks of all

	// An upload that is alone gets a goroutine for its MD5 after asideFrom bytes. Each hand-over is of asideChunks.
	asideFrom   = 1 << 20
	asideChunks = 8
)

// state is the four words of MD5 for each lane.
type state [4][lanes]uint32

// Group is the uploads that may be hashed together. It is safe for concurrent use.
type Group struct {
	mu       sync.Mutex
	advanced sync.Cond // a sweep has ended
	members  []*Digest // the oldest first
	chunks   int       // in all backlogs
}

// NewGroup returns a group without members.
func NewGroup() *Group {
	g := &Group{}
	g.advanced.L = &g.mu
	return g
}

// shares reports whether the next chunk of a digest goes to its backlog.
func (g *Group) shares(d *Digest) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !d.joined && len(g.members) < membersMax {
		g.members, d.joined = append(g.members, d), true
	}
	inLanes := d.joined && !g.alone(d) && hasVectors()
	aside := g.alone(d) && d.size >= asideFrom
	if inLanes || aside {
		return true
	}
	g.drain(d)
	return false
}

// add takes a chunk over.
func (g *Group) add(d *Digest, chunk []byte) {
	g.mu.Lock()
	defer g.mu.Unlock()
	d.backlog = append(d.backlog, chunk)
	g.chunks++
	if g.alone(d) && !d.swept && len(d.backlog) >= asideChunks {
		d.swept = true
		go g.hashAside(d)
	}
	for len(d.backlog) > backlogMax || len(d.backlog) > 0 && g.chunks > backlogsMax {
		g.advance(d)
	}
}

// hashAside is a sweep that lasts while an upload is alone and has a backlog.
func (g *Group) hashAside(d *Digest) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for g.alone(d) && len(d.backlog) > 0 {
		chunks := d.backlog[:min(len(d.backlog), asideChunks)]
		g.mu.Unlock()
		for _, chunk := range chunks {
			_, _ = d.md5.Write(chunk) // it never fails
		}
		g.mu.Lock()
		for range chunks {
			g.pop(d)
		}
		g.advanced.Broadcast()
	}
	d.swept = false
	g.advanced.Broadcast()
}

// finish hashes the backlog of a digest, and ends its membership.
func (g *Group) finish(d *Digest) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.drain(d)
	g.remove(d)
}

// abandon drops the backlog of a digest, and ends its membership.
func (g *Group) abandon(d *Digest) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.remove(d)
	for d.swept {
		g.advanced.Wait()
	}
	for len(d.backlog) > 0 {
		g.pop(d)
	}
}

// The methods below run with g.mu held.

func (g *Group) alone(d *Digest) bool { return d.joined && len(g.members) == 1 }

func (g *Group) remove(d *Digest) {
	g.members, d.joined = slices.DeleteFunc(g.members, func(m *Digest) bool { return m == d }), false
}

func (g *Group) pop(d *Digest) {
	bufpool.Put(d.backlog[0])
	d.backlog = slices.Delete(d.backlog, 0, 1)
	g.chunks--
}

func (g *Group) drain(d *Digest) {
	for len(d.backlog) > 0 {
		g.advance(d)
	}
}

// advance runs a sweep that includes d, or waits for one to end. It releases g.mu meanwhile.
func (g *Group) advance(d *Digest) {
	if d.swept {
		g.advanced.Wait()
		return
	}
	digests, chunks := append(make([]*Digest, 0, lanes), d), append(make([][]byte, 0, lanes), d.backlog[0])
	d.swept = true
	for _, m := range g.members {
		if hasVectors() && len(digests) < lanes && len(m.backlog) > 0 && !m.swept {
			digests, chunks, m.swept = append(digests, m), append(chunks, m.backlog[0]), true
		}
	}
	g.mu.Unlock()
	sweep(digests, chunks)
	g.mu.Lock()
	for _, m := range digests {
		m.swept = false
		g.pop(m)
	}
	g.advanced.Broadcast()
}

// sweep adds one chunk to each digest.
func sweep(digests []*Digest, chunks [][]byte) {
	if len(digests) == 1 {
		_, _ = digests[0].md5.Write(chunks[0]) // it never fails
		return
	}
	var s state
	var data [lanes]*[chunkBytes]byte
	for i := range data {
		data[i] = (*[chunkBytes]byte)(chunks[i%len(chunks)]) // spare lanes repeat the others
	}
	for i, d := range digests {
		d.load(&s, i)
	}
	hashChunks(&s, &data)
	for i, d := range digests {
		d.store(&s, i)
	}
}
