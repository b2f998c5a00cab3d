package integration

import (
	"cmp"
	"os"
	"strconv"
	"testing"

	"github.com/ais/ais/api/client"
	"github.com/ais/ais/cli/bench"
)

// BenchmarkFolderSizes compares what 'ais du' asks with a listing of the same million keys, on one node. AIS_MANY_OBJECTS
// changes the count.
func BenchmarkFolderSizes(b *testing.B) {
	const ratioMax = 0.2
	count, err := strconv.ParseInt(cmp.Or(os.Getenv("AIS_MANY_OBJECTS"), "1000000"), 10, 64)
	importOK(b, err)
	c := restClient(b, startFilled(b, b.TempDir(), count))
	bucket, prefix := bench.Default().Bucket, bench.Default().Prefix
	sum := func() int64 {
		sizes, err := c.FolderSizes(b.Context(), bucket, prefix)
		importOK(b, err)
		return sizes.Bytes
	}
	list := func() (bytes int64) {
		for q := (client.ListQuery{Prefix: prefix}); ; {
			page, err := c.List(b.Context(), bucket, q)
			importOK(b, err)
			for _, o := range page.Objects {
				bytes += o.Size
			}
			if page.Next == "" {
				return bytes
			}
			q.After = page.Next
		}
	}
	ways := map[string]func() int64{"du": sum, "listing": list}
	ratio := timeRatio(b, 5, "du", "listing", func(way string, _ int) {
		if got := ways[way](); got != count*manySize {
			b.Fatalf("%s: got %d bytes, want %d", way, got, count*manySize)
		}
	})
	if ratio > ratioMax {
		b.Errorf("the sum takes %.2f of the time of the listing, want at most %.1f", ratio, ratioMax)
	}
}
