package policy

import (
	"errors"
	"strings"
)

// hinted is an error with a position or a correction. Its text stays that of AWS, which S3 clients may compare.
type hinted struct {
	error
	hint string
}

func (h hinted) Unwrap() error { return h.error }

// Hint returns the position and correction that belong to an error of Parse or ParseBucket, or "" if there are none.
func Hint(err error) string {
	var hints []string
	for h, ok := errors.AsType[hinted](err); ok; h, ok = errors.AsType[hinted](h.error) {
		hints = append(hints, h.hint)
	}
	return strings.Join(hints, "; ")
}
