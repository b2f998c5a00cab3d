package cache

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
)

func TestAnOrderReachesTheHomeThatReplacesAFrozenOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		frozen := true
		err := untilTaken(t.Context(), func() error {
			if !frozen {
				return nil
			}
			time.Sleep(2 * retryTime)
			frozen = false
			return ais.Errorf(ais.Canceled, "the key has another home")
		})
		if err != nil {
			t.Error(err)
		}
	})
}
