package md5lanes

import (
	"crypto/md5"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
)

func randomBytes(n int) []byte {
	b := make([]byte, n)
	_, _ = rand.NewChaCha8([32]byte{}).Read(b)
	return b
}

func wantEmpty(t *testing.T, g *Group) {
	t.Helper()
	if len(g.members) != 0 || g.chunks != 0 {
		t.Errorf("the group still has %d members and %d chunks", len(g.members), g.chunks)
	}
}

// One goroutine feeds all digests in turn, so the sweeps have a known number of lanes.
func TestEveryNumberOfUploads(t *testing.T) {
	t.Parallel()
	data := randomBytes(8 << 20)
	for _, uploads := range []int{1, 2, 3, lanes, lanes + 1, membersMax + 2} {
		g, digests := NewGroup(), make([]*Digest, uploads)
		for i := range digests {
			digests[i] = g.New()
		}
		const piece = 50_001
		size, most := (2*backlogsMax/max(uploads, 3)*chunkBytes/piece+6)*piece, 0
		for at := 0; at < size; at += piece {
			for i, d := range digests {
				d.Add(data[i+at:][:piece])
				g.mu.Lock()
				most = max(most, g.chunks)
				g.mu.Unlock()
			}
		}
		if shared := hasVectors() || uploads == 1; most > backlogsMax || shared != (most > 0) {
			t.Errorf("%d uploads held up to %d chunks", uploads, most)
		}
		for i, d := range digests {
			if got, want := d.Sum(), md5.Sum(data[i:][:size]); got != want {
				t.Errorf("upload %d of %d: got %x, want %x", i, uploads, got, want)
			}
		}
		wantEmpty(t, g)
	}
}

func TestConcurrentUploadsThatEndOrAreAbandoned(t *testing.T) {
	t.Parallel()
	data, g := randomBytes(4<<20), NewGroup()
	var uploads sync.WaitGroup
	for seed := range uint64(12) {
		uploads.Go(func() {
			random, d := rand.New(rand.NewPCG(seed, 0)), g.New()
			for range 6 {
				body := data[random.IntN(1000):][:max(0, random.IntN(30)*chunkBytes+random.IntN(3)-1)]
				for rest := body; len(rest) > 0; {
					n := min(len(rest), random.IntN(3*chunkBytes))
					d.Add(rest[:n])
					rest = rest[n:]
				}
				if random.IntN(3) > 0 {
					if got, want := d.Sum(), md5.Sum(body); got != want || d.Sum() != want {
						t.Errorf("seed %d, %d bytes: got %x, want %x", seed, len(body), got, want)
					}
				}
				d.Reset()
			}
		})
	}
	uploads.Wait()
	wantEmpty(t, g)
}

func TestAnUploadOutlastsTheOthers(t *testing.T) {
	t.Parallel()
	data, g := randomBytes(1<<20), NewGroup()
	stays, leaves := g.New(), g.New()
	leaves.Add(data)
	stays.Add(data[:600_000])
	leaves.Reset()
	stays.Add(data[600_000:])
	if got, want := stays.Sum(), md5.Sum(data); got != want {
		t.Errorf("got %x, want %x", got, want)
	}
	wantEmpty(t, g)
}

// heldMD5 hashes only while its gate is open.
type heldMD5 struct {
	resumable
	gate chan struct{}
}

func (h heldMD5) Write(p []byte) (int, error) {
	<-h.gate
	return h.resumable.Write(p)
}

// holdAfter returns a digest that is alone, has hashed the first bytes, and hashes no more until open is called.
func holdAfter(g *Group, first []byte) (d *Digest, open func()) {
	d = g.New()
	d.Add(first)
	gate := make(chan struct{})
	d.md5 = heldMD5{d.md5, gate}
	return d, func() { close(gate) }
}

func TestLoneUploadRunsAheadOfItsMD5(t *testing.T) {
	data := randomBytes(8 << 20)
	for _, joined := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			g := NewGroup()
			d, open := holdAfter(g, data[:asideFrom])
			if g.chunks != 0 {
				t.Errorf("a short body has a backlog of %d chunks", g.chunks)
			}
			var upload sync.WaitGroup
			upload.Go(func() { d.Add(data[asideFrom:]) })
			synctest.Wait()
			if g.chunks != backlogMax+1 || !d.swept {
				t.Errorf("the upload waits with %d chunks, want %d", g.chunks, backlogMax+1)
			}
			other := g.New()
			if joined {
				other.Add(data[:1<<20])
			}
			open()
			upload.Wait()
			if got, want := d.Sum(), md5.Sum(data); got != want {
				t.Errorf("got %x, want %x", got, want)
			}
			if got, want := other.Sum(), md5.Sum(data[:other.size]); got != want {
				t.Errorf("the other upload: got %x, want %x", got, want)
			}
			wantEmpty(t, g)
		})
	}
}

func TestResetWaitsForTheGoroutineOfALoneUpload(t *testing.T) {
	data := randomBytes(3 << 20)
	synctest.Test(t, func(t *testing.T) {
		g := NewGroup()
		d, open := holdAfter(g, data[:asideFrom])
		d.Add(data[asideFrom:])
		synctest.Wait()
		reset := false
		go func() {
			d.Reset()
			reset = true
		}()
		if synctest.Wait(); reset {
			t.Error("Reset has returned while the backlog was being hashed")
		}
		open()
		synctest.Wait()
		if got, want := d.Sum(), md5.Sum(nil); got != want {
			t.Errorf("got %x, want %x", got, want)
		}
		wantEmpty(t, g)
	})
}

func BenchmarkUploads(b *testing.B) {
	piece := randomBytes(64 << 10)
	for _, uploads := range []int{1, 2, 4, 8} {
		b.Run(fmt.Sprint(uploads), func(b *testing.B) {
			g, digests := NewGroup(), make([]*Digest, uploads)
			for i := range digests {
				digests[i] = g.New()
			}
			b.SetBytes(int64(uploads * len(piece)))
			for b.Loop() {
				for _, d := range digests {
					d.Add(piece)
				}
			}
		})
	}
}
