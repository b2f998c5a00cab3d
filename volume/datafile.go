package volume

// acquire pins the volume for reading; false if it is going or gone, and the index knows a newer place.
func (f *file) acquire() bool {
	f.refs.Add(1)
	if f.gone.Load() || f.missing.Load() {
		f.release()
		return false
	}
	return true
}

// acquireAt is acquire for a reader of the record at an offset.
func (f *file) acquireAt(off int64) bool {
	if !f.acquire() {
		return false
	}
	if end := f.shortTo.Load(); end > 0 && off >= end {
		f.release()
		return false
	}
	return true
}

func (f *file) release() {
	if f.pinnedIn != nil {
		f.pinnedIn.shards.unpin(f.id)
		return
	}
	if f.refs.Add(-1) == 0 && f.gone.Load() {
		f.mu.Lock()
		select {
		case <-f.idle:
		default:
			close(f.idle)
		}
		f.mu.Unlock()
	}
}

// retire makes acquire fail; idle is closed once the last reader has left.
func (f *file) retire() {
	f.refs.Add(1)
	f.gone.Store(true)
	f.release()
}

func (f *file) close() error {
	err := f.closeWriting()
	f.mu.Lock()
	defer f.mu.Unlock()
	f.handles.remove(f)
	return err
}
