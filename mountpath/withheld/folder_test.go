package withheld

import (
	"errors"
	"testing"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/space"
)

func TestFilesOfAnEarlierProcessCountUntilTheyAreErased(t *testing.T) {
	const capacity = 100 << 20
	mem := disk.NewMem(disk.Options{Capacity: capacity})
	f := NewFolder(mem, "/data", space.New(mem, "/data"))
	err := errors.Join(
		mem.MkdirAll(f.dir),
		mem.WriteFileSync(f.dir+"/complete", make([]byte, 5<<20)),
		mem.WriteFileSync(f.dir+"/torn"+partialSuffix, make([]byte, 4<<20)),
		f.count(),
	)
	if err != nil {
		t.Fatal(err)
	}
	if !f.fits(1<<20) || f.fits(2<<20) {
		t.Errorf("with %+v, want room for 1 MiB and not for 2 MiB", f.used)
	}
	names, err := Files(mem, "/data")
	if err != nil || len(names) != 1 {
		t.Errorf("got %q, %v, want only the complete file", names, err)
	}

	if err := errors.Join(f.Erase(t.Context()), f.count()); err != nil {
		t.Fatal(err)
	}
	if *f.used != (usage{}) || !f.fits(capacity/diskShare) {
		t.Errorf("got %+v after the erasure, want all of the share free", f.used)
	}
}
