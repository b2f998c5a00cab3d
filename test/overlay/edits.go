package main

// edit replaces every occurrence of a text in a file below GOROOT/src. In the replacement, § stands for that text.
// No edit moves a line, so that stack traces match the installed sources.
type edit struct{ file, text, replacement string }

// additions maps each file that joins the standard library to its source in testdata.
func additions() map[string]string {
	return map[string]string{
		"runtime/replay.go":               "runtime.go",
		"sync/replay.go":                  "sync.go",
		"internal/runtime/maps/replay.go": "maps.go",
	}
}

// Maps with keys of 32 or 64 bits compute their hashes inline. The replacement puts a branch that is always taken in front.
const (
	inlinedHash = "if memHashAESImplemented && UseAeshash {"
	hashOfKey   = "if k := key; true { hash = replayMapHash(typ, abi.NoEscape(unsafe.Pointer(&k)), m.seed) } else §"
)

func edits() []edit {
	return []edit{
		{"runtime/runtime1.go", "var dbgvars = []*dbgVar{", `§ {name: "replayseed", value: &replay.seed}, {name: "replayorder", value: &replay.order},` +
			` {name: "replayyield", value: &replay.yield}, {name: "replayprint", value: &replay.print},`},

		// Turns.
		{"runtime/synctest.go", "\tlockInit(&bubble.mu, lockRankSynctest)", "§; replayBegin(gp)"},
		{"runtime/synctest.go", "changegstatus(gp *g, oldval, newval uint32) {", "§ replayStatus(gp, newval)"},
		{"runtime/proc.go", "func runqput(pp *p, gp *g, next bool) {", "§ if replayEnqueue(gp) { return }"},
		{"runtime/proc.go", "func gosched_m(gp *g) {", "§ replayGosched(gp)"},
		{"runtime/proc.go", "\t// Poll network.\n", "if gp := replayNext(); gp != nil { return gp, false, false } §"},
		{"sync/mutex.go", "func (m *Mutex) Lock() {", "§ replayBeforeLock()"},
		{"sync/rwmutex.go", "func (rw *RWMutex) RLock() {", "§ replayBeforeLock()"},
		{"log/slog/logger.go", "_ = l.Handler().Handle(ctx, r)", "if level == LevelDebug { runtime.LockOSThread(); defer runtime.UnlockOSThread() }; §"},

		// Chance. The seeds and orders of maps change with the turn, so that one more map disturbs nothing.
		{"runtime/rand.go", "\tglobalRand.state.Init(*seed)", "if replay.seed != 0 { *seed = [32]byte{} }; §"},
		{"runtime/rand.go", "func rand() uint64 {", "§ if replay.seed != 0 { return replayMix(replay.seed, replay.turns) }"},
		{"runtime/select.go", "cheaprandn(uint32(norder + 1))", "replayChoice(getg().bubble != nil) % uint32(norder+1)"},
		{"runtime/time.go", "t.rand = cheaprand()", "t.rand = replayChoice(true)"},
		{"math/rand/rand.go", "runtime_rand runtime.rand", "runtime_rand runtime.replayRand"},
		{"math/rand/v2/rand.go", "runtime_rand runtime.rand", "runtime_rand runtime.replayRand"},

		// Addresses. Pointers as keys all collide, so their map must fit one table.
		{"runtime/chan.go", "\tlock mutex\n", "\tlock mutex; serial uintptr\n"},
		{"runtime/chan.go", "\tc.dataqsiz = uint(size)", "§; c.serial = replaySerial(c)"},
		{"runtime/select.go", "return uintptr(unsafe.Pointer(c))", "return c.serial"},
		{"internal/runtime/maps/map.go", "typ.Hasher(", "replayMapHash(typ, "},
		{"internal/runtime/maps/table.go", "typ.Hasher(", "replayMapHash(typ, "},
		{"internal/runtime/maps/runtime.go", "typ.Hasher(", "replayMapHash(typ, "},
		{"internal/runtime/maps/runtime_fast32.go", inlinedHash, hashOfKey},
		{"internal/runtime/maps/runtime_fast64.go", inlinedHash, hashOfKey},
		{"internal/runtime/maps/table.go", "const maxTableCapacity = 1024", "const maxTableCapacity = 8192"},
		{"internal/runtime/maps/table.go", "\tm.installTableSplit(t, left, right)", `if left.used == 0 || right.used == 0 { fatal("replay: too many pointers as keys") }; §`},

		// The collector and real time.
		{"runtime/mcleanup.go", "cleanup func(S), arg S) Cleanup {", "§ if replay.seed != 0 { return Cleanup{} }"},
		{"sync/pool.go", "if p.local == nil {", "if p.local == nil && !replayKeepsPools() {"},
		{"runtime/sema.go", "func internal_sync_nanotime() int64 {\n\treturn nanotime()", "func internal_sync_nanotime() int64 {\n\treturn replayMutexClock()"},
	}
}
