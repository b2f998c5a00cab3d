package minioenvelope

import (
	"bytes"
	"encoding/hex"
	"testing"

	"github.com/ais/ais"
)

func TestOpensABodyFromMC(t *testing.T) {
	body, _ := hex.DecodeString("bc1bf42df22b8e8c3f206cfa5656c7f9635001e4973d56d9dfa5b3fe10c87a6b002c37b34bce1a38ba5efed7f7da5fd4704ef13ca38b10fc976cd77883a1" +
		"313d76fe09c804737edb791825f3ad301bc1d79efe9b05c8db4d57a7f19db369e4070b14a6ba77b67d0e")
	salt, a, err := ReadHeader(body)
	if err != nil {
		t.Fatal(err)
	}
	e, err := New("rootsecret", salt, a)
	if err != nil {
		t.Fatal(err)
	}
	const want = `{"secretKey":"alice-secret","status":"enabled"}`
	if got, err := e.Open(body); string(got) != want {
		t.Errorf("got %s and %v, want %s", got, err, want)
	}
}

func TestOnlyWholeBodiesOpen(t *testing.T) {
	for _, a := range []Algorithm{Argon2ChaCha, PBKDF2AES} {
		e, err := New("secret", RandomBytes(SaltBytes), a)
		if err != nil {
			t.Fatal(err)
		}
		for _, size := range []int{1, chunkBytes, chunkBytes + 1, 2 * chunkBytes} {
			plain := RandomBytes(size)
			body := e.Seal(plain)
			if got, err := e.Open(body); !bytes.Equal(got, plain) {
				t.Errorf("algorithm %d, %d bytes: got %d bytes and %v", a, size, len(got), err)
			}
			for _, end := range []int{len(body) - 1, min(len(body)-tagBytes, headerBytes+chunkBytes+tagBytes)} {
				if _, err := e.Open(body[:end]); !ais.IsKind(err, ais.Invalid) {
					t.Errorf("algorithm %d, %d bytes cut at %d: got %v", a, size, end, err)
				}
			}
		}
	}
}
