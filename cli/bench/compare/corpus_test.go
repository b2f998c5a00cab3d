package compare

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// corpus generates what people compress. Its words are those of Go's documentation, as often as they occur there.
type corpus struct {
	*rand.Rand
	words []string
	now   time.Time
}

func newCorpus(t testing.TB) *corpus {
	root, err := exec.CommandContext(t.Context(), "go", "env", "GOROOT").Output()
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(filepath.Join(strings.TrimSpace(string(root)), "src/cmd/go/alldocs.go"))
	if err != nil {
		t.Fatal(err)
	}
	return &corpus{rand.New(rand.NewPCG(1, 2)), regexp.MustCompile(`[a-z]{2,}`).FindAllString(string(text), -1), time.Unix(1_790_000_000, 0).UTC()}
}

func (c *corpus) phrase(words int, separator string) string {
	var all []string
	for range words {
		all = append(all, c.words[c.IntN(len(c.words))])
	}
	return strings.Join(all, separator)
}

func (c *corpus) tick() time.Time {
	c.now = c.now.Add(time.Duration(c.IntN(200)) * time.Millisecond)
	return c.now
}

func (c *corpus) logLine() string {
	agents := []string{"Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0", "curl/8.5.0", "Go-http-client/2.0",
		"Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/126.0.0.0 Safari/537.36"}
	return fmt.Sprintf("10.0.%d.%d - - [%s] \"GET /%s HTTP/1.1\" %d %d \"-\" %q\n", c.IntN(8), c.IntN(256), c.tick().Format("02/Jan/2006:15:04:05 -0700"),
		c.phrase(1+c.IntN(3), "/"), []int{200, 200, 200, 304, 404}[c.IntN(5)], c.IntN(90_000), agents[c.IntN(len(agents))])
}

// dumpRow is a row as pg_dump writes it.
func (c *corpus) dumpRow() string {
	return fmt.Sprintf("%d\t%s@example.com\t%s\t%d.%02d\t%s\t\\N\n", c.now.UnixMilli()%1e9, c.phrase(2, "."), c.tick().Format("2006-01-02 15:04:05.000"),
		c.IntN(500), c.IntN(100), c.phrase(c.IntN(12), " "))
}

// document is JSON of 1 to 8 KiB.
func (c *corpus) document() []byte {
	var items []map[string]any
	for range 6 + c.IntN(40) {
		items = append(items, map[string]any{"id": c.IntN(1e6), "name": c.phrase(2, " "), "updated_at": c.tick(), "active": c.IntN(2) == 0, "description": c.phrase(6, " ")})
	}
	text, _ := json.MarshalIndent(items, "", "  ") // these types cannot fail
	return text
}

func fileOf(size int, line func() string) []byte {
	var text []byte
	for len(text) < size {
		text = append(text, line()...)
	}
	return slices.Clip(text)
}

// sets returns the files of each kind of data: 64 MiB of logs, a dump of 48 MiB, and 12 MiB of small documents.
func (c *corpus) sets() map[string][][]byte {
	sets := map[string][][]byte{"dump": {fileOf(48<<20, c.dumpRow)}}
	for range 16 {
		sets["logs"] = append(sets["logs"], fileOf(4<<20, c.logLine))
	}
	for range 2500 {
		sets["JSON"] = append(sets["JSON"], c.document())
	}
	return sets
}
