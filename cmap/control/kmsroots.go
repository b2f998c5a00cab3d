package control

import (
	"regexp"
	"slices"

	"github.com/ais/ais"
)

// The kinds of commands about the root keys that Vault wraps.
const (
	KindKMSRootPut    Kind = "kms.put"
	KindKMSRootRewrap Kind = "kms.rewrap"
)

// KMSRoot is an encryption root key that only a key service can unwrap. Objects name it by its position, so none is removed.
type KMSRoot struct {
	Name     string `json:"name"`     // of the service's key that wraps it
	Rotation int    `json:"rotation"` // len(View.Roots) at its creation; new objects use it until that grows
	Wrapped  string `json:"wrapped"`
}

// kmsRootsMax bounds this part of the state to about 3 MB with Vault's symmetric keys.
const kmsRootsMax = 1 << 14

// KMSRoots returns those keys, the oldest first.
func (v *View) KMSRoots() []KMSRoot { return v.kmsRoots }

// kmsKeyName is Vault's rule for names. It also keeps a client's text from changing the path of a call.
var kmsKeyName = regexp.MustCompile(`^\w([\w.-]{0,126}\w)?$`)

// CheckKMSKeyName refuses a name that no key of the service can have.
func CheckKMSKeyName(name string) error {
	if !kmsKeyName.MatchString(name) {
		return ais.Errorf(ais.Invalid, "%.140q is not the name of a transit key: use up to 128 letters, digits and _, with - or . between them", name)
	}
	return nil
}

func checkVaultKey(name string) error {
	if name == "" {
		return nil
	}
	return CheckKMSKeyName(name)
}

// KMSRootPut adds a key, unless there is one of that name and rotation.
type KMSRootPut struct {
	Root KMSRoot `json:"root"`
}

func (KMSRootPut) Kind() Kind { return KindKMSRootPut }

func (c KMSRootPut) check() error {
	if err := CheckKMSKeyName(c.Root.Name); err != nil {
		return err
	}
	return KMSRootRewrap{Wrapped: c.Root.Wrapped}.check()
}

func (c KMSRootPut) apply(next *View, _ ais.ControlIndex) (Result, error) {
	same := func(r KMSRoot) bool { return r.Name == c.Root.Name && r.Rotation == c.Root.Rotation }
	if slices.ContainsFunc(next.kmsRoots, same) {
		return Result{}, ais.Errorf(ais.Exists, "KMS key %q has a root key", c.Root.Name)
	}
	if len(next.kmsRoots) >= kmsRootsMax {
		return Result{}, ais.Errorf(ais.Exhausted, "the cluster has reached its limit of %d root keys for KMS keys", kmsRootsMax)
	}
	next.kmsRoots = append(slices.Clip(next.kmsRoots), c.Root)
	return Result{}, nil
}

// KMSRootRewrap replaces the wrapping of a key. The key itself stays the same.
type KMSRootRewrap struct {
	Old     string `json:"old"`
	Wrapped string `json:"wrapped"`
}

func (KMSRootRewrap) Kind() Kind { return KindKMSRootRewrap }

func (c KMSRootRewrap) check() error { return RootPut{Root{Wrapped: []byte(c.Wrapped)}}.check() }

func (c KMSRootRewrap) apply(next *View, _ ais.ControlIndex) (Result, error) {
	i := slices.IndexFunc(next.kmsRoots, func(r KMSRoot) bool { return r.Wrapped == c.Old })
	if i < 0 {
		return Result{}, ais.Errorf(ais.Precondition, "the root key has been rewrapped")
	}
	next.kmsRoots = slices.Clone(next.kmsRoots)
	next.kmsRoots[i].Wrapped = c.Wrapped
	return Result{}, nil
}
