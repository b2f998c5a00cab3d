package nodedir

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/machine"
)

func TestUnusableRecordFoundsNoCluster(t *testing.T) {
	t.Parallel()
	for content, want := range map[string]ais.Kind{"\x00\x00": ais.Corrupt, `{"format": 2}`: ais.Invalid} {
		d := &Dir{FS: disk.OS(), Config: Config{Machine: &machine.Machine{FS: disk.OS()}, Path: t.TempDir(), Log: slog.New(slog.DiscardHandler)}}
		name := filepath.Join(d.Path, recordBase)
		mustSucceed(t, os.WriteFile(name, []byte(content), 0o600))
		err := d.Load()
		if err == nil {
			err = d.Identify(t.Context())
			mustSucceed(t, d.RaftLog.Close())
		}
		if left, _ := os.ReadFile(name); !ais.IsKind(err, want) || string(left) != content {
			t.Errorf("%q: got %v and the file %q, want kind %s and no change", content, err, left, want)
		}
	}
}
