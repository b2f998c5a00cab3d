package listmerge

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ais/ais"
)

func TestTwelveDisksAreReadForAboutOnePage(t *testing.T) {
	const limit = 1000
	disks, random := make([][]string, 12), rand.New(rand.NewPCG(1, 1))
	for i := range 20 * limit {
		on := random.IntN(len(disks))
		disks[on] = append(disks[on], fmt.Sprintf("%05d", i))
	}
	rows := 0
	read := func(disk []string, after string, limit int) []string {
		from, _ := slices.BinarySearch(disk, after+"\x00")
		rows += limit
		return disk[from:][:limit]
	}
	objects, err := ListLocal(&ais.ListRequest{Limit: limit}, disks, func(disk []string, r *ais.ListRequest) (*ais.ListPage, error) {
		p := &ais.ListPage{Truncated: true}
		for _, p.Next = range read(disk, r.After, r.Limit) {
			p.Entries = append(p.Entries, ais.ListEntry{Name: p.Next})
		}
		return p, nil
	})
	if err != nil || len(objects.Entries) != limit || objects.Next != "00999" || rows > limit*13/10 {
		t.Errorf("got %d objects up to %q from %d rows, %v", len(objects.Entries), objects.Next, rows, err)
	}
	rows = 0
	open, err := UploadsLocal(&ais.UploadListRequest{Limit: limit}, disks, func(disk []string, r *ais.UploadListRequest) (*ais.UploadPage, error) {
		p := &ais.UploadPage{Truncated: true}
		for _, p.NextName = range read(disk, r.AfterName, r.Limit) {
			p.Uploads = append(p.Uploads, ais.Upload{Name: p.NextName})
		}
		return p, nil
	})
	if err != nil || len(open.Uploads) != limit || open.NextName != "00999" || rows > limit*13/10 {
		t.Errorf("got %d uploads up to %q from %d rows, %v", len(open.Uploads), open.NextName, rows, err)
	}
}

func TestLocalPageEndsIfDisksOnlySkip(t *testing.T) {
	page, err := ListLocal(&ais.ListRequest{Limit: 10}, []string{"a", "b"}, func(disk string, r *ais.ListRequest) (*ais.ListPage, error) {
		return &ais.ListPage{Truncated: true, Next: r.After + disk}, nil
	})
	if err != nil || !page.Truncated || page.Next != "aaa" {
		t.Errorf("got %+v, %v, want to resume where the slower disk has stopped", page, err)
	}
}
