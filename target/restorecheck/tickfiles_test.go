package restorecheck

import (
	"reflect"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume"
)

func TestTickFileKeepsTheEnds(t *testing.T) {
	p := Mountpath{ID: 1, FS: disk.NewMem(disk.Options{}), Dir: "/"}
	want := volume.Ends{SealedTo: 2, Unsealed: map[ais.VolumeID]volume.End{3: {Bytes: 8192, Open: true}}, LSN: ais.MakeLSN(4, 5)}
	if err := p.writeTick(tick{Mountpath: p.ID}, nil, want); err != nil {
		t.Fatal(err)
	}
	var content tickFile
	if err := readFile(p.FS, "/"+tickBase, &content); err != nil {
		t.Fatal(err)
	}
	if got := content.ends(); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
