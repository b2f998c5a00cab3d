package postform

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
)

// document is a form with the boundary "b"; each part is "name=value", or "file:NAME=value".
func document(parts ...string) string {
	var s strings.Builder
	for _, p := range parts {
		name, value, _ := strings.Cut(p, "=")
		file := ""
		if n, ok := strings.CutPrefix(name, "file:"); ok {
			name, file = "file", fmt.Sprintf("; filename=%q", n)
		}
		fmt.Fprintf(&s, "--b\r\nContent-Disposition: form-data; name=%q%s\r\n\r\n%s\r\n", name, file, value)
	}
	return s.String() + "--b--\r\n"
}

func TestRead(t *testing.T) {
	const kind = "multipart/form-data; boundary=b"
	for _, c := range []struct {
		name, kind, body string
		fault            error
		fields, key      string
		file             string
	}{
		{"a form", kind, document("key=up/${filename}", "Policy=p", "file:cat.png=bytes\r\n--bytes"), nil, "[{key up/${filename}} {Policy p}]", "up/cat.png", "bytes\r\n--bytes"},
		{"an empty file", kind, document("KEY=a", "file:="), nil, "[{KEY a}]", "a", ""},
		{"more behind the file", kind, document("key=a", "file:x=1", "key=b") + "more", nil, "[{key a}]", "a", "1"},
		{"another type", "application/json", "{}", NotForm, "", "", ""},
		{"no type", "", "", NotForm, "", "", ""},
		{"no boundary", "multipart/form-data", "", Malformed, "", "", ""},
		{"no file", kind, document("key=a"), NoFile, "", "", ""},
		{"nothing", kind, "", NoFile, "", "", ""},
		{"cut off", kind, document("key=a")[:30], NoFile, "", "", ""},
		{"a long field", kind, document("key="+strings.Repeat("x", FieldsMax), "file:x=1"), TooLong, "", "", ""},
		{"a preamble without end", kind, strings.Repeat("x", 1<<20), Malformed, "", "", ""},
		{"a header without end", kind, "--b\r\nA: " + strings.Repeat("x", 1<<20), TooLong, "", "", ""},
		{"a long file", kind, document("key=a", "file:x="+strings.Repeat("y", 1<<20)), nil, "[{key a}]", "a", strings.Repeat("y", 1<<20)},
	} {
		body := strings.NewReader(c.body)
		f, err := Read(c.kind, body)
		if !errors.Is(err, c.fault) {
			t.Errorf("%s: got %v, want %v", c.name, err, c.fault)
		}
		if took := len(c.body) - body.Len(); took > ReadMax {
			t.Errorf("%s: took %d bytes for the fields, want at most %d", c.name, took, ReadMax)
		}
		if err != nil {
			continue
		}
		file, err := io.ReadAll(f.File)
		if fields := fmt.Sprint(f.Fields); err != nil || fields != c.fields || f.Key() != c.key || string(file) != c.file {
			t.Errorf("%s: got %s, key %q, file of %d bytes, %v, want %s, %q, %d", c.name, fields, f.Key(), len(file), err, c.fields, c.key, len(c.file))
		}
	}
}

// TestShortFile: a file whose end is missing is never taken for whole.
func TestShortFile(t *testing.T) {
	whole := document("key=a", "file:x=123456")
	f, err := Read("multipart/form-data; boundary=b", strings.NewReader(whole[:len(whole)-9]))
	if err != nil {
		t.Fatal(err)
	}
	if got, err := io.ReadAll(f.File); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("a file without its end: got %q, %v, want %v", got, err, io.ErrUnexpectedEOF)
	}
}
