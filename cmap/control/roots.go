package control

import (
	"github.com/ais/ais"
)

// Root is a key that the keys of encrypted objects are sealed by. It lies here sealed by the secret that joins are proved by, so
// the state and its copies alone open nothing. Nobody takes one away: objects may need it.
type Root struct {
	Number      uint32 `json:"number"`  // from 1; new objects take the highest
	Wrapped     []byte `json:"wrapped"` // package seal
	CreatedUnix int64  `json:"created"` // milliseconds
}

// rootsMax is how many root keys there may be.
const rootsMax = 1 << 10

// RootPut adds the next root key.
type RootPut struct {
	Root Root `json:"root"`
}

func (RootPut) Kind() Kind { return KindRootPut }

// Roots is the root keys, by number: number 1 comes first.
func (v *View) Roots() []Root { return v.roots }

func (c RootPut) check() error {
	if n := len(c.Root.Wrapped); n == 0 || n > sealBytesMax {
		return ais.Errorf(ais.Invalid, "encrypted key of %d bytes: want 1 to %d", n, sealBytesMax)
	}
	return nil
}

func (c RootPut) apply(next *View, _ ais.ControlIndex) (Result, error) {
	switch n := uint32(len(next.roots)); {
	case c.Root.Number == 0 || c.Root.Number > n+1:
		return Result{}, ais.Errorf(ais.Invalid, "encryption root key %d: the next number is %d", c.Root.Number, n+1)
	case c.Root.Number <= n:
		return Result{}, ais.Errorf(ais.Exists, "root key %d exists", c.Root.Number)
	case n == rootsMax:
		return Result{}, ais.Errorf(ais.Exhausted, "the cluster has reached its limit of %d encryption root keys", n)
	}
	next.roots = append(next.roots[:len(next.roots):len(next.roots)], c.Root)
	return Result{}, nil
}

// rootKeys fills the view with the root keys of a snapshot.
func (s *snapshot) rootKeys(v *View) error {
	for i := range s.Roots {
		if s.Roots[i].Number != uint32(i)+1 {
			return s.corrupt("holds encryption root key %d at position %d", s.Roots[i].Number, i+1)
		}
	}
	v.roots = s.Roots
	v.kmsRoots = s.KMSRoots
	return nil
}
