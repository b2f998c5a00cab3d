package harddisk

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/ais/ais/test/hdd"
	"github.com/ais/ais/test/testsize"
)

const (
	kib = 1 << 10
	mib = 1 << 20

	patience     = 3 * time.Minute // only detects hangs
	pollInterval = 100 * time.Millisecond
)

var (
	rounds      = flag.Int("rounds", 3, "measurements of which each row is the median")
	diskMiB     = flag.Int("disk-mib", 128, "MiB on each disk before a repair")
	repairLimit = flag.Duration("repair-limit", 6*time.Second, "how long a repair is measured after its first write")
	model       = flag.String("model", string(hdd.Plain), "the kind of disk: plain, cached or cloud")
	lightPuts   = flag.Int("light-puts", 0, "small PUTs a second that light clients add to their GETs")
	timeline    = flag.Bool("timeline", false, "print what each disk does during a repair")
)

func TestMain(m *testing.M) {
	if err := hdd.Main(m); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func BenchmarkHDD(b *testing.B) {
	if *rounds < 1 || *diskMiB < 16 {
		b.Fatal("want -rounds of at least 1, and -disk-mib of at least 16")
	}
	printHeading(b)
	b.Run("download", benchmarkDownload)
	b.Run("put", benchmarkLargePut)
	b.Run("part", benchmarkPart)
	b.Run("code", benchmarkCoding)
	b.Run("small", benchmarkSmall)
	b.Run("index", benchmarkLargeIndex)
	b.Run("start", benchmarkStart)
	b.Run("sick", benchmarkSickDisk)
	b.Run("crowd", benchmarkCrowd)
	b.Run("repair", benchmarkRepair)
	b.Run("pools", benchmarkPools)
}

// program returns the ais binary: AIS_BIN, or else a build of the working tree. A test of the small size gets the
// miniature build, which AIS_MINIATURE_BIN can name.
func program(t testing.TB) string {
	tags := ""
	if _, test := t.(*testing.T); test {
		tags = testsize.Pick("miniature", "")
	}
	given := os.Getenv("AIS_BIN")
	if tags != "" {
		given = cmp.Or(os.Getenv("AIS_MINIATURE_BIN"), given)
	}
	if given != "" {
		return given
	}
	const root = "../../../.."
	path := filepath.Join(root, "bin", "_test", "ais-harddisk")
	build := exec.Command("go", "build", "-tags="+tags, "-trimpath", "-buildvcs=false", "-ldflags=-s -w", "-o", path, root+"/cmd/ais")
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	build.Stderr = os.Stderr
	must(t, build.Run())
	return path
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// await waits for a condition.
func await(t testing.TB, what string, holds func() bool) {
	t.Helper()
	deadline := time.Now().Add(patience)
	for !holds() {
		if time.Now().After(deadline) {
			t.Fatal("timed out waiting for", what)
		}
		<-time.After(pollInterval)
	}
}
