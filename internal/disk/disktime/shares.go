package disktime

import "time"

// account is what disk time is charged to.
type account int

const (
	clients account = iota
	repair
	upkeep
	accounts
)

func (c Class) account() account {
	switch c {
	case Client:
		return clients
	case Rescue, Repair, Move:
		return repair
	}
	return upkeep
}

// price is what a unit of time costs an account. Beside clients, repair gets half of the time, and upkeep a quarter.
func (a account) price() time.Duration {
	if a == upkeep {
		return 3
	}
	return 1
}

const (
	// leadFree is how far an account may be ahead of another without waiting: a few seeks.
	leadFree = 30 * time.Millisecond
	// leadMax bounds what an account has to make up for.
	leadMax = time.Second
)

// demand says which classes want the disk.
type demand [classes]bool

// shares is the time that each account has been charged. Only the differences count.
// Invariant: no two differ by more than leadMax.
type shares [accounts]time.Duration

// charge gives some time to a class. An account that did not want the disk meanwhile falls no further behind.
func (s *shares) charge(class Class, took time.Duration, wanted demand) {
	var competes [accounts]bool
	for c, wants := range wanted {
		if wants {
			competes[Class(c).account()] = true
		}
	}
	payer := class.account()
	before := s[payer]
	after := before + took*payer.price()
	for a := range accounts {
		behindMax := leadMax
		if !competes[a] {
			behindMax = max(0, before-s[a])
		}
		s[a] = max(s[a], after-behindMax)
	}
	s[payer] = after
}

// allows reports whether an operation of a class may start. It does so for at least one class that wants the disk.
func (s *shares) allows(class Class, wanted demand) bool {
	for other := range Class(classes) {
		if !wanted[other] {
			continue
		}
		moreUrgent := other.account() == class.account() && other < class
		lead := s[class.account()] - s[other.account()]
		if moreUrgent || lead > leadFree {
			return false
		}
	}
	return true
}
