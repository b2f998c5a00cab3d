package statecopy

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"strings"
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

// TestCopiesAreNotWrittenForEachChange changes the state every 100 ms, on a disk that takes nothing for a while.
func TestCopiesAreNotWrittenForEachChange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fsys := disk.NewMem(disk.Options{})
		path := &mountpath.Path{Dir: "/m0", FS: fsys, Space: space.New(fsys, "/")}
		if err := fsys.MkdirAll(path.Data()); err != nil {
			t.Fatal(err)
		}
		written, broken := 0, false
		fsys.SetHook(func(op disk.Op) error {
			if op.Kind != disk.OpRename {
				return nil
			}
			if broken {
				return errors.New("disk on fire")
			}
			written++
			return nil
		})
		var said bytes.Buffer
		state := control.NewNewest(control.NewView())
		k := &copyKeeper{state: state, path: path, log: slog.New(slog.NewTextHandler(&said, nil)),
			encoder: &copyEncoder{snapshot: func(v *control.View) (raftlog.Snapshot, error) {
				data, err := control.EncodeSnapshot(v)
				return raftlog.Snapshot{Index: uint64(v.Index()), Term: 1, Conf: &raftpb.ConfState{Voters: []uint64{1}}, Data: data}, err
			}}}
		change := func() {
			v, _, err := state.View().ApplyEntry(state.View().Index()+1, nil)
			if err != nil {
				t.Fatal(err)
			}
			state.Publish(v)
		}
		change()
		ctx, stop := context.WithCancel(t.Context())
		ended := make(chan struct{})
		go func() {
			defer close(ended)
			k.run(ctx)
		}()
		pass := func(d time.Duration) {
			for range d / (100 * time.Millisecond) {
				<-time.After(100 * time.Millisecond)
				change()
			}
			synctest.Wait()
		}
		pass(4 * copyEvery)
		if written != 4 && written != 5 {
			t.Errorf("%d copies in %s of changes, want one in %s", written, 4*copyEvery, copyEvery)
		}
		broken = true
		pass(4 * copyEvery)
		if said := strings.Count(said.String(), "no copy of the control state"); said != 1 {
			t.Errorf("a disk that takes nothing was told of %d times, want once", said)
		}
		broken, written = false, 0
		pass(copyEvery)
		change()
		last := state.View().Index()
		stop()
		<-ended
		s, err := raftlog.ReadSnapshot(fsys, filepath.Join(path.Data(), Base))
		if err != nil || s.Index != uint64(last) || written < 2 {
			t.Errorf("after the disk was well, and a stop: copy of index %d after %d writes, %v; want index %d", s.Index, written, err, last)
		}
	})
}
