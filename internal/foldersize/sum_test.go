package foldersize

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/ais/ais"
)

// listerOf lists sorted keys of 3 bytes each, two at a time.
func listerOf(keys []string) Lister {
	return func(after string) (*ais.ListPage, error) {
		first, found := slices.BinarySearch(keys, after)
		if found {
			first++
		}
		end := min(first+2, len(keys))
		page := &ais.ListPage{Truncated: end < len(keys)}
		for _, key := range keys[first:end] {
			page.Entries = append(page.Entries, ais.ListEntry{Name: key, Size: 3})
			page.Next = key
		}
		return page, nil
	}
}

func TestFolderMarkersAreNoObjects(t *testing.T) {
	entries := []ais.ListEntry{{Name: "p/"}, {Name: "p/data/", Size: 5}, {Name: "p/empty/"}, {Name: "p/zero"}}
	got, err := Sum(Range{Prefix: "p/", Pages: 1}, func(string) (*ais.ListPage, error) { return &ais.ListPage{Entries: entries}, nil })
	want := map[string]Size{"": {Objects: 1}, "p/data/": {Objects: 1, Bytes: 5}, "p/empty/": {}}
	if err != nil || !maps.Equal(got.Folders, want) {
		t.Errorf("got %v, %v, want %v", got.Folders, err, want)
	}
}

func TestPagesCountEachKeyOnce(t *testing.T) {
	for name, sourceOf := range map[string]func(i int) int{
		"even":           func(i int) int { return i % 3 },
		"first is empty": func(i int) int { return 1 + i%2 },
		"skewed":         func(i int) int { return min(i%11, 2) },
		"in ranges":      func(i int) int { return 2 - i/1000 },
	} {
		sources := make([][]string, 3)
		want := Page{Folders: map[string]Size{}}
		for i := range 3000 {
			folder := fmt.Sprintf("p/%02d/", i/70)
			key := fmt.Sprintf("%sdeep/%04d", folder, i)
			if i >= 2900 {
				folder = ""
				key = fmt.Sprint("p/loose", i)
			}
			sources[sourceOf(i)] = append(sources[sourceOf(i)], key)
			want.add(folder, Size{Objects: 1, Bytes: 3})
		}
		ask := func(asked []int, r Range) (pages []Page, err error) {
			for _, i := range asked {
				page, err := Sum(r, listerOf(sources[i]))
				if err != nil {
					return nil, err
				}
				pages = append(pages, page)
			}
			return pages, nil
		}
		got := Page{Folders: map[string]Size{}}
		requests := 0
		for ; requests == 0 || got.Next != ""; requests++ {
			page, err := Gather("p/", got.Next, len(sources), ask)
			if err != nil {
				t.Fatal(err)
			}
			for folder, size := range page.Folders {
				got.add(folder, size)
			}
			got.Next = page.Next
		}
		if !maps.Equal(got.Folders, want.Folders) || requests < 2 {
			t.Errorf("%s: %d requests gave %v, want several and %v", name, requests, got.Folders, want.Folders)
		}
	}
}
