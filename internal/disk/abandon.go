package disk

import (
	"container/list"
	"io"
	"sync"

	"github.com/ais/ais"
)

// ErrAbandoned ends every call of an Abandonable after Abandon. It is no Fault.
var ErrAbandoned = ais.Errorf(ais.Unavailable, "the disk is out of service")

// Abandonable is an FS whose callers can be released from a disk that hangs. Nothing interrupts a system call, so each
// runs on a goroutine of its own, and the caller may hold any lock meanwhile. Only reads from the page cache do not.
//
// A call that was abandoned may still take effect. A read then fills no buffer of its caller. A write stores whatever its
// buffer holds by then, so its range counts as torn by a crash. Nothing may use the files again until Oldest is 0.
type Abandonable struct {
	inner     FS
	lateError func(error)
	abandoned chan struct{}  // closed under mu
	using     sync.WaitGroup // the calls that began before Abandon

	mu      sync.Mutex
	begun   int64
	pending list.List // the number of each call in progress, the oldest first
}

// NewAbandonable wraps inner. lateError gets the errors of abandoned calls.
func NewAbandonable(inner FS, lateError func(error)) *Abandonable {
	return &Abandonable{inner: inner, lateError: lateError, abandoned: make(chan struct{})}
}

// Abandon ends the calls in progress, and refuses all later ones. Files can still be closed.
func (a *Abandonable) Abandon() {
	a.mu.Lock()
	defer a.mu.Unlock()
	if !a.Abandoned() {
		close(a.abandoned)
	}
}

// Abandoned reports whether Abandon was called.
func (a *Abandonable) Abandoned() bool {
	select {
	case <-a.abandoned:
		return true
	default:
		return false
	}
}

// Oldest identifies the oldest call that the disk has not finished, abandoned or not. It is 0 if there is none.
func (a *Abandonable) Oldest() int64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.pending.Len() == 0 {
		return 0
	}
	return a.pending.Front().Value.(int64)
}

// await runs a call, and stops waiting for it at Abandon. Then discard, if not nil, gets its result.
func await[T any](a *Abandonable, call func() (T, error), discard func(T)) (T, error) {
	var none T
	entry, abandoned := a.begin()
	if abandoned {
		a.end(entry)
		return none, ErrAbandoned
	}
	var result T
	done := make(chan error)
	go func() {
		defer a.using.Done()
		defer a.end(entry)
		var err error
		result, err = call()
		select {
		case done <- err:
		case <-a.abandoned:
			a.lateError(err)
			if err == nil && discard != nil {
				discard(result)
			}
		}
	}()
	select {
	case err := <-done:
		return result, err
	case <-a.abandoned:
		return none, ErrAbandoned
	}
}

// begin lists a call. Unless the disk is abandoned, it also counts it in a.using.
func (a *Abandonable) begin() (entry *list.Element, abandoned bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	abandoned = a.Abandoned()
	if !abandoned {
		a.using.Add(1)
	}
	a.begun++
	return a.pending.PushBack(a.begun), abandoned
}

func (a *Abandonable) end(entry *list.Element) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.pending.Remove(entry)
}

// Do runs work that uses the disk in another way as one call.
func (a *Abandonable) Do(work func() error) error { return a.do(work) }

// do is await for a call without a result.
func (a *Abandonable) do(call func() error) error {
	_, err := await(a, func() (struct{}, error) { return struct{}{}, call() }, nil)
	return err
}

// close is do for the closing of a file, which also happens after Abandon, once no call can be using the file.
func (a *Abandonable) close(file io.Closer) error {
	entry, abandoned := a.begin()
	done := make(chan error, 1)
	go func() {
		defer a.end(entry)
		if abandoned {
			a.using.Wait()
		} else {
			defer a.using.Done()
		}
		done <- file.Close()
	}()
	select {
	case err := <-done:
		return err
	case <-a.abandoned:
		return nil
	}
}

func closeUnused[T io.Closer](file T) { _ = file.Close() }

func (a *Abandonable) OpenFile(name string, flags Flag) (File, error) {
	f, err := await(a, func() (File, error) { return a.inner.OpenFile(name, flags) }, closeUnused)
	if err != nil {
		return nil, err
	}
	return &abandonableFile{inner: f, disk: a}, nil
}

func (a *Abandonable) Remove(name string) error {
	return a.do(func() error { return a.inner.Remove(name) })
}

func (a *Abandonable) Rename(from, to string) error {
	return a.do(func() error { return a.inner.Rename(from, to) })
}

func (a *Abandonable) MkdirAll(dir string) error {
	return a.do(func() error { return a.inner.MkdirAll(dir) })
}

func (a *Abandonable) SyncDir(dir string) error {
	return a.do(func() error { return a.inner.SyncDir(dir) })
}

func (a *Abandonable) List(dir string) ([]string, error) {
	return await(a, func() ([]string, error) { return a.inner.List(dir) }, nil)
}

func (a *Abandonable) Stat(name string) (int64, error) {
	return await(a, func() (int64, error) { return a.inner.Stat(name) }, nil)
}

func (a *Abandonable) Usage(dir string) (Usage, error) {
	return await(a, func() (Usage, error) { return a.inner.Usage(dir) }, nil)
}

func (a *Abandonable) ReadFile(name string) ([]byte, error) { return ReadFileOn(a, name) }

func (a *Abandonable) WriteFileSync(name string, data []byte) error {
	return WriteFileSyncOn(a, name, data)
}

// Lock is for the Pebble adapter.
func (a *Abandonable) Lock(name string) (io.Closer, error) {
	return await(a, func() (io.Closer, error) { return Lock(a.inner, name) }, closeUnused)
}

// Link is for the Pebble adapter.
func (a *Abandonable) Link(from, to string) error {
	return a.do(func() error { return Link(a.inner, from, to) })
}

func (a *Abandonable) IsDir(name string) (bool, error) {
	return await(a, func() (bool, error) { return IsDir(a.inner, name) }, nil)
}
