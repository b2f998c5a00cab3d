package shard

import (
	"errors"
	"fmt"
	"path"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

func TestCensusTellsLateSetsFromLostOnes(t *testing.T) {
	set := ais.MakeSetID(7, 4, 2)
	listed := ais.MakeLSN(1, 100)
	// One letter for each disk: it has its shard, its inventory names the shard or omits it, or it has no inventory at all.
	for _, c := range []struct {
		disks  string
		record ais.LSN
		late   bool
	}{
		{"hhhooo", listed + 1, true},
		{"hhhoo-", listed + 1, true},
		{"hhhooo", listed - 1, false},
		{"hhhnnn", listed + 1, false},
		{"hhh---", listed + 1, false},
		{"------", listed + 1, false},
	} {
		var disks []Disk
		for i, state := range c.disks {
			d := Disk{FS: disk.NewMem(disk.Options{}), Dir: fmt.Sprint("/d", i)}
			v := set.Volume(i)
			err := d.WriteInventory(ais.MakeLSN(2, 1), nil) // of the restored node
			switch state {
			case 'h':
				err = errors.Join(err, d.WriteInventory(listed, nil), d.FS.WriteFileSync(path.Join(d.Dir, folderBase, v.String()+fileSuffix), nil))
			case 'n':
				err = errors.Join(err, d.WriteInventory(listed-50, nil), d.WriteInventory(listed, []ais.VolumeID{v}))
			case 'o':
				err = errors.Join(err, d.WriteInventory(listed, nil))
			}
			if err != nil {
				t.Fatal(err)
			}
			disks = append(disks, d)
		}
		if got := TakeCensus(disks, 2).IsLate(set, c.record); got != c.late {
			t.Errorf("%s, record %d: got late %v, want %v", c.disks, c.record, got, c.late)
		}
	}
}
