package erasure

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"fmt"
	"net"
	"os"
	"path"
	"sync"
	"testing"
	"time"

	"github.com/klauspost/reedsolomon"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/internal/transport/clusterca"
	"github.com/ais/ais/mountpath/shard"
)

// benchSize is the size of a shard in the benchmarks.
const benchSize = 64 << 20

// fileHome is a Home whose plan lies in files.
type fileHome struct{ files []disk.File }

func (h *fileHome) ReadPlanned(_ ais.SetID, i int, p []byte, off int64) error {
	_, err := h.files[i].ReadAt(p, off-shard.HeaderSize)
	return err
}

func (*fileHome) Refers(sets []ais.SetID) []bool { return make([]bool, len(sets)) }

// newFileHome writes the bodies of k data shards into files.
func newFileHome(b *testing.B, k int) *fileHome {
	h := &fileHome{}
	for i, body := range bodies(1, k, benchSize) {
		f, err := disk.OS().OpenFile(path.Join(b.TempDir(), fmt.Sprint(i)), disk.Create)
		if err == nil {
			_, err = f.WriteAt(body, 0)
		}
		if err == nil {
			err = f.Sync()
		}
		if err != nil {
			b.Fatal(err)
		}
		b.Cleanup(func() { f.Close() })
		h.files = append(h.files, f)
	}
	return h
}

// alone is a cluster of one target with mountpaths on a real disk.
func alone(b *testing.B, h Home, mountpaths int) *Sets {
	m, err := cmap.New(1).Join(cmap.Node{ID: 1, Seat: 1, Roles: ais.RoleTarget, Epoch: 1, Weight: 1})
	if err != nil {
		b.Fatal(err)
	}
	s := New(Options{Self: 1, Map: func() *cmap.Map { return m }, Lease: func() error { return nil }, Home: h})
	var shelves []Shelf
	for i := range mountpaths {
		f, err := shard.Open(shard.Options{FS: disk.OS(), Dir: b.TempDir(), Cluster: testCluster})
		if err != nil {
			b.Fatal(err)
		}
		b.Cleanup(f.Close)
		shelves = append(shelves, Shelf{Mountpath: ais.MountpathID(i + 1), Folder: f})
	}
	s.Arrange(shelves)
	return s
}

// BenchmarkEncode reads four bodies, computes two others, writes all six, syncs them and reads them back. In turns the same is done with nothing but
// the library and the same files; "of-bare" is how fast the first is in relation to that.
func BenchmarkEncode(b *testing.B) {
	const k, m = 4, 2
	h := newFileHome(b, k)
	s := alone(b, h, k+m)
	code, err := reedsolomon.New(k, m)
	if err != nil {
		b.Fatal(err)
	}
	dir := b.TempDir()
	var bare time.Duration
	b.SetBytes(k * benchSize)
	for range b.N {
		set := s.NewSet(k, m)
		if err := s.Encode(b.Context(), Plan{Set: set, Home: 1, Size: benchSize}, nil); err != nil {
			b.Fatal(err)
		}
		b.StopTimer()
		if err := s.remove(set); err != nil {
			b.Fatal(err)
		}
		began := time.Now()
		if err := bareEncode(code, h, dir, k, m); err != nil {
			b.Fatal(err)
		}
		bare += time.Since(began)
		b.StartTimer()
	}
	b.ReportMetric(float64(bare)/float64(b.Elapsed()), "of-bare")
}

// bareEncode does what Encode does without hashes, headers and checks. Reading and coding are one step, and the files are written side by side.
func bareEncode(code reedsolomon.Encoder, h *fileHome, dir string, k, m int) error {
	files := make([]disk.File, k+m)
	pieces := make([][]byte, k+m)
	for i := range files {
		f, err := disk.OS().OpenFile(path.Join(dir, fmt.Sprint(i)), disk.Create)
		if err != nil {
			return err
		}
		defer os.Remove(path.Join(dir, fmt.Sprint(i))) // as quick as the sync before it was slow
		defer f.Close()
		files[i], pieces[i] = f, make([]byte, windowMost)
		if err := f.Preallocate(0, benchSize); err != nil {
			return err
		}
	}
	for off := int64(0); off < benchSize; off += windowMost {
		if err := atOnce(k, func(i int) error { _, err := h.files[i].ReadAt(pieces[i], off); return err }); err != nil {
			return err
		}
		if err := code.Encode(pieces); err != nil {
			return err
		}
		if err := atOnce(k+m, func(i int) error { _, err := files[i].WriteAt(pieces[i], off); return err }); err != nil {
			return err
		}
	}
	return atOnce(k+m, func(i int) error {
		if err := files[i].Sync(); err != nil {
			return err
		}
		_ = files[i].DropCache(0, benchSize) // advice
		for off := int64(0); off < benchSize; off += windowMost {
			if _, err := files[i].ReadAt(pieces[i], off); err != nil {
				return err
			}
		}
		return nil
	})
}

