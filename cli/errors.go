package cli

import (
	"context"
	"errors"
	"os"
	"strings"
	"syscall"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/restwire"
)

// explain is the line that the user reads: what went wrong, and where it is known, what to do.
func explain(err error, g *globals) string {
	if stopped, ok := errors.AsType[unreachableError](err); ok {
		return "stopped before all objects were processed: " + explain(stopped.error, g)
	}
	message, diagnosis := err.Error(), g.diagnose(err)
	switch {
	case errors.Is(err, context.Canceled):
		return "interrupted"
	case diagnosis != "":
		return diagnosis
	case errors.Is(err, syscall.EADDRINUSE):
		return message + ": another program listens there; choose another --listen (ais node), --address or --console-address (ais server), or --port (ais dev)"
	case ais.IsKind(err, ais.NotFound) && ais.NounOf(err) == ais.NounBucket:
		return strings.TrimSuffix(message, "\n") + "; 'ais bucket ls' lists the buckets"
	case ais.IsKind(err, ais.NotFound) && ais.NounOf(err) == restwire.NounRoute:
		return "the node runs an older release, which lacks this command: upgrade the cluster (" + message + ")"
	case isAccessDenied(err):
		return message + ": no policy allows this request; " + policyHint
	case errors.Is(err, os.ErrPermission):
		return message + ": check the owner and permissions, or run ais as another user"
	}
	return message
}

const policyHint = "an administrator can grant it with 'ais user set --policy'"

// isAccessDenied reports whether err is the server's refusal by policy, which gives no reason.
func isAccessDenied(err error) bool {
	if !ais.IsKind(err, ais.Denied) {
		return false
	}
	text := strings.TrimSuffix(err.Error(), ".")
	return strings.HasSuffix(text, "Access Denied") || strings.HasSuffix(text, "forbidden")
}

// needsPermission names the permission that an action lacks, if err is a refusal by policy.
func needsPermission(err error, action, permission string) error {
	if !isAccessDenied(err) {
		return err
	}
	return ais.Errorf(ais.Denied, "cannot %s: access denied; this needs %s, and %s", action, permission, policyHint)
}
