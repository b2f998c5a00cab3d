package statecopy

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/raftlog"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/space"
)

func TestLargeStateIsCopiedSoonOnlyForWhatLeasesNeed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const rest = 4 * copyEvery
		fsys := disk.NewMem(disk.Options{})
		path := &mountpath.Path{Dir: "/m0", FS: fsys, Space: space.New(fsys, "/")}
		if err := fsys.MkdirAll(path.Data()); err != nil {
			t.Fatal(err)
		}
		var copies atomic.Int32
		state := control.NewNewest(control.NewView())
		apply := func(c control.Command) {
			v, _, err := state.View().Apply(state.View().Index()+1, c)
			if err != nil {
				t.Fatal(err)
			}
			state.Publish(v)
		}
		apply(control.ClusterInit{Cluster: 1, HashSeed: 2, CreatedUnix: 3})
		data := make([]byte, rest/time.Second*copyBytesPerSecond)
		k := &copyKeeper{state: state, path: path, log: slog.New(slog.DiscardHandler),
			encoder: &copyEncoder{snapshot: func(v *control.View) (raftlog.Snapshot, error) {
				copies.Add(1)
				return raftlog.Snapshot{Index: uint64(v.Index()), Term: 1, Conf: &raftpb.ConfState{Voters: []uint64{1}}, Data: data}, nil
			}}}
		ctx, stop := context.WithCancel(t.Context())
		var running sync.WaitGroup
		defer running.Wait()
		defer stop()
		running.Go(func() { k.run(ctx) })
		synctest.Wait()
		copies.Store(0)

		for range 2 * rest / time.Second {
			v, _, err := state.View().ApplyEntry(state.View().Index()+1, nil)
			if err != nil {
				t.Fatal(err)
			}
			state.Publish(v)
			<-time.After(time.Second)
			synctest.Wait()
		}
		if got := copies.Swap(0); got != 2 {
			t.Errorf("%d copies in %s of minor changes, want 2", got, 2*rest)
		}
		apply(control.KeyPut{Key: control.Key{AccessKey: "ROOT", Secret: "0123456789", Root: true}})
		<-time.After(copyEvery)
		synctest.Wait()
		if got := copies.Load(); got != 1 {
			t.Errorf("%d copies within %s of a new key, want 1", got, copyEvery)
		}
	})
}
