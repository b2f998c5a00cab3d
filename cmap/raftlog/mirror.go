package raftlog

import "sync"

// Change tells a mirror how to bring a further spare file up to date.
type Change struct {
	// Serial counts the changes of the open log. A file that has this one is up to date.
	Serial uint64
	// Rows are to be appended to a file that has the change before. If they are nil, the file must be replaced.
	Rows []byte
	// Whole returns the content of a new file. It is safe for concurrent use, until the mirror returns.
	Whole func() ([]byte, error)
	// Sealed is false while the log has its secrets in plain text.
	Sealed bool
}

// Mirror has each change passed to mirror, after it is durable in the log and before Write or Rewrite returns. If mirror
// fails, so does the log. It must be called at most once. The result gets a signal when a write begins that mirror will get.
func (l *Log) Mirror(mirror func(Change) error) (begins <-chan struct{}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.mirror = mirror
	l.begins = make(chan struct{}, 1)
	return l.begins
}

// Remirror calls the mirror without a new change, for the files that are behind.
func (l *Log) Remirror() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := l.checkUsable(); err != nil {
		return err
	}
	return l.callMirror(nil)
}

// mirrorBatch follows a batch that is durable in the database.
func (l *Log) mirrorBatch(p *planned, old record) error {
	switch {
	case l.mirror == nil:
		return nil
	case p.snapshot != nil:
		return l.mirrorChange(nil)
	case p.promises(old):
		return l.mirrorChange(spareRows(p))
	}
	return nil
}

func (l *Log) mirrorChange(rows []byte) error {
	l.serial++
	return l.callMirror(rows)
}

func (l *Log) callMirror(rows []byte) error {
	if l.mirror == nil {
		return nil
	}
	whole := sync.OnceValues(l.store.spareContent)
	if err := l.mirror(Change{Serial: l.serial, Rows: rows, Whole: whole, Sealed: l.store.sealed}); err != nil {
		return l.fail(err)
	}
	return nil
}
