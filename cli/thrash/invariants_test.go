package thrash

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestViolatedInvariantInALogFailsTheRun(t *testing.T) {
	r := &run{Options: Options{Dir: t.TempDir(), Progress: io.Discard}}
	r.ledger = newLedger(&r.Options, 1, func() int64 { return 0 })
	for name, log := range map[string]string{
		"node1.log": "level=INFO msg=ready\n",
		"node2.log": "level=INFO msg=ready\nlevel=ERROR msg=\"refused to remove data because of an internal error; please report this\" slot=7\n",
	} {
		if err := os.WriteFile(filepath.Join(r.Dir, name), []byte(log), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	r.reportInvariants()
	got := r.ledger.mu.report.Violations
	if len(got) != 1 || !strings.HasPrefix(got[0].Message, "node2.log: ") || !strings.HasSuffix(got[0].Message, "slot=7") {
		t.Errorf("got %+v, want the line of node2.log", got)
	}
}
