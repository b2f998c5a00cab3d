package cli

import (
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais/api/client"
)

// items parses names: "d/" is a folder, "l@" a link, "e0" an empty file. All other files have one byte.
func items(names string) (all []item) {
	for name := range strings.FieldsSeq(names) {
		it := item{name: strings.TrimRight(name, "@0")}
		switch name[len(name)-1] {
		case '/':
			it.kind = folderItem
		case '@':
			it.kind = specialItem
		case '0':
		default:
			it.size = 1
		}
		all = append(all, it)
	}
	return all
}

// itemNames marks refused items with "!" and hidden ones with "?".
func itemNames(all []item) string {
	var names []string
	for _, it := range all {
		switch {
		case it.refused != nil:
			it.name += "!"
		case it.kind == hiddenItem:
			it.name += "?"
		}
		names = append(names, it.name)
	}
	return strings.Join(names, " ")
}

func TestLayout(t *testing.T) {
	long := strings.Repeat("x", 256)
	for _, test := range []struct {
		keys, want string
		foldCase   bool
	}{
		{keys: "a a.txt a.txt/c a/ a/b ab", want: "a a.txt a.txt/c! a/! a/b! ab"},
		{keys: "a0 a.txt a/b b0", want: "a? a.txt a/b b"},
		{keys: "a0 a//b", want: "a a//b!"},
		{keys: "../ ../x / /x d/ d// " + long, want: "../! ../x! / /x! d/ d// " + long + "!"},
		{keys: "A a", want: "A a"},
		{keys: "A a", want: "A a!", foldCase: true},
	} {
		var got []item
		l := &layout{emit: func(it item) error { got = append(got, it); return nil }}
		if test.foldCase {
			l.folded = map[string]string{}
		}
		if err := visitAll(items(test.keys), l.add); err != nil {
			t.Fatal(err)
		}
		if err := l.finish(); err != nil {
			t.Fatal(err)
		}
		slices.SortFunc(got, func(a, b item) int { return strings.Compare(a.name, b.name) })
		if itemNames(got) != test.want {
			t.Errorf("%s: got %s, want %s", test.keys, itemNames(got), test.want)
		}
	}
}

func TestPlanSync(t *testing.T) {
	for _, test := range []struct {
		name, source, destination string
		fromLocal, toLocal        bool
		copy, blocking, extra     string
	}{
		{name: "new, resized and extra", source: "a b c", destination: "b0 c d", copy: "a b", extra: "d"},
		{name: "markers are mirrored between buckets", source: "a/ b/", destination: "b/ c/", copy: "a/", extra: "c/"},
		{name: "a directory keeps its marker and gets none", source: "a/ b/", destination: "b/ c/", fromLocal: true, extra: "c/"},
		{name: "a link protects its name", source: "l@", destination: "l l/ l/x lx", fromLocal: true, extra: "lx"},
		{name: "needed directories stay", source: "a/b/c", destination: "a/ a/b/ x/ x/y", toLocal: true, copy: "a/b/c", extra: "x/y x/"},
		{name: "changes of type", source: "a/b c", destination: "a c/ c/d", toLocal: true, copy: "a/b c", blocking: "c/d c/ a"},
		{name: "local links stay", source: "l/x", destination: "d/ d/m@ l@", toLocal: true, copy: "l/x!"},
	} {
		p := planSync(items(test.source), items(test.destination), test.fromLocal, test.toLocal)
		got := [...]string{itemNames(p.copy), itemNames(p.blocking), itemNames(p.extra)}
		if want := [...]string{test.copy, test.blocking, test.extra}; got != want {
			t.Errorf("%s: copy, blocking and extra are %q, want %q", test.name, got, want)
		}
	}
}

func TestObjectsWithDifferentETagsMatch(t *testing.T) {
	type details = client.Details
	for _, test := range []struct {
		name                string
		source, destination details
		newer, want         bool
	}{
		{"plain digests differ", details{}, details{}, true, false},
		{"equal checksums", details{Parts: 2, Checksum: "CRC32:a"}, details{Checksum: "CRC32:a"}, false, true},
		{"different checksums", details{Parts: 2, Checksum: "CRC32:a"}, details{Checksum: "CRC32:b"}, true, false},
		{"no evidence, newer", details{Checksum: "CRC32:a"}, details{Parts: 2, Checksum: "CRC32C:b"}, true, true},
		{"no evidence, older", details{}, details{Encryption: client.SSEKMS}, false, false},
	} {
		if got := objectsMatch(&test.source, &test.destination, test.newer); got != test.want {
			t.Errorf("%s: got %v", test.name, got)
		}
	}
}
