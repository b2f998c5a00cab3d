// Package mountpath holds the disks of a target: which they are, whether they serve, how much space
// they have, and which of them a slot lies on. All of that may change while the target serves.
//
// A mountpath is a directory, best on a filesystem of its own. What ais keeps there is in <dir>/.ais:
//
//	.ais/identity    which cluster, target and mountpath this is, and the whole set (docs/internals/disk-format.md)
//	.ais/lock        held by the process that uses it, with its pid
//	.ais/volumes/    records               (package volume)
//	.ais/index/      Pebble                (package volume)
//
// The package does not read or write records: it opens the set of mountpaths, and says where a slot is.
//
//	paths ──▶ lock ──▶ read identities ──▶ plan: what is the set that belongs here? (pure)
//	                                          │
//	          Set ◀── write target.json and identities, with the new boot epoch
//	           │ ▲
//	           │ └── AttachTo, Retire … Retired, Lose, Enable, Pin, Moved, Settled, Forget: each durable before it counts
//	           └── Arrangement: how slots are to lie (Aim), and by which layouts of before some lie still
//
// # Where a slot lies
//
// On the first mountpath of Arrangement.LayoutOf(slot).Order(slot): weighted rendezvous among the members
// of a layout. A change of the set changes the aim and moves nothing: the target copies slots, calls Moved,
// and gives up the old place then. A mountpath that does not serve keeps its slots, unavailable, until the
// target calls Lose. That takes it out of every layout; the order of the others stays, so only its slots
// come to lie elsewhere.
//
// Only mountpaths of the main Pool are members of the aim, unless none of them is enabled.
//
// A pin puts a mountpath ahead of the hashed order of a slot. An Evener plans pins for the slots that would overfill a
// filesystem, and Pin makes them part of the aim: those slots then move like any others.
//
// Whether the records on a mountpath count is not decided here: its store has a claim for each slot. The set records
// only what that store cannot know: when it was lost and which slots need it (Missed), and that it is Returning.
//
// # Who is who
//
// A mountpath is known by its identity, never by its path: disks may change places. A start looks at the
// paths that it is given and where members were seen last, and goes on without those that are missing, if
// one serves. It follows no path into another node's directory (ownPlace). If none does, it enables those that are there though they were disabled or lost: a target that
// does not start cannot be told to. An empty directory where a member used to be is a disk that is not
// mounted. A directory becomes a new member at a start only if that was asked for by name, no member is
// missing, and it was not detached by command; what is new and of no use keeps only the very first start
// from starting.
//
// Open refuses a mountpath that another process has locked, one of another cluster or target (in the place
// of a missing member it is only not that one), one that is given twice or is an older copy, members on one
// filesystem (unless Options.AllowSharedFilesystem), and what a newer ais wrote.
//
// # Boot epoch
//
// Every start has an epoch of its own: one more than any mountpath or the target's own record has seen.
// It is durable in target.json and on every mountpath that is to serve before Open returns; a mountpath
// that cannot take it by its deadline does not serve. All counters of the engine are unique because
// of it. Lose can begin a new epoch, too.
//
// # Crashes
//
// target.json and identities are replaced whole (temporary file, fsync, rename, fsync of the directory).
// Each says everything, and the newest by epoch and revision counts. So a change is durable as soon as one of
// them has it, and none needs all. Who does not take it is out of service, but a full mountpath may miss a change
// within its epoch that another has taken. Only new members need more: first
// target.json says that they are joining, then they get their identities, then all others. The next start
// takes in who is joining and has its identity; who has none was never there.
//
// Two faults at once can deceive a start: target.json is lost, and all that is there are disks that were
// lost earlier. Their identities are old, and nothing here says so; the cluster's map refuses an epoch that is
// older than the one it knows.
//
// # Goroutines and locks
//
// Set.changing is held during a change; readers take no lock. Whatever may hang on a dead disk runs in
// goroutines of its own, and nobody waits longer than Options.Patience for them (but see Set.Supervise and deadline); one that
// really hangs ends when the kernel lets go of it, which nothing can hasten. Until then nothing else is written to that file.
// Only what Retired removes from a detached mountpath is waited for as long as it takes, and no lock is held.
package mountpath
