package node

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/ais/ais/internal/resources"
)

func TestWarnsOfLittleMemory(t *testing.T) {
	for _, c := range []struct {
		configured, available int64
		want                  string
	}{
		{0, 128 << 20, "below the minimum"},
		{1 << 30, 128 << 20, "below the minimum"},
		{1 << 30, resources.MemoryMin, "budget lowered"},
		{0, resources.MemoryMin, ""},
	} {
		var log strings.Builder
		warnOfLittleMemory(slog.New(slog.NewTextHandler(&log, nil)), c.configured, resources.MemoryMin, c.available)
		if got := log.String(); !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
