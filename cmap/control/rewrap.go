package control

import (
	"bytes"
	"slices"

	"github.com/ais/ais"
)

// KindRootRewrap is the kind of RootRewrap.
const KindRootRewrap Kind = "root.rewrap"

// RootRewrap replaces the wrapping of an encryption root key. The key itself stays the same.
type RootRewrap struct {
	Number  uint32 `json:"number"`
	Old     []byte `json:"old"` // the wrapping that the caller saw; the command is refused if the key has another
	Wrapped []byte `json:"wrapped"`
}

func (RootRewrap) Kind() Kind { return KindRootRewrap }

func (c RootRewrap) check() error { return RootPut{Root{Wrapped: c.Wrapped}}.check() }

func (c RootRewrap) apply(next *View, _ ais.ControlIndex) (Result, error) {
	if c.Number == 0 || int64(c.Number) > int64(len(next.roots)) {
		return Result{}, ais.Errorf(ais.NotFound, "there is no encryption root key %d", c.Number)
	}
	if !bytes.Equal(next.roots[c.Number-1].Wrapped, c.Old) {
		return Result{}, ais.Errorf(ais.Precondition, "encryption root key %d has been rewrapped", c.Number)
	}
	next.roots = slices.Clone(next.roots)
	next.roots[c.Number-1].Wrapped = c.Wrapped
	return Result{}, nil
}
