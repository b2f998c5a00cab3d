package powercut

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/ais/ais/cli"
	"github.com/ais/ais/test/hdd"
	"github.com/ais/ais/test/testsize"
)

const (
	kib = 1 << 10
	mib = 1 << 20

	patience     = 2 * time.Minute // only detects hangs
	pollInterval = 20 * time.Millisecond
)

func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == "server" {
		os.Exit(cli.Run(context.Background(), cli.System(), os.Args[1:]))
	}
	if err := hdd.Main(m); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func program(t *testing.T) string {
	self, err := os.Executable()
	must(t, err)
	return cmp.Or(testsize.Pick(os.Getenv("AIS_MINIATURE_BIN"), ""), os.Getenv("AIS_BIN"), self)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
