package space

import "sync/atomic"

// debtMinor is the debt that is never worth a flush of its own.
const debtMinor = 64 << 10

// debt is the bytes that an index holds in memory and has yet to write. Vacuum frees nothing before they are written,
// so all priorities below System leave room for them, and the ballast covers them.
type debt struct{ owed, paid atomic.Int64 } // both only grow

// Owe adds to the debt. It reports whether the debt is due.
func (a *Account) Owe(bytes int64) (due bool) {
	a.debt.owed.Add(bytes)
	return a.Due()
}

// Due reports whether the debt should be written now, because the ballast or the free space could soon not cover it.
func (a *Account) Due() bool {
	return a.debtBytes() > max(debtMinor, min(a.ballastLimit()/2, a.Free()/8))
}

// Pay calls flush, which writes all that was owed before.
func (a *Account) Pay(flush func() error) error {
	owed := a.debt.owed.Load()
	if err := flush(); err != nil {
		return err
	}
	_ = a.Refresh() // the next Reserve meets an error again
	for paid := a.debt.paid.Load(); paid < owed && !a.debt.paid.CompareAndSwap(paid, owed); {
		paid = a.debt.paid.Load()
	}
	return nil
}

// debtBytes is bounded, because during a rebuild the index flushes by itself.
func (a *Account) debtBytes() int64 {
	paid := a.debt.paid.Load()
	return min(a.debt.owed.Load()-paid, ballastMax)
}
