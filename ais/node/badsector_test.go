package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/nodedir"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktest"
	"github.com/ais/ais/internal/machine"
)

// failingReads returns a machine that cannot read the files with a prefix, until one of them or their directory is replaced.
func failingReads(prefix string, errno syscall.Errno) *machine.Machine {
	var replaced atomic.Bool
	m := realMachine()
	m.FS = disktest.NewFaulty(m.FS, func(op disk.Op) error {
		if op.Kind == disk.OpRename && (op.To == prefix || strings.HasPrefix(prefix, op.Name)) {
			replaced.Store(true)
		}
		if op.Kind == disk.OpRead && strings.HasPrefix(op.Name, prefix) && !replaced.Load() {
			return errno
		}
		return nil
	})
	return m
}

// stopWhenReady ends a node as soon as it has started.
type stopWhenReady context.CancelFunc

func (stop stopWhenReady) Greet() { stop() }

func startAndStop(t *testing.T, cfg Config, m *machine.Machine) error {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	return Run(ctx, cfg, Surroundings{Log: slog.New(slog.DiscardHandler), Announce: io.Discard, Machine: m, Greeter: stopWhenReady(cancel)})
}

func storedRecord(t *testing.T, cfg Config) nodedir.Record {
	t.Helper()
	r, err := nodedir.ReadRecord(disk.OS(), cfg.Dir)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func setAside(cfg Config) []string {
	names, _ := filepath.Glob(filepath.Join(cfg.Dir, "*.aside-*"))
	return names
}

// storeSecret makes the directory one that an earlier release has left.
func storeSecret(t *testing.T, cfg Config) {
	mustSucceed(t, os.WriteFile(filepath.Join(cfg.Dir, "secret"), []byte(cfg.Secret+"\n"), 0o600))
}

func TestBadSectorInTheDirectoryOfASoleNode(t *testing.T) {
	const secret = "a secret of some length"
	for _, roles := range []ais.Roles{ais.RoleProxy | ais.RoleTarget, ais.RoleProxy} {
		cfg := testConfig(t, t.TempDir())
		cfg.Roles = roles
		cfg.Secret = secret
		if err := startAndStop(t, cfg, nil); err != nil {
			t.Fatal(err)
		}
		storeSecret(t, cfg)
		for _, c := range []struct{ file, secret, remedy string }{
			{"secret", "", "AIS_CLUSTER_SECRET"},
			{"control/promise", secret, ""},
			{"control/db/MANIFEST", secret, ""},
			{"control.spare", secret, ""},
			{"node.json", secret, ""},
			{"secret", secret, ""},
		} {
			before := storedRecord(t, cfg)
			cfg.Secret = c.secret
			err := startAndStop(t, cfg, failingReads(filepath.Join(cfg.Dir, c.file), syscall.EIO))
			if c.remedy != "" {
				if err == nil || !strings.Contains(err.Error(), c.remedy) || len(setAside(cfg)) > 0 {
					t.Fatalf("%s, %s: got %v and set aside %v, want only an error with %q", roles, c.file, err, setAside(cfg), c.remedy)
				}
				continue
			}
			after := storedRecord(t, cfg)
			if err != nil || after.Node != before.Node || after.Cluster != before.Cluster || after.Epoch <= before.Epoch {
				t.Errorf("%s, %s: got %+v, %v, want a later start of %+v", roles, c.file, after, err, before)
			}
		}
	}
}

func TestFlippedIDInTheRecordOfASoleNode(t *testing.T) {
	cfg := testConfig(t, t.TempDir())
	if err := startAndStop(t, cfg, nil); err != nil {
		t.Fatal(err)
	}
	want := storedRecord(t, cfg)
	name := filepath.Join(cfg.Dir, "node.json")
	for id, flipped := range map[fmt.Stringer]fmt.Stringer{want.Node: want.Node ^ 1<<21, want.Cluster: want.Cluster ^ 1} {
		text, err := os.ReadFile(name)
		if err != nil || !strings.Contains(string(text), id.String()) {
			t.Fatalf("got %q and %v, want %s in it", text, err, id)
		}
		if err := os.WriteFile(name, []byte(strings.Replace(string(text), id.String(), flipped.String(), 1)), 0o600); err != nil {
			t.Fatal(err)
		}
		err = startAndStop(t, cfg, nil)
		if got := storedRecord(t, cfg); err != nil || got.Node != want.Node || got.Cluster != want.Cluster {
			t.Fatalf("got %+v and %v, want the ids of %+v", got, err, want)
		}
	}
}

func TestBadInodeInTheDirectoryNamesTheRemedy(t *testing.T) {
	cfg := testConfig(t, t.TempDir())
	cfg.Secret = "a secret of some length"
	if err := startAndStop(t, cfg, nil); err != nil {
		t.Fatal(err)
	}
	storeSecret(t, cfg)
	for _, file := range []string{"lock", "node.json", "secret", "tls", "control", "control/promise", "control/db/MANIFEST"} {
		bad := filepath.Join(cfg.Dir, file)
		m := realMachine()
		m.FS = disktest.NewFaulty(m.FS, func(op disk.Op) error {
			if strings.HasPrefix(op.Name, bad) {
				return syscall.EIO
			}
			return nil
		})
		if file == "lock" {
			m.Lock = func(name string) (io.Closer, error) {
				return nil, &fs.PathError{Op: "open", Path: name, Err: syscall.EIO}
			}
		}
		err := startAndStop(t, cfg, m)
		if err == nil || !strings.Contains(err.Error(), "fsck") || strings.Contains(err.Error(), "another node is running") {
			t.Errorf("%s: got %v, want the remedy", file, err)
		}
	}
	if err := startAndStop(t, cfg, nil); err != nil || len(setAside(cfg)) > 0 {
		t.Errorf("after the repair: got %v, and set aside %v", err, setAside(cfg))
	}
}

func TestANodeWhoseDirectoryDiesNamesIt(t *testing.T) {
	cfg := onDrives(t, 1)
	var dead atomic.Bool
	m := realMachine()
	m.FS = disktest.NewFaulty(m.FS, func(op disk.Op) error {
		if dead.Load() && strings.HasPrefix(op.Name, cfg.Dir) {
			return syscall.EIO
		}
		return nil
	})
	r := startIn(t, cfg, Surroundings{Log: slog.New(slog.DiscardHandler), Machine: m})
	defer r.client.Close()
	defer r.cancel()
	dead.Store(true)
	if _, err := r.client.CreateUser(t.Context(), api.UserCreate{Name: "late"}); err == nil {
		t.Fatal("a change was acknowledged without a control log")
	}
	if err := <-r.ended; !errors.Is(err, syscall.EIO) || !strings.Contains(err.Error(), cfg.Dir) {
		t.Errorf("got %v, want an I/O error in %s", err, cfg.Dir)
	}
}

func TestOnlyDamageSetsTheControlLogAside(t *testing.T) {
	cfg := testConfig(t, t.TempDir())
	cfg.Secret = "a secret of some length"
	if err := startAndStop(t, cfg, nil); err != nil {
		t.Fatal(err)
	}
	storeSecret(t, cfg)
	cfg.Join = []string{freePort(t)}
	load := func(m *machine.Machine) (ais.SeatID, error) {
		d, err := nodedir.Lock(cfg.dir(m, slog.New(slog.DiscardHandler)))
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = d.Close() }()
		if err := d.Load(); err != nil {
			return 0, err
		}
		return d.Boot.Seat, d.OpenSecret()
	}
	voter, err := load(realMachine())
	if err != nil {
		t.Fatal(err)
	}
	// The log waits for memory and descriptors, and so cannot fail for them.
	for file, errno := range map[string]syscall.Errno{"node.json": syscall.ENOMEM, "secret": syscall.EMFILE,
		"control/promise": syscall.EACCES, "control/db/MANIFEST": syscall.EACCES} {
		if _, err := load(failingReads(filepath.Join(cfg.Dir, file), errno)); err == nil || len(setAside(cfg)) > 0 {
			t.Fatalf("%s, %v: got %v and set aside %v, want only an error", file, errno, err, setAside(cfg))
		}
	}
	member, err := load(failingReads(filepath.Join(cfg.Dir, "control/promise"), syscall.EIO))
	if err != nil || member == voter || len(setAside(cfg)) != 1 {
		t.Errorf("a bad sector: got member %s, %v, and set aside %v, want a member other than %s", member, err, setAside(cfg), voter)
	}
}
