// Package health decides which disks of a node are sick, and looks after them.
//
// It does not know what is on a disk, and takes none out of service itself: whoever has the disks does, by the
// interface Disks.
//
//	disk.Traffic: faults, bytes, time ──┐
//	disk.Activity: the kernel's counts ─┤
//	small files written and read back ──┼──▶ Judge ──▶ verdicts ──▶ disable, pause, enable, slow
//	how each disk stands ───────────────┘      │
//	          ▲                                └──▶ which disks to probe now
//	          └────────── Checker: clock, goroutines, I/O
//
// # Who is disabled
//
//   - A disk that gives EIO and the like, in a probe or for anything but a read; that is read-only; that gives back other
//     bytes than were written; whose directory is gone, or holds another identity: at once.
//   - One with too many minor errors, once a probe fails; without them after three probes that fail in a row.
//   - One that stays paused for Config.OutAfter, or pauses too often. The progress of an index rebuild restarts that time.
//
// Neither load nor slowness disables a disk, and a full disk is not sick. A failed read only makes a probe due.
//
// # Hung and slow disks
//
// A disk hangs if it completes nothing while a probe waits for it, or if one operation takes minutes. It is paused only if
// another disk answers meanwhile, so the last one never is, nor are disks that stop together. It returns when it has
// finished all operations and answers three probes. If the whole process stood still, that time does not count.
// A separate index device that hangs counts like disks that stop together.
//
// A disk is slow if it needs much more time for each request than its peers, however many requests wait. The time of
// discards does not count. The checker leaves it in service.
//
// # Sleeping disks
//
// A disk that has moved no data for Config.Sleep gets no probes. Its next use brings one at once, and so do Wake and a peer
// that stops. Until it has passed that probe, the first Config.SpinUp of its silence do not count.
//
// # The way back
//
// A disk that is out of service for a fault is probed on, at growing distances. After three good probes in a row it is
// well, and comes back if it is expected, or the operator allows that. Each time that it falls within an hour of its return, it waits twice
// as long.
//
// # Goroutines
//
// Run has one for each probe under way, at most one for each disk, so that a disk that hangs holds nothing else; and
// one for each disk that is being enabled. Judge has none, nor I/O, nor a clock. Nothing survives a crash.
package health
