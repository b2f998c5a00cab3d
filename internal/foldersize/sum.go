package foldersize

import (
	"strings"

	"github.com/ais/ais"
)

const (
	// pagesAtOnce is the share of one target in a Page: 100,000 keys.
	pagesAtOnce = 100
	// foldersPerPage bounds the size of a reply.
	foldersPerPage = 10
)

// Lister returns the page of current objects that follows a key.
type Lister func(after string) (*ais.ListPage, error)

// Sum adds up one listing. The result ends at r.Until, or earlier if r.Pages is used up.
func Sum(r Range, list Lister) (Page, error) {
	sums := Page{Folders: map[string]Size{}, Next: r.After}
	for range r.Pages {
		page, err := list(sums.Next)
		if err != nil {
			return Page{}, err
		}
		sums.addEntries(r, page.Entries)
		sums.Next = page.Next
		if !page.Truncated || r.Until != "" && page.Next >= r.Until {
			sums.Next = r.Until
			break
		}
		if len(sums.Folders) >= r.Pages*foldersPerPage {
			break
		}
	}
	return sums, nil
}

func (p *Page) addEntries(r Range, entries []ais.ListEntry) {
	for i := range entries {
		e := &entries[i]
		if e.DeleteMarker || r.Until != "" && e.Name > r.Until {
			continue
		}
		folder := ""
		if slash := strings.IndexByte(e.Name[len(r.Prefix):], '/'); slash >= 0 {
			folder = e.Name[:len(r.Prefix)+slash+1]
		}
		size := Size{Objects: 1, Bytes: e.Size, Saved: e.Saved}
		if e.Size == 0 && strings.HasSuffix(e.Name, "/") { // it only makes its folder appear
			size.Objects = 0
		}
		p.add(folder, size)
	}
}

func (p *Page) add(folder string, more Size) {
	size := p.Folders[folder]
	size.Objects += more.Objects
	size.Bytes += more.Bytes
	size.Saved += more.Saved
	p.Folders[folder] = size
}

// Gather adds up the sums of n sources, which have different keys. ask returns a Sum for each of the sources that it is given.
//
// A sum cannot be cut afterwards, so all must end at the same key. The first source finds one by using up its share.
// The others then sum up to that key, for which twice the share is enough if the keys are spread evenly. If one ends
// earlier, its last key becomes the end, and those that went further sum again. For example, A ends at "m". B reaches
// "m", but C only "f". A and B then sum up to "f".
func Gather(prefix, after string, n int, ask func(sources []int, r Range) ([]Page, error)) (Page, error) {
	r := Range{Prefix: prefix, After: after, Pages: pagesAtOnce}
	pages := make([]*Page, n)
	for pending := []int{0}; len(pending) > 0; {
		replies, err := ask(pending, r)
		if err != nil {
			return Page{}, err
		}
		for k := range replies {
			pages[pending[k]] = &replies[k]
			if next := replies[k].Next; next != "" && (r.Until == "" || next < r.Until) {
				r.Until = next
			}
		}
		r.Pages = 2 * pagesAtOnce
		pending = nil
		for i, p := range pages {
			if p == nil || p.Next != r.Until {
				pending = append(pending, i)
			}
		}
	}
	total := Page{Folders: map[string]Size{}, Next: r.Until}
	for _, p := range pages {
		for folder, size := range p.Folders {
			total.add(folder, size)
		}
	}
	return total, nil
}