// BenchmarkMend computes a lost shard out of four others, in turns with the bare library, as BenchmarkEncode does.
func BenchmarkMend(b *testing.B) {
	const k, m = 4, 2
	h := newFileHome(b, k)
	s := alone(b, h, k+m)
	set := s.NewSet(k, m)
	if err := s.Encode(b.Context(), Plan{Set: set, Home: 1, Size: benchSize}, nil); err != nil {
		b.Fatal(err)
	}
	code, err := reedsolomon.New(k, m)
	if err != nil {
		b.Fatal(err)
	}
	name := path.Join(b.TempDir(), "lost")
	var bare time.Duration
	b.SetBytes(benchSize)
	for i := range b.N {
		b.StopTimer()
		lost := set.Volume(i % k)
		shelf, _ := s.shelfOf(lost)
		if err := shelf.Folder.Remove(lost); err != nil {
			b.Fatal(err)
		}
		b.StartTimer()
		if err := s.rebuild(b.Context(), set, nil); err != nil {
			b.Fatal(err)
		}
		b.StopTimer()
		began := time.Now()
		if err := bareMend(code, h, name); err != nil {
			b.Fatal(err)
		}
		bare += time.Since(began)
		b.StartTimer()
	}
	if s.Counts().Mended != int64(b.N) {
		b.Fatalf("%d shards were computed anew, want %d", s.Counts().Mended, b.N)
	}
	b.ReportMetric(float64(bare)/float64(b.Elapsed()), "of-bare")
}

// bareMend reads four files, computes another and writes it, syncs it and reads it back.
func bareMend(code reedsolomon.Encoder, h *fileHome, name string) error {
	f, err := disk.OS().OpenFile(name, disk.Create)
	if err != nil {
		return err
	}
	defer os.Remove(name)
	defer f.Close()
	if err := f.Preallocate(0, benchSize); err != nil {
		return err
	}
	pieces, required := make([][]byte, 6), make([]bool, 6)
	for i := range pieces {
		pieces[i] = make([]byte, windowMost)
	}
	for _, from := range h.files { // shards are not in the page cache either
		_ = from.DropCache(0, benchSize) // advice
	}
	required[4] = true
	for off := int64(0); off < benchSize; off += windowMost {
		if err := atOnce(4, func(i int) error { _, err := h.files[i].ReadAt(pieces[i], off); return err }); err != nil {
			return err
		}
		pieces[4], pieces[5] = pieces[4][:0], pieces[5][:0]
		if err := code.ReconstructSome(pieces, required); err != nil {
			return err
		}
		if _, err := f.WriteAt(pieces[4], off); err != nil {
			return err
		}
	}
	if err := f.Sync(); err != nil {
		return err
	}
	_ = f.DropCache(0, benchSize) // advice
	for off := int64(0); off < benchSize; off += windowMost {
		if _, err := f.ReadAt(pieces[0], off); err != nil {
			return err
		}
	}
	return nil
}

// BenchmarkRead reads ranges of a shard that lies here, at another node over TLS, and of one that is lost.
func BenchmarkRead(b *testing.B) {
	ca, err := clusterca.New(rand.Reader, testCluster)
	if err != nil {
		b.Fatal(err)
	}
	cluster := cmap.New(1)
	hosts := map[ais.NodeID]string{}
	var listeners []net.Listener
	for id := ais.NodeID(1); id <= 4; id++ {
		if cluster, err = cluster.Join(cmap.Node{ID: id, Seat: ais.SeatID(id), Roles: ais.RoleTarget, Epoch: 1, Weight: 1}); err != nil {
			b.Fatal(err)
		}
		ln, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			b.Fatal(err)
		}
		hosts[id] = ln.Addr().String()
		listeners = append(listeners, ln)
	}
	h := newFileHome(b, 2)
	var nodes []*Sets
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	b.Cleanup(func() { cancel(); running.Wait() })
	for i, ln := range listeners {
		id := ais.NodeID(i + 1)
		key, err := clusterca.NewKey(rand.Reader)
		if err != nil {
			b.Fatal(err)
		}
		certificate, err := ca.Issue(rand.Reader, key.Public().(ed25519.PublicKey), transport.Peer{Node: id, Roles: ais.RoleTarget, Cluster: testCluster})
		if err != nil {
			b.Fatal(err)
		}
		mux := transport.NewMux()
		e, err := transport.New(clusterca.Identity{CA: ca.Certificate(), Certificate: certificate, Key: key}, transport.Options{Config: transport.Default(), Mux: mux})
		if err != nil {
			b.Fatal(err)
		}
		s := alone(b, h, 1)
		s.opt.Self, s.opt.Network, s.opt.Map = id, e, func() *cmap.Map { return cluster }
		s.opt.Find = func(id ais.NodeID) (string, bool) { return hosts[id], true }
		s.Serve(mux, func(transport.Peer) error { return nil })
		nodes = append(nodes, s)
		running.Go(func() { _ = e.Run(ctx, ln) })
	}
	set := nodes[0].NewSet(2, 1)
	if err := nodes[0].Encode(ctx, Plan{Set: set, Home: 1, Size: benchSize}, nil); err != nil {
		b.Fatal(err)
	}
	holder := cluster.Holders(set)[0]
	run := func(name string, by *Sets) {
		for _, size := range []int{4 << 10, 1 << 20} {
			b.Run(fmt.Sprintf("%s/%dKiB", name, size>>10), func(b *testing.B) {
				p := make([]byte, size)
				b.SetBytes(int64(size))
				b.ReportAllocs()
				off := int64(0)
				for b.Loop() {
					if err := by.ReadShard(ctx, set.Volume(0), p, shard.HeaderSize+off); err != nil {
						b.Fatal(err)
					}
					off = (off + 5*int64(size)) % (benchSize - int64(size))
				}
			})
		}
	}
	run("here", nodes[holder-1])
	run("there", nodes[holder%4])
	if err := nodes[holder-1].remove(set); err != nil {
		b.Fatal(err)
	}
	run("lost", nodes[holder%4])
}
