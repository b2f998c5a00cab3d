package folderzip

import (
	"archive/zip"
	"bytes"
	"context"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/ais/ais"
)

// folder maps keys to contents. The contents "denied" and "damaged" make Check and reading fail.
type folder map[string]string

func (f folder) List(after string) (*ais.ListPage, error) {
	for _, key := range slices.Sorted(maps.Keys(f)) {
		if key > after {
			return &ais.ListPage{Entries: []ais.ListEntry{{Name: key, Size: int64(len(f[key]))}}, Truncated: true, Next: key}, nil
		}
	}
	return &ais.ListPage{}, nil
}

func (f folder) Check(e *ais.ListEntry) error {
	if f[e.Name] == "denied" {
		return ais.Errorf(ais.Denied, "Access Denied")
	}
	return nil
}

func (f folder) Open(key string) (ais.ObjectReader, error) {
	content, ok := f[key]
	if !ok {
		return nil, ais.Errorf(ais.NotFound, "no such key")
	}
	return object{content: content}, nil
}

type object struct {
	ais.ObjectReader
	content string
}

func (o object) Object() *ais.Object { return &ais.Object{Size: int64(len(o.content))} }
func (object) Close() error          { return nil }

func (o object) WriteRange(_ context.Context, w io.Writer, _, _ int64) error {
	if o.content == "damaged" {
		return ais.Errorf(ais.Corrupt, "bad block")
	}
	_, err := io.WriteString(w, o.content)
	return err
}

func TestNamesAndContents(t *testing.T) {
	t.Parallel()
	a, err := New("x/trip/", folder{"x/trip/": "", "x/trip/café.txt": "1", "x/trip/../../up": "2", "x/trip//b": "3", "x/trip/full/": "4", `x/trip/..\c`: "5", "x/trip/zero": ""})
	if err != nil {
		t.Fatal(err)
	}
	var file bytes.Buffer
	if err := a.Write(t.Context(), &file); err != nil {
		t.Fatal(err)
	}
	r, err := zip.NewReader(bytes.NewReader(file.Bytes()), int64(file.Len()))
	if err != nil {
		t.Fatal(err)
	}
	got := folder{}
	for _, f := range r.File {
		member, err := f.Open()
		if err != nil {
			t.Fatal(err)
		}
		content, err := io.ReadAll(member)
		if got[f.Name] = string(content); err != nil {
			t.Fatal(err)
		}
	}
	want := folder{"trip/": "", "trip/café.txt": "1", "trip/%2E%2E/%2E%2E/up": "2", "trip/%2F/b": "3", "trip/full/%2F": "4", "trip/..%5Cc": "5", "trip/zero": ""}
	if !maps.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	for key, want := range map[string]string{"/etc/x": "%2F/etc/x", "C:/x": "C%3A/x"} {
		if got := safeName(key, 1); got != want {
			t.Errorf("%q: got the name %q, want %q", key, got, want)
		}
	}
}

// endless lists new keys for ever.
type endless struct{ folder }

func (endless) List(after string) (*ais.ListPage, error) {
	n, _ := strconv.Atoi(after)
	next := strconv.Itoa(n + 1)
	return &ais.ListPage{Entries: []ais.ListEntry{{Name: next}}, Truncated: true, Next: next}, nil
}

func TestRefusals(t *testing.T) {
	t.Parallel()
	for want, source := range map[string]Source{
		`object "b": Access Denied`: folder{"a": "1", "b": "denied"},
		"the same name":             folder{"%2E/a": "1", "./a": "2"},
		"no key starts with":        folder{},
		"is limited to":             endless{},
	} {
		if _, err := New("", source); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}

func TestAFailureLeavesNoValidFile(t *testing.T) {
	t.Parallel()
	for name, fault := range map[string]func(folder){
		"deleted": func(f folder) { delete(f, "b") },
		"damaged": func(f folder) { f["b"] = "damaged" },
	} {
		f := folder{"a": strings.Repeat("1", 1<<16), "b": "2"}
		a, err := New("", f)
		if err != nil {
			t.Fatal(err)
		}
		fault(f)
		var file bytes.Buffer
		if err := a.Write(t.Context(), &file); err == nil {
			t.Errorf("%s: no error", name)
		}
		if _, err := zip.NewReader(bytes.NewReader(file.Bytes()), int64(file.Len())); err == nil {
			t.Errorf("%s: the partial file is a valid zip file", name)
		}
	}
}
