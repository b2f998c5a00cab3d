package folderzip

import (
	"archive/zip"
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/ais/ais"
)

// Limits of one archive. They bound the memory for its directory.
const (
	objectsMax   = 100_000
	keysBytesMax = 16 << 20
)

// Source is a folder as one caller may read it.
type Source interface {
	// List returns the page of objects after a key, or the first page for "".
	List(after string) (*ais.ListPage, error)
	// Check returns an error if an object is known to be unreadable.
	Check(e *ais.ListEntry) error
	// Open authorizes and opens the current version of a key.
	Open(key string) (ais.ObjectReader, error)
}

// Archive is a zip file that is ready to be written.
type Archive struct {
	source  Source
	members []member
	bytes   int64
	escaped int
}

// member is an object and its name in the archive. The name of a directory ends with a slash.
type member struct{ key, name string }

// New plans the archive of the objects that source lists below prefix. Their names in it begin with the last folder of
// the prefix.
func New(prefix string, source Source) (*Archive, error) {
	a := &Archive{source: source}
	parentLength := strings.LastIndexByte(strings.TrimSuffix(prefix, "/"), '/') + 1
	keyOf, keysBytes := map[string]string{}, 0
	for page := (&ais.ListPage{Truncated: true}); page.Truncated; {
		var err error
		if page, err = source.List(page.Next); err != nil {
			return nil, err
		}
		for i := range page.Entries {
			e := &page.Entries[i]
			if e.DeleteMarker {
				continue
			}
			if keysBytes += len(e.Name); len(a.members) == objectsMax || keysBytes > keysBytesMax {
				return nil, ais.Errorf(ais.Invalid, "a zip file is limited to %d objects and %d MiB of keys; choose a smaller folder", objectsMax, keysBytesMax>>20)
			}
			if err := source.Check(e); err != nil {
				return nil, fmt.Errorf("object %q: %w", e.Name, err)
			}
			name := safeName(e.Name[parentLength:], e.Size)
			if other, taken := keyOf[name]; taken {
				return nil, ais.Errorf(ais.Invalid, "the objects %q and %q would have the same name in a zip file", other, e.Name)
			}
			if name != e.Name[parentLength:] {
				a.escaped++
			}
			keyOf[name], a.members, a.bytes = e.Name, append(a.members, member{e.Name, name}), a.bytes+e.Size
		}
	}
	if len(a.members) == 0 {
		return nil, ais.Errorf(ais.NotFound, "no key starts with %q", prefix)
	}
	return a, nil
}

// safeName percent-encodes the parts of a key that could make an extractor write outside its directory, or drop content.
func safeName(key string, size int64) string {
	segments := strings.Split(strings.NewReplacer(`\`, "%5C", "\x00", "%00").Replace(key), "/")
	for i, s := range segments {
		switch {
		case s == "" && i == len(segments)-1 && size == 0: // a folder marker
		case s == "":
			segments[i] = "%2F"
		case strings.Trim(s, ". ") == "": // Windows ignores trailing spaces
			segments[i] = strings.ReplaceAll(s, ".", "%2E")
		case i == 0 && len(s) > 1 && s[1] == ':': // a drive letter
			segments[i] = s[:1] + "%3A" + s[2:]
		}
	}
	return strings.Join(segments, "/")
}

// Size returns the number of objects and their bytes when they were listed.
func (a *Archive) Size() (objects int, bytes int64) { return len(a.members), a.bytes }

// Escaped returns the number of objects whose names were changed, so that extracting them is safe.
func (a *Archive) Escaped() int { return a.escaped }

// Write writes the zip file. It fails if an object has become unreadable or was deleted.
func (a *Archive) Write(ctx context.Context, w io.Writer) error {
	out := zip.NewWriter(w)
	for _, m := range a.members {
		if err := a.add(ctx, out, m); err != nil {
			return fmt.Errorf("object %q: %w", m.key, err)
		}
	}
	return out.Close()
}

func (a *Archive) add(ctx context.Context, out *zip.Writer, m member) error {
	r, err := a.source.Open(m.key)
	if err != nil {
		return err
	}
	defer func() { _ = r.Close() }()
	o := r.Object()
	w, err := out.CreateHeader(&zip.FileHeader{Name: m.name, Method: zip.Store, Modified: time.UnixMilli(o.ModifiedUnix).UTC()})
	if err != nil || o.Size == 0 {
		return err
	}
	return r.WriteRange(ctx, w, 0, o.Size)
}
