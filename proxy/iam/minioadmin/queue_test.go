package minioadmin

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/minioenvelope"
)

func TestQueueRunsOneDerivationAndHoldsFew(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := newQueue(newDeriver())
		q.running <- struct{}{}
		ctx, cancel := context.WithCancel(t.Context())
		results := make(chan error, queuedMax+1)
		for range queuedMax + 1 {
			go func() {
				_, err := q.derive(ctx, "secret", minioenvelope.RandomBytes(minioenvelope.SaltBytes), minioenvelope.PBKDF2AES)
				results <- err
			}()
		}
		synctest.Wait()
		if err := <-results; !ais.IsKind(err, ais.Unavailable) || len(results) > 0 {
			t.Errorf("got %v and %d further results, want one refusal", err, len(results))
		}
		cancel()
		for range queuedMax {
			if err := <-results; !errors.Is(err, context.Canceled) {
				t.Errorf("got %v for a request that was canceled", err)
			}
		}
	})
}

func TestQueuesShareTheMemoryOfOneDerivation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := New(Config{})
		s.ofOthers.deriver.running <- struct{}{}
		done := make(chan error, 1)
		go func() {
			_, err := s.ofAdministrators.derive(t.Context(), "secret", minioenvelope.RandomBytes(minioenvelope.SaltBytes), minioenvelope.Argon2AES)
			done <- err
		}()
		synctest.Wait()
		if len(done) > 0 {
			t.Error("two derivations ran at once")
		}
		<-s.ofOthers.deriver.running
		if err := <-done; err != nil {
			t.Fatal(err)
		}
	})
}
