package nodedir

import (
	"bytes"
	"log/slog"
	"math/rand/v2"
	"sync"
	"testing"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/raftlog"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/machine"
)

// startOn does what a start does with the secret and the log. The caller closes the log, unless there is an error.
func startOn(mem *disk.Mem, secret, former string) (_ *Dir, err error) {
	d := &Dir{FS: mem, Config: Config{Machine: &machine.Machine{FS: mem}, Path: "/", Secret: secret, FormerSecret: former, Log: slog.New(slog.DiscardHandler)}}
	if d.RaftLog, d.Boot, err = raftlog.Open(d.logOptions()); err != nil {
		return nil, err
	}
	for _, step := range []func() error{d.CheckSecret, d.OpenSecret, d.OpenState, d.RecordSecret} {
		if err := step(); err != nil {
			_ = d.RaftLog.Close()
			return nil, err
		}
	}
	return d, nil
}

func TestAChangeOfTheSecretSurvivesEveryCrash(t *testing.T) {
	t.Parallel()
	entry, err := control.Encode(control.KeyPut{Key: control.Key{AccessKey: "root", Secret: "password", Root: true}})
	mustSucceed(t, err)
	opens := func(mem *disk.Mem, secret, former string) bool {
		d, err := startOn(mem.Clone(), secret, former)
		return err == nil && d.RaftLog.Close() == nil && bytes.Equal(d.Boot.Entries[0].GetData(), entry)
	}
	for _, first := range []string{firstSecret, ""} { // configured, or stored
		mem := disk.NewMem(disk.Options{})
		if first == "" {
			mustSucceed(t, mem.WriteFileSync("/"+secretBase, []byte(firstSecret+"\n")))
		}
		d, err := startOn(mem, first, "")
		mustSucceed(t, err)
		one := new(uint64(1))
		mustSucceed(t, d.RaftLog.Write(raftlog.Batch{Entries: []*raftpb.Entry{{Index: one, Term: one, Data: entry}}, Hard: &raftpb.HardState{Term: one}}))
		mustSucceed(t, d.RaftLog.Close())

		begun := crashesOf(mem, func() {
			d, err = startOn(mem, secondSecret, first)
			mustSucceed(t, err)
		})
		for i, left := range begun {
			if !opens(left, secondSecret, first) || !opens(left, firstSecret, "") {
				t.Errorf("crash %d at the beginning: the node cannot both go on and go back", i)
			}
		}
		for i, left := range crashesOf(mem, func() { mustSucceed(t, d.SecretChange()()) }) {
			if !opens(left, secondSecret, "") {
				t.Errorf("crash %d at the end: the new secret is not enough", i)
			}
		}
		mustSucceed(t, d.RaftLog.Close())
		if opens(mem, "", "") || opens(mem, firstSecret, "") {
			t.Error("the node starts without the new secret")
		}
		mustSucceed(t, mem.Remove("/"+fingerprintBase))
		if opens(mem, "", "") || opens(mem, firstSecret, "") {
			t.Error("the old secret still opens the log")
		}
	}
}

// crashesOf returns what a power cut would leave before each change that a step makes.
func crashesOf(mem *disk.Mem, step func()) (all []*disk.Mem) {
	var mu sync.Mutex // the database writes in goroutines of its own
	mem.SetHook(func(op disk.Op) error {
		if op.Change > 0 {
			left := mem.Clone().Crash(rand.New(rand.NewPCG(uint64(op.Change), 1)), disk.Random)
			mu.Lock()
			defer mu.Unlock()
			all = append(all, left)
		}
		return nil
	})
	step()
	mem.SetHook(nil)
	mu.Lock()
	defer mu.Unlock()
	return all
}
