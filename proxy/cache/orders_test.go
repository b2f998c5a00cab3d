package cache

import (
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
)

func TestAnOrderReachesTheHomeThatReplacesAFrozenOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		frozen := true
		err := untilTaken(t.Context(), func() error {
			if !frozen {
				return nil
			}
			flow.Pause(t.Context(), 2*retryTime, nil)
			frozen = false
			return ais.Errorf(ais.Canceled, "the key has another home")
		})
		if err != nil {
			t.Error(err)
		}
	})
}
