package cli

import (
	"runtime"
	"strings"

	"github.com/ais/ais"
)

// layout decides which objects of a listing can become files in one directory. It decides by the listing alone, so the
// outcome does not depend on which download finishes first.
//
// Of a key that is both a file and a folder, the file wins, unless it is empty.
type layout struct {
	emit func(item) error
	// open holds the files whose folder the listing has not passed yet. Each name is a prefix of the next. Empty files
	// have not been emitted.
	open []item
	// folded maps lower-case names to the files that have them. It is nil if the file system tells cases apart.
	folded map[string]string
}

func newLayout(emit func(item) error) *layout {
	l := &layout{emit: emit}
	if runtime.GOOS == "darwin" || runtime.GOOS == "windows" {
		l.folded = map[string]string{}
	}
	return l
}

// add takes the next object in key order.
func (l *layout) add(it item) error {
	const afterSlash = string('/' + 1)
	for len(l.open) > 0 && it.name >= l.open[len(l.open)-1].name+afterSlash {
		if err := l.pop(); err != nil {
			return err
		}
	}
	it.refused = l.check(it)
	if it.refused != nil || it.kind != plainItem {
		return l.emit(it)
	}
	if l.open = append(l.open, it); it.size == 0 {
		return nil
	}
	return l.emit(it)
}

// finish ends the listing.
func (l *layout) finish() error {
	for len(l.open) > 0 {
		if err := l.pop(); err != nil {
			return err
		}
	}
	return nil
}

func (l *layout) pop() error {
	last := l.open[len(l.open)-1]
	if l.open = l.open[:len(l.open)-1]; last.size > 0 {
		return nil
	}
	return l.emit(last)
}

func (l *layout) check(it item) error {
	name := it.localName()
	if name == "" && it.kind == folderItem {
		return nil // the marker of the directory itself
	}
	if err := checkLocalName(name); err != nil {
		return err
	}
	for i, file := range l.open {
		switch {
		case !strings.HasPrefix(it.name, file.name+"/"):
		case file.size > 0:
			return inTheWay(it.name)
		default:
			l.open[i].kind = hiddenItem
		}
	}
	if l.folded != nil && it.kind == plainItem {
		if other, taken := l.folded[strings.ToLower(name)]; taken {
			return ais.NounErrorf(ais.Exists, ais.NounName, "%q cannot be a file here: it differs from %q only by case; %s", name, other, fetchAlone)
		}
		l.folded[strings.ToLower(name)] = name
	}
	return nil
}

// localName is the path of an item below a directory.
func (it item) localName() string {
	if it.kind == folderItem {
		return strings.TrimRight(it.name, "/")
	}
	return it.name
}

// fetchAlone is the next step for an object whose key cannot be a path.
const fetchAlone = "fetch it with 'ais get BUCKET/KEY FILE'"

func inTheWay(name string) error {
	return ais.NounErrorf(ais.Exists, ais.NounName, "%q cannot be a file here: a file or directory of that name is in the way; %s", name, fetchAlone)
}
