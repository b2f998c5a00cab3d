package cli

import (
	"iter"
	"slices"
	"strings"

	"github.com/ais/ais"
)

// syncPlan is what it takes to make a destination equal to a source.
type syncPlan struct {
	copy    []item     // missing at the destination, of another size, or refused
	compare []syncPair // of the same size on both sides
	skip    []item     // links and devices of the source
	// The rest exists only at the destination. Both lists name the content of a directory before the directory.
	blocking []item // in the way of a copy, because a file has become a directory or the reverse
	extra    []item
}

type syncPair struct{ source, destination item }

// planSync compares two complete listings by names and sizes. At most one side is local.
func planSync(source, destination []item, fromLocal, toLocal bool) (p syncPlan) {
	there := make(map[string]item, len(destination))
	for _, it := range destination {
		there[it.name] = it
	}
	wanted := make(map[string]itemKind, len(source))
	if fromLocal {
		wanted[""] = folderItem // the marker of the destination folder stands for the source directory
	}
	for _, it := range source {
		if toLocal && it.refused == nil {
			it.refused = behindLink(it.name, there)
		}
		if it.refused != nil {
			p.copy = append(p.copy, it)
			continue
		}
		name := it.name
		if toLocal {
			if it.kind != plainItem {
				name = it.localName() + "/"
			}
			for dir := range parents(name) {
				wanted[dir] = folderItem
			}
		}
		wanted[name] = it.kind
		old, exists := there[name]
		switch {
		case it.kind == specialItem:
			p.skip = append(p.skip, it)
		case it.kind == hiddenItem:
			p.compare = append(p.compare, syncPair{it, old})
		case it.kind == folderItem && (fromLocal || it.localName() == "" && toLocal || exists && old.size == 0):
		case it.kind == folderItem && it.name == "": // the destination folder exists through its content
		case !exists || old.kind != plainItem || old.size != it.size:
			p.copy = append(p.copy, it)
		default:
			p.compare = append(p.compare, syncPair{it, old})
		}
	}
	p.findExtra(destination, wanted, toLocal)
	return p
}

// findExtra sorts out what only the destination has. Links and devices are never synchronized, so they protect their
// names on both sides.
func (p *syncPlan) findExtra(destination []item, wanted map[string]itemKind, toLocal bool) {
	holdsLink := map[string]bool{}
	for _, it := range destination {
		if it.kind == specialItem {
			for dir := range parents(it.name) {
				holdsLink[dir] = true
			}
		}
	}
	for _, it := range destination {
		if _, keep := wanted[it.name]; keep || it.kind == specialItem || holdsLink[it.name] {
			continue
		}
		_, blocks := wanted[it.name+"/"]
		protected := false
		for dir := range parents(it.name) {
			kind, found := wanted[strings.TrimSuffix(dir, "/")]
			protected = protected || found && kind == specialItem
			blocks = blocks || found && kind == plainItem
		}
		switch {
		case protected:
		case blocks && toLocal:
			p.blocking = append(p.blocking, it)
		default:
			p.extra = append(p.extra, it)
		}
	}
	for _, list := range [][]item{p.blocking, p.extra} {
		slices.SortFunc(list, func(a, b item) int { return strings.Compare(b.name, a.name) })
	}
}

// behindLink refuses a name whose directory is a link at the destination: the next scan would not find the file.
func behindLink(name string, there map[string]item) error {
	for dir := range parents(name) {
		if link := there[strings.TrimSuffix(dir, "/")]; link.kind == specialItem {
			return ais.NounErrorf(ais.Exists, ais.NounName, "%q cannot be a file here: %q is a link or a device; replace it with a directory", name, link.name)
		}
	}
	return nil
}

// parents yields each prefix of name that ends in a slash.
func parents(name string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for i := range len(name) {
			if name[i] == '/' && !yield(name[:i+1]) {
				return
			}
		}
	}
}
