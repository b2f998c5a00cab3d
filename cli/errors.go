package cli

import (
	"context"
	"errors"
	"os"
	"strings"
	"syscall"

	"github.com/ais/ais"
)

// explain is the line that the user reads: what went wrong, and where it is known, what to do.
func explain(err error, g *globals) string {
	message, diagnosis := err.Error(), g.diagnose(err)
	switch {
	case errors.Is(err, context.Canceled):
		return "interrupted"
	case diagnosis != "":
		return diagnosis
	case errors.Is(err, syscall.EADDRINUSE):
		return message + ": another program listens there; choose another --listen (ais node) or --port (ais dev)"
	case ais.IsKind(err, ais.NotFound) && ais.NounOf(err) == ais.NounBucket:
		return strings.TrimSuffix(message, "\n") + "; 'ais bucket ls' lists the buckets"
	case errors.Is(err, os.ErrPermission):
		return message + ": check the owner and permissions, or run ais as another user"
	}
	return message
}
