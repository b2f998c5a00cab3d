package invariant

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/ais/ais"
)

const refusal = "refused to remove data because of an internal error; please report this"

// Assert returns nil if an invariant holds. A violation is a bug in ais: it panics in a test binary, and is otherwise
// logged and returned, and the caller must not take its step. attrs are those of slog.
func Assert(log *slog.Logger, holds bool, invariant string, attrs ...any) error {
	if holds {
		return nil
	}
	err := refuse(log, invariant, attrs)
	if testing.Testing() {
		panic(err)
	}
	return err
}

func refuse(log *slog.Logger, invariant string, attrs []any) error {
	log.With(attrs...).Error(refusal, "invariant", invariant)
	return ais.Errorf(ais.Internal, "invariant violated: %s %v", invariant, attrs)
}

// FirstViolation returns the first line of a node's log that reports a violated invariant, or "" if there is none.
// Tests of real processes need it, because those do not panic.
func FirstViolation(log string) string {
	for line := range strings.Lines(log) {
		if strings.Contains(line, refusal) {
			return strings.TrimSpace(line)
		}
	}
	return ""
}
