package fullsize

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

const (
	kib = 1 << 10
	mib = 1 << 20
	gib = 1 << 30

	patience     = 10 * time.Minute // only detects hangs
	pollInterval = 100 * time.Millisecond
)

var (
	rounds     = flag.Int("rounds", 3, "measurements of which each figure is the median")
	sets       = flag.Int("sets", 100_000, "coded sets of the larger cluster")
	shapeNames = flag.String("shapes", "small,large,parts,copies", "what the clusters hold")
	diskShare  = flag.Float64("disk", 1, "the larger disk, as a part of a full one")
	lostShards = flag.Int("lost", 1200, "shards on the dead disk; beyond about 1,000, the nodes stop listing the incomplete sets")
	filledSets = flag.Int("filled", 0, "if not 0, compare a generated cluster of so many sets with one that is filled through S3")
	idleTime   = flag.Duration("idle", 5*time.Second, "length of each measurement of idle nodes")
	earlier    = flag.String("from", "", "program that forms the clusters and indexes their data, such as that of a release")
	firstPort  = flag.Int("port", 0, "first port of the nodes; 0 takes free ones")
)

// surveyReuse is how long a node may answer from its last survey.
const surveyReuse = 5 * time.Second

func BenchmarkFull(b *testing.B) {
	if *rounds < 1 || *sets < 100 || *lostShards < 10 || *diskShare < 0.001 || *filledSets < 0 || *idleTime < surveyReuse {
		b.Fatalf("want -rounds of at least 1, -sets of at least 100, -lost of at least 10, -disk of at least 0.001, -filled of at least 0, and -idle of at least %s", surveyReuse)
	}
	shapes, err := parseShapes(strings.Split(*shapeNames, ","))
	must(b, err)
	printHeading(b)
	b.Run("cluster", func(b *testing.B) { benchmarkClusters(b, shapes) })
	b.Run("dead-disk", benchmarkDeadDisk)
	b.Run("coded-disk", benchmarkCodedDisk)
	b.Run("copies-disk", benchmarkCopiesDisk)
	b.Run("replaced", benchmarkReplaced)
	if *filledSets > 0 {
		b.Run("filled", benchmarkFilled)
	}
}

// program returns the ais binary: AIS_BIN, or else a build of the working tree. The generator needs the real build.
func program(t testing.TB) string {
	given := os.Getenv("AIS_BIN")
	if given != "" {
		return given
	}
	const root = "../../../.."
	path := filepath.Join(root, "bin", "_test", "ais-fullsize")
	build := exec.Command("go", "build", "-trimpath", "-buildvcs=false", "-ldflags=-s -w", "-o", path, root+"/cmd/ais")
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

// progress says what has been done.
func progress(t testing.TB, format string, args ...any) {
	t.Helper()
	line := time.Now().Format(time.TimeOnly) + " " + fmt.Sprintf(format, args...)
	_, benchmark := t.(*testing.B)
	if !benchmark {
		t.Log(line)
		return
	}
	_, _ = fmt.Fprintln(os.Stderr, t.Name(), line) // a benchmark's log appears only at its end
}
