package runtime

// This file joins package runtime in the build of the scenarios. It makes one synctest bubble repeat exactly.
//
// One goroutine of the bubble has the turn. It keeps it until it blocks, yields or ends by its own code. The collector,
// a signal or a system call may interrupt it, but no other goroutine of the bubble runs meanwhile.

import (
	"internal/abi"
	"unsafe"
)

// replay needs no lock, because there is only one P.
var replay struct {
	// These are set by GODEBUG.
	seed  int32 // of math/rand, maps and hashes; 0: the runtime behaves as usual
	order int32 // of turns, selects, simultaneous timers and yields
	yield int32 // one lock in so many ends the turn; 0: none
	print int32 // 1: print each turn, to find where two runs part

	began      bool
	holder     guintptr
	waiting    [1 << 16]guintptr // a ring
	head, tail uint16

	turns    uint64
	trace    uint64 // a hash of who ran when
	channels uint64
	stray    string // a function that took a lock outside the bubble

	// Each source of chance counts its own draws, so that one does not shift the others.
	orderDraws   uint64
	insideDraws  uint64
	outsideDraws uint64
}

// replayMix returns the n-th value of a seed, by the output function of SplitMix64.
//
//go:nosplit
func replayMix(seed int32, n uint64) uint64 {
	x := (n + uint64(seed)<<33) * 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

func replays(gp *g) bool { return replay.seed != 0 && gp.bubble != nil }

func replayBegin(root *g) {
	if replay.seed == 0 {
		return
	}
	if gomaxprocs != 1 {
		throw("replay needs GOMAXPROCS=1")
	}
	replay.began = true
	replay.holder.set(root)
}

// replayStatus follows who has the turn. A wait for the runtime itself does not end it.
func replayStatus(gp *g, status uint32) {
	switch why := gp.waitreason; {
	case status == _Grunning:
		replay.holder.set(gp)
	case replay.holder.ptr() != gp:
	case status == _Gdead, status == _Gwaiting && (why.isIdleInSynctest() || why.isChanWait() || why.isSyncWait()):
		replay.holder = 0
	}
}

// replayEnqueue takes a runnable goroutine that has to wait for its turn.
func replayEnqueue(gp *g) bool {
	if !replays(gp) || replay.holder.ptr() == gp {
		return false
	}
	replay.waiting[replay.tail].set(gp)
	replay.tail++
	if replay.tail == replay.head {
		throw("replay: too many runnable goroutines")
	}
	return true
}

// replayGosched ends the turn of a goroutine that asks for that. It then does not return.
func replayGosched(gp *g) {
	if replays(gp) {
		replay.holder = 0
		goyield_m(gp)
	}
}

// replayNext starts a turn, if the last one is over.
func replayNext() *g {
	count := replay.tail - replay.head
	if replay.holder != 0 || count == 0 {
		return nil
	}
	at := replay.head + uint16(replayOrder()%uint32(count))
	replay.holder = replay.waiting[at]
	replay.waiting[at] = replay.waiting[replay.head]
	replay.head++

	gp := replay.holder.ptr()
	replay.turns++
	replay.trace = replayMix(int32(count), replay.trace^uint64(gp.bubble.now)^replay.orderDraws<<32)
	if replay.print != 0 {
		println("turn", gp.bubble.now, count, replay.insideDraws, replay.orderDraws, funcname(findfunc(gp.startpc)))
	}
	return gp
}

func replayOrder() uint32 {
	replay.orderDraws++
	return uint32(replayMix(replay.order, ^replay.orderDraws))
}

// replayChoice replaces cheaprand where the program sees the result.
func replayChoice(inBubble bool) uint32 {
	if replay.seed == 0 || !inBubble {
		return cheaprand()
	}
	return replayOrder()
}

//go:linkname replayRand
func replayRand() uint64 {
	switch {
	case replay.seed == 0:
		return rand()
	case getg().bubble == nil:
		replay.outsideDraws++
		return replayMix(replay.seed, 1<<31+replay.outsideDraws)
	}
	replay.insideDraws++
	return replayMix(replay.seed, 1<<32+replay.insideDraws)
}

// replaySerial orders the channels of a select, which starts their timers in that order.
func replaySerial(c *hchan) uintptr {
	if replay.seed == 0 {
		return uintptr(unsafe.Pointer(c))
	}
	replay.channels++
	return uintptr(replay.channels)
}

// replayMutexClock is the clock by which a mutex finds that a waiter starves.
func replayMutexClock() int64 {
	if gp := getg(); replays(gp) {
		return gp.bubble.now
	}
	return nanotime()
}

// replayBeforeLock may end the turn. Two kinds of locks never do, so that a run is the same with more or fewer log
// messages: those of the standard library, which fills its caches on first use, and those under LockOSThread.
//
//go:linkname replayBeforeLock sync.replayBeforeLock
//go:noinline
func replayBeforeLock() {
	gp := getg()
	switch {
	case !replay.began:
	case gp.bubble == nil:
		replay.stray = replayLocker(getfp())
	case replay.yield == 0, gp.lockedm != 0, replayIsStandard(replayLocker(getfp())):
	case replayOrder()%uint32(replay.yield) == 0:
		Gosched()
	}
}

// replayLocker returns the name of the function that takes a lock, given the frame of replayBeforeLock.
func replayLocker(frame uintptr) (name string) {
	var callers [3]uintptr
	count := fpTracebackPCs(unsafe.Pointer(frame), callers[:])
	for _, pc := range callers[:count] {
		name = funcname(findfunc(pc))
		if name != "sync.(*Mutex).Lock" && name != "sync.(*RWMutex).Lock" && name != "sync.(*RWMutex).RLock" {
			break
		}
	}
	return name
}

// replayIsStandard reports whether a function is in the standard library, whose import paths begin with no host name.
func replayIsStandard(function string) bool {
	dotted := false
	for i := range len(function) {
		switch function[i] {
		case '.':
			dotted = true
		case '/':
			return !dotted
		case '[', '(':
			return true
		}
	}
	return true
}

//go:linkname replayKeepsPools sync.replayKeepsPools
func replayKeepsPools() bool { return replay.seed != 0 }

//go:linkname replayTrace
func replayTrace() (turns, hash uint64, stray string) {
	return replay.turns, replay.trace, replay.stray
}

//go:linkname replayMapHash internal/runtime/maps.replayMapHash
func replayMapHash(t *abi.MapType, key unsafe.Pointer, seed uintptr) uintptr {
	if replay.seed == 0 || !t.Key.Pointers() || t.Key.Kind() == abi.String {
		return t.Hasher(key, seed)
	}
	return replayHash(t.Key, key, seed)
}

// replayHash leaves addresses out. Pointers all collide, so their order in a map depends only on its history.
func replayHash(t *_type, p unsafe.Pointer, h uintptr) uintptr {
	switch t.Kind() {
	case abi.Pointer, abi.UnsafePointer, abi.Chan:
		return h
	case abi.Struct:
		for _, f := range (*structtype)(unsafe.Pointer(t)).Fields {
			if !f.Name.IsBlank() {
				h = replayHash(f.Typ, add(p, f.Offset), h)
			}
		}
		return h
	case abi.Array:
		a := (*arraytype)(unsafe.Pointer(t))
		for i := range a.Len {
			h = replayHash(a.Elem, add(p, i*a.Elem.Size_), h)
		}
		return h
	case abi.Interface:
		e := *(*eface)(p)
		if e._type != nil && len((*interfacetype)(unsafe.Pointer(t)).Methods) > 0 {
			e._type = (*iface)(p).tab.Type
		}
		if e._type == nil || e._type.IsDirectIface() && e._type.Equal != nil {
			return h
		}
		return replayHash(e._type, e.data, h)
	}
	return typehash(t, p, h)
}
