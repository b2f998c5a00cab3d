package mountpath

import (
	"time"

	"github.com/ais/ais/internal/disk"
)

// supervisedPatience bounds the wait for a supervised mountpath. The supervisor disables none if all of them hang.
const supervisedPatience = 5 * time.Minute

// Supervise says whether the caller disables each mountpath that hangs. A change of the set then waits for a busy
// mountpath, which it would otherwise disable after Options.Patience.
func (s *Set) Supervise(on bool) { s.supervised.Store(on) }

// placeOf returns where the identity of a mountpath in service is written.
func (s *Set) placeOf(p *Path) place {
	return place{id: p.ID, name: identityName(p.Dir), failed: p.failed, supervised: s.supervised.Load()}
}

// Failed returns a channel that is closed when Err is no longer nil.
func (p *Path) Failed() <-chan struct{} { return p.failed }

// Abandon follows Disable. It ends every call of FS, also if the disk never answers, and refuses further ones.
func (p *Path) Abandon() { p.calls.Abandon() }

// OldestCall identifies the oldest call of FS that the disk has not finished, abandoned or not. It is 0 if there is none.
func (p *Path) OldestCall() int64 { return p.calls.Oldest() }

// Activity returns the kernel's counters for the disk of a mountpath.
func (s *Set) Activity(p *Path) disk.Activity { return disk.ActivityOf(s.opt.FS, p.device.Load()) }

// Slow reports whether the disk is so slow that reads should use another copy.
func (p *Path) Slow() bool { return p.slow.Load() && p.Err() == nil }

// SetSlow sets what Slow reports while the mountpath is in service, also after it has returned.
func (p *Path) SetSlow(slow bool) { p.slow.Store(slow) }
