package thrash

import (
	"errors"
	"testing"
	"testing/synctest"
)

func TestAuditWaitsOnlyForReclaim(t *testing.T) {
	const (
		proven  = "proven   in 0.1s\n"
		reclaim = "map      version 12, settled\nopen     reclaim: mountpath /a is still dropping 2 slots\n"
	)
	for name, c := range map[string]struct {
		first, later string
		passes       bool
	}{
		"deletion ends":        {reclaim, proven, true},
		"deletion never ends":  {reclaim, reclaim, false},
		"replicas differ":      {reclaim + "wrong    digest: slot 7\n", proven, false},
		"another open finding": {reclaim + "open     disks: mountpath /b\n", proven, false},
		"no answer":            {"ais: connection refused\n", proven, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				next := c.first
				out, err := auditAfterReclaim(t.Context(), func() ([]byte, error) {
					out := next
					if next = c.later; out != proven {
						return []byte(out), errors.New("exit status 1")
					}
					return []byte(out), nil
				})
				if (err == nil) != c.passes {
					t.Errorf("got %q and error %v, want passing to be %v", out, err, c.passes)
				}
			})
		})
	}
}
