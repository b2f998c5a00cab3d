package mountpath

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// datasets shows /a1 and /a2 as datasets of the pool "a", and /b1 as one of the pool "b". Dataset N uses N GiB, and
// each pool has 10 GiB free.
type datasets struct{ disk.FS }

func (d datasets) Usage(dir string) (disk.Usage, error) {
	return disk.Usage{Total: int64(10+dir[2]-'0') << 30, Free: 10 << 30, DeviceID: uint64(dir[1])<<8 | uint64(dir[2])}, nil
}

// pools also tells which pool a dataset belongs to.
type pools struct{ datasets }

func (pools) Filesystem(dir string) (disk.Filesystem, error) {
	return disk.Filesystem{ID: dir[1:2], Pooled: true}, nil
}

func strictOptions(fsys disk.FS, paths ...string) Options {
	o := options(fsys, paths...)
	o.AllowSharedFilesystem, o.NewID = false, nil
	return o
}

func TestNewDatasetsOfOnePoolAreRefused(t *testing.T) {
	fsys := pools{datasets{newDisk(t)}}
	wantRefused(t, strictOptions(fsys, "/a1", "/b1", "/a2"), ais.Invalid, "/a1", "/a2", "same filesystem")
	s := mustOpen(t, strictOptions(fsys, "/a1"))
	if _, err := s.AttachTo(t.Context(), "/a2", Main); !ais.IsKind(err, ais.Invalid) {
		t.Errorf("attach in the same pool: got %v, want a refusal", err)
	}
	if p, err := s.AttachTo(t.Context(), "/b1", Main); err != nil || p.Filesystem() != "b" {
		t.Errorf("attach in another pool: got %+v, %v", p, err)
	}
}

func TestExistingDatasetsOfOnePoolCountOnce(t *testing.T) {
	released := datasets{newDisk(t)}
	if err := mustOpen(t, strictOptions(released, "/a1", "/a2", "/b1")).Close(); err != nil {
		t.Fatal(err)
	}
	var log bytes.Buffer
	o := strictOptions(pools{released}, "/a1", "/a2", "/b1", "/a3")
	o.Logger = slog.New(slog.NewTextHandler(&log, nil))
	s := mustOpen(t, o)
	if !strings.Contains(log.String(), "mountpath=/a2 other=/a1") {
		t.Errorf("the log does not name the mountpaths that share a pool:\n%s", &log)
	}
	wantUsage := func(stage string) {
		t.Helper()
		got := s.Usage(t.Context(), s.Paths())
		if len(got) != 3 {
			t.Fatalf("%s: got %d mountpaths, want the 3 old ones", stage, len(got))
		}
		for i, want := range []struct{ gib, sharing int }{{13, 2}, {13, 2}, {11, 1}} {
			if u := got[i]; u.Err != nil || u.Total != int64(want.gib)<<30 || u.Sharing != want.sharing {
				t.Errorf("%s: %s: got %+v, want %+v", stage, s.Paths()[i].Dir, u, want)
			}
		}
	}
	wantUsage("after the start")

	id := s.Paths()[1].ID
	if _, err := s.Lose(t.Context(), map[ais.MountpathID]*ais.SlotSet{id: {}}, 1, true); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Enable(t.Context(), id, ""); err != nil {
		t.Fatalf("enable after a loss: %v", err)
	}
	wantUsage("after a loss and a return")
}
