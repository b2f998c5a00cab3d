package chunk

import "sync"

// mergedMax bounds the patches of one merged write, and so its size.
const mergedMax = 8

// merger joins small writes to one chunk while an earlier one is running. Each of them would rewrite the whole chunk
// and wait for a sync of its own.
type merger struct {
	mu   sync.Mutex
	last map[uint32]*merged // by chunk: the batch that runs last
}

// merged is one batch of patches. Its first writer sends it.
type merged struct {
	patches []patch
	started bool
	done    chan struct{} // nil until another writer waits for the batch
	err     error
}

// wait returns the channel that is closed when the batch has ended. merger.mu is held.
func (b *merged) wait() chan struct{} {
	if b.done == nil {
		b.done = make(chan struct{})
	}
	return b.done
}

// write returns when the patches have been written, by this call's send or by that of another call.
func (m *merger) write(chunk uint32, patches []patch, send func([]patch) error) error {
	m.mu.Lock()
	before := m.last[chunk]
	if before != nil && !before.started && len(before.patches) < mergedMax {
		before.patches = append(before.patches, patches...)
		done := before.wait()
		m.mu.Unlock()
		<-done
		return before.err
	}
	if m.last == nil {
		m.last = map[uint32]*merged{}
	}
	b := &merged{patches: patches}
	m.last[chunk] = b
	if before != nil {
		done := before.wait()
		m.mu.Unlock()
		<-done
		m.mu.Lock()
	}
	b.started = true
	m.mu.Unlock()

	b.err = send(b.patches)

	m.mu.Lock()
	defer m.mu.Unlock()
	if m.last[chunk] == b {
		delete(m.last, chunk)
	}
	if b.done != nil {
		close(b.done)
	}
	return b.err
}
