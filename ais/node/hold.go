package node

import (
	"io"
	"path/filepath"

	"github.com/ais/ais/ais/nodedir"
)

// Hold locks a node's directory for a process that works in it before Run, or between two runs. It returns the surroundings in
// which Run uses that lock. Closing the closer releases it.
func Hold(cfg Config, s Surroundings) (Surroundings, io.Closer, error) {
	m := *s.machine()
	dir, err := nodedir.Lock(cfg.dir(&m, s.Log))
	if err != nil {
		return s, nil, nodedir.Explain(cfg.dir(&m, s.Log), err)
	}
	lock := m.Lock
	m.Lock = func(name string) (io.Closer, error) {
		if name == filepath.Join(cfg.Dir, "lock") {
			return io.NopCloser(nil), nil
		}
		return lock(name)
	}
	s.Machine = &m
	return s, dir, nil
}
