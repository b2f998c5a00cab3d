package cache

import (
	"errors"
	"testing"
	"testing/synctest"
)

func TestLateCallersShareTheNextCheck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const late = 5
		s, answers, results := newSharedCheck(), make(chan error), make(chan error)
		for range 1 + late {
			go func() { results <- s.run(t.Context(), func() error { return <-answers }) }()
			synctest.Wait()
		}
		answers <- nil
		if got := <-results; got != nil {
			t.Errorf("the first caller got %v, want nil", got)
		}
		answers <- errAgain
		for range late {
			if got := <-results; !errors.Is(got, errAgain) {
				t.Errorf("a late caller got %v, want the second result", got)
			}
		}
	})
}
