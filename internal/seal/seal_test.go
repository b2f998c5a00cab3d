package seal

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"testing"

	"github.com/ais/ais"
)

func key(t *testing.T, fill byte) *Key {
	t.Helper()
	k, err := New(bytes.Repeat([]byte{fill}, KeySize))
	if err != nil {
		t.Fatal(err)
	}
	return k
}

// What is sealed lies in control states for years: its bytes do not change.
func TestGolden(t *testing.T) {
	k := key(t, 7)
	sealed, err := k.Seal(bytes.NewReader(make([]byte, 12)), "access key AKIA", []byte("secret"))
	if err != nil {
		t.Fatal(err)
	}
	const want = "000000000000000000000000b5400ba655f36c308f4f3b3f3e822758c2a45e39be59"
	if got := hex.EncodeToString(sealed); got != want {
		t.Errorf("sealed: got %s, want %s", got, want)
	}
	wrapped, err := k.Wrap(bytes.NewReader(make([]byte, 28)), "the cluster's secret")
	if err != nil {
		t.Fatal(err)
	}
	const wantWrapped = "00000000000000000000000000000000000000000000000000000000687f891dc51bd5be1ffda8b09ee683833a136accf3952df1c8ac4c351fff1d5b66dfb628488451a5b92cc681cfc33f8b"
	if got := hex.EncodeToString(wrapped); got != wantWrapped {
		t.Errorf("wrapped: got %s, want %s", got, wantWrapped)
	}
	back, err := Unwrap(wrapped, "the cluster's secret")
	if err != nil {
		t.Fatal(err)
	}
	if got, err := back.Open("access key AKIA", sealed); err != nil || string(got) != "secret" {
		t.Errorf("opened: got %q, %v", got, err)
	}
	if _, err := Unwrap(wrapped, "another secret here"); !ais.IsKind(err, ais.Corrupt) {
		t.Errorf("unwrapped by another secret: got %v, want kind Corrupt", err)
	}
}

func TestOpenRefuses(t *testing.T) {
	k := key(t, 7)
	sealed, err := k.Seal(bytes.NewReader(make([]byte, 12)), "a", []byte("secret"))
	if err != nil {
		t.Fatal(err)
	}
	for i := range sealed {
		bad := bytes.Clone(sealed)
		bad[i] ^= 1
		if got, err := k.Open("a", bad); !ais.IsKind(err, ais.Corrupt) {
			t.Errorf("byte %d flipped: got %q, %v, want kind Corrupt", i, got, err)
		}
	}
	if _, err := k.Open("b", sealed); !ais.IsKind(err, ais.Corrupt) {
		t.Errorf("another purpose: got %v, want kind Corrupt", err)
	}
	if _, err := key(t, 8).Open("a", sealed); !ais.IsKind(err, ais.Corrupt) {
		t.Errorf("another key: got %v, want kind Corrupt", err)
	}
	if _, err := k.Open("a", sealed[:5]); !ais.IsKind(err, ais.Corrupt) {
		t.Errorf("too short: got %v, want kind Corrupt", err)
	}
	if got := fmt.Sprintf("%v %+v %#v", k, k, k); got != "(key) (key) (key)" {
		t.Errorf("a key in a log: %s", got)
	}
}
