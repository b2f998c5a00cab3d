package disk

// HookedFS is what the tests of this package need of a disktest.Faulty.
type HookedFS interface {
	FS
	SetHook(Hook)
	Ops() (all, changes int64)
}

// NewFaulty is disktest.NewFaulty. TestMain sets it, because importing disktest here would be a cycle.
var NewFaulty func(FS, Hook) HookedFS
