package minioadmin

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
)

func TestOpensABodyFromMC(t *testing.T) {
	body, _ := hex.DecodeString("bc1bf42df22b8e8c3f206cfa5656c7f9635001e4973d56d9dfa5b3fe10c87a6b002c37b34bce1a38ba5efed7f7da5fd4704ef13ca38b10fc976cd77883a1" +
		"313d76fe09c804737edb791825f3ad301bc1d79efe9b05c8db4d57a7f19db369e4070b14a6ba77b67d0e")
	salt, a, err := readHeader(body)
	if err != nil {
		t.Fatal(err)
	}
	e, err := newEnvelope("rootsecret", salt, a)
	if err != nil {
		t.Fatal(err)
	}
	const want = `{"secretKey":"alice-secret","status":"enabled"}`
	if got, err := e.open(body); string(got) != want {
		t.Errorf("got %s and %v, want %s", got, err, want)
	}
}

func TestOnlyWholeBodiesOpen(t *testing.T) {
	for _, a := range []algorithm{argon2ChaCha, pbkdf2AES} {
		e, err := newEnvelope("secret", randomBytes(saltBytes), a)
		if err != nil {
			t.Fatal(err)
		}
		for _, size := range []int{1, chunkBytes, chunkBytes + 1, 2 * chunkBytes} {
			plain := randomBytes(size)
			body := e.seal(plain)
			if got, err := e.open(body); !bytes.Equal(got, plain) {
				t.Errorf("algorithm %d, %d bytes: got %d bytes and %v", a, size, len(got), err)
			}
			for _, end := range []int{len(body) - 1, min(len(body)-tagBytes, headerBytes+chunkBytes+tagBytes)} {
				if _, err := e.open(body[:end]); !ais.IsKind(err, ais.Invalid) {
					t.Errorf("algorithm %d, %d bytes cut at %d: got %v", a, size, end, err)
				}
			}
		}
	}
}

func TestQueueRunsOneDerivationAndHoldsFew(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := newQueue()
		q.running <- struct{}{}
		ctx, cancel := context.WithCancel(t.Context())
		results := make(chan error, queuedMax+1)
		for range queuedMax + 1 {
			go func() {
				_, err := q.derive(ctx, "secret", randomBytes(saltBytes), pbkdf2AES)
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
