// Command overlay makes the scenarios repeat exactly. It writes edited copies of some files of the installed Go into a
// directory, and prints the flags with which "go test" then builds the scenarios:
//
//	overlay DIRECTORY TAGS
//
// If the edits do not fit that Go, it says why on the standard error, and prints flags for the usual runtime.
// No other build uses the copies.
//
// The edits remove each source of disorder from one synctest bubble in a process with one P:
//
//   - Turns. The bubble has its own run queue, from which the order picks. Preemption, system calls and the collector
//     reorder nothing, so they stay on. A lock may end a turn, unless it is taken for a debug message.
//   - Chance. math/rand, select, simultaneous timers, and the seeds and order of maps are seeded.
//   - Addresses. Maps hash their keys without addresses, and select sorts channels by their creation.
//   - The collector and real time. Pools are never emptied, cleanups never run, and a mutex starves in virtual time.
//
// GODEBUG has the settings: replayseed, replayorder, replayyield and replayprint. testdata/runtime.go describes them.
//
// For a new Go release, adapt the edits that no longer apply. A new source of disorder shows as a failure of
// TestSimulationRepeats. GODEBUG=replayprint=1 then prints every turn, which shows where two runs part.
package main
