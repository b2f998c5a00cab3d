package erasure

import (
	"errors"
	"testing"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/shard"
	"github.com/ais/ais/mountpath/space"
)

func TestShardsOfALostDiskLeaveItsNeighbourRoomForClients(t *testing.T) {
	mem := disk.NewMem(disk.Options{Capacity: 64 << 20})
	account := space.New(mem, "/disk")
	account.SetReserve(func(total int64) int64 { return total / 10 })
	if err := errors.Join(mem.MkdirAll("/disk"), account.Refresh()); err != nil {
		t.Fatal(err)
	}
	folder, err := shard.Open(shard.Options{FS: mem, Dir: "/disk", Cluster: 1, Space: account})
	if err != nil {
		t.Fatal(err)
	}
	defer folder.Close()
	shelves := []Shelf{{Folder: folder, BesideLost: true}, {Folder: folder}}
	for why, limited := range map[purpose]bool{forRepair: true, forMoving: true, forEncoding: false, forArrival: false} {
		disks := describe(shelves, why)
		want := disks[1].Room
		if limited {
			want = account.Room(space.Client) - space.HeadroomOf(account.Total())
		}
		if got := disks[0].Room; got != want || limited && got >= disks[1].Room {
			t.Errorf("purpose %d: got %d bytes of room, and %d without a lost disk; want %d", why, got, disks[1].Room, want)
		}
	}
}
