package removebucket

import (
	"strings"

	"github.com/ais/ais"
)

// recorded starts the text of an error with its kind, because the job table keeps only text. A bucket that writers
// keep filling fails the job for good.
func recorded(err error) error {
	if err == nil {
		return nil
	}
	kind := ais.KindOf(err)
	outcome := kind
	if kind == ais.Exists {
		outcome = ais.Precondition
	}
	return ais.Errorf(outcome, "%s: %w", kind, err)
}

// ErrorOf restores the error of a run from its text in the job table. Reasons that the scheduler gives, such as a lost
// runner, are Unavailable.
func ErrorOf(text string) error {
	for kind := ais.Internal; kind <= ais.Canceled; kind++ {
		if message, ok := strings.CutPrefix(text, kind.String()+": "); ok {
			return ais.Errorf(kind, "%s", message)
		}
	}
	return ais.Errorf(ais.Unavailable, "%s", text)
}
