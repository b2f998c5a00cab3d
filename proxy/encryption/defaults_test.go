package encryption

import (
	"errors"
	"testing"

	"github.com/ais/ais"
)

func TestDefaultFollowsTheDocumentAndIsParsedOnce(t *testing.T) {
	s := New(Config{ParseDefault: func(document []byte) (*Default, error) {
		if string(document) == "damaged" {
			return nil, errors.New("not a document")
		}
		return &Default{KeyID: string(document)}, nil
	}})
	b := &ais.Bucket{ID: 1, Properties: map[string]string{}}
	if d, err := s.DefaultOf(b); d != nil || err != nil {
		t.Errorf("without a document: got %+v, %v, want neither", d, err)
	}
	for _, document := range []string{"first", "second"} {
		b.Properties[Property] = document
		allocations := testing.AllocsPerRun(10, func() {
			if d, err := s.DefaultOf(b); err != nil || d.KeyID != document {
				t.Fatalf("%s: got %+v, %v", document, d, err)
			}
		})
		if allocations > 0 {
			t.Errorf("%s: got %v allocations, want none", document, allocations)
		}
	}
	b.Properties[Property] = "damaged"
	if _, _, err := s.Encrypt(t.Context(), b, nil); err == nil {
		t.Error("a bucket with a damaged document stores objects in the clear")
	}
}
