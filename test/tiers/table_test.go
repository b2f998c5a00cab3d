package tiers

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

func TestEveryIntegrationTestHasASuite(t *testing.T) {
	_, err := Load(os.DirFS("../.."))
	if err != nil {
		t.Fatal(err)
	}
}

const sampleTable = `
# A comment.
shared go.mod *.go
suite main always
	tests TestPut
suite disks
	areas volume
	tests disk*
suite s3
	areas s3 docs/*.md
	tests objects s3/remote
suite browser
	tests console
suite race
	areas volume
	command make race
`

func sampleTree(table string) fstest.MapFS {
	tree := fstest.MapFS{tableFile: {Data: []byte(table)}}
	for file, tests := range map[string]string{
		"test/integration/main_test.go": "TestMain", "test/integration/diskrig_test.go": "", "test/integration/disks_test.go": "TestFull TestPut",
		"test/integration/objects_test.go": "TestGet", "test/integration/console_test.go": "TestConsole",
		"s3/remote_test.go": "TestRemote", "s3/unit_test.go": "TestUnit",
		"go.mod": "", "slots.go": "", "volume/store.go": "", "docs/s3.md": "",
	} {
		var source []byte
		for name := range strings.FieldsSeq(tests) {
			source = fmt.Appendf(source, "func %s(t *testing.T) {}\n", name)
		}
		tree[file] = &fstest.MapFile{Data: source}
	}
	return tree
}

func loadSample(t *testing.T) *Table {
	t.Helper()
	table, err := Load(sampleTree(sampleTable))
	if err != nil {
		t.Fatal(err)
	}
	return table
}

func TestANameWinsOverAFile(t *testing.T) {
	var got []string
	for _, s := range loadSample(t).Suites {
		for _, test := range s.Tests {
			got = append(got, s.Name+":"+test.Name)
		}
	}
	const want = "[main:TestPut disks:TestFull s3:TestRemote s3:TestGet browser:TestConsole]"
	if fmt.Sprint(got) != want {
		t.Errorf("got %v, want %s", got, want)
	}
}

func TestLoadRejects(t *testing.T) {
	for _, c := range []struct{ old, new, want string }{
		{"tests objects", "tests", "TestGet in test/integration/objects_test.go belongs to no suite"},
		{"tests objects", "tests objects gone", "gone matches no test"},
		{"tests TestPut", "tests TestPut TestGone*", "TestGone* matches no test"},
		{"tests objects", "tests objects TestPut", "suite s3: TestPut matches no test"},
		{"tests objects", "tests objects [", "syntax error"},
		{"areas s3", "areas s4", "the area s4 does not exist"},
		{"shared go.mod", "shared go.work", "the area go.work does not exist"},
		{"command make race", "", "suite race runs nothing"},
		{"suite s3", "suite disks", "exists already"},
		{"suite s3", "suite s3 20", "want: suite NAME"},
		{"areas s3", "area s3", `:10: unknown key "area"`},
		{"# A comment.", "tests objects", "before the first suite"},
	} {
		_, err := Load(sampleTree(strings.Replace(sampleTable, c.old, c.new, 1)))
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q in place of %q: got %v, want %q", c.new, c.old, err, c.want)
		}
	}
}
