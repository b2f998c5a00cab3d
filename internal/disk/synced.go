package disk

// Synced is the content of a file of a memory disk that a power loss is sure to leave. It never changes.
type Synced struct {
	content  content
	node     *node
	revision uint64
}

// SyncedFiles returns, by their base names, the files of a directory that a power loss is sure to leave. What is not
// synced counts against them: a write or a new name is lost, and a removal, a truncation or a hole stays. The files of
// an earlier result are reused if they have not changed. Neither the hook nor the operation count sees the call.
func (m *Mem) SyncedFiles(dir string, earlier map[string]*Synced) map[string]*Synced {
	m.mu.Lock()
	defer m.mu.Unlock()
	folder := m.root
	for _, part := range clean(dir) {
		folder = folder.surviving(part)
		if folder == nil {
			return nil
		}
	}
	files := make(map[string]*Synced, len(folder.durable))
	for name := range folder.durable {
		n := folder.surviving(name)
		if n == nil || n.isDir {
			continue
		}
		file := earlier[name]
		if file == nil || file.node != n || file.revision != n.revision {
			file = &Synced{content: m.syncedContent(n), node: n, revision: n.revision}
		}
		files[name] = file
	}
	return files
}

// surviving returns the durable entry of a directory, or nil if there is none or it is being removed.
func (n *node) surviving(name string) *node {
	if n.entries[name] == nil {
		return nil
	}
	return n.durable[name]
}

// syncedContent is Synced.content. m.mu is held alone.
func (m *Mem) syncedContent(n *node) content {
	crash := survivor{mode: LoseAll, disk: m}
	c := crash.restoredContent(n)
	for _, ch := range n.log {
		removes := ch.kind == changePunch || ch.kind == changeTruncate && ch.off < c.size
		if removes && ch.fate != synced {
			ch.redo(m.pool, &c)
		}
	}
	return c
}

// Size returns the size in bytes.
func (s *Synced) Size() int64 { return s.content.size }

// Bytes returns a copy of the content from an offset to its end, but at most limit bytes.
func (s *Synced) Bytes(off, limit int64) []byte {
	p := make([]byte, max(min(s.Size()-off, limit), 0))
	s.content.read(p, off)
	return p
}

// CommonPrefix returns the number of bytes with which two contents both begin.
func (s *Synced) CommonPrefix(other *Synced) int64 {
	size := min(s.Size(), other.Size())
	var mine, theirs [pageSize]byte
	for i := range pageCeil(size) {
		a := s.content.pages.get(i)
		b := other.content.pages.get(i)
		if a == b {
			continue
		}
		a.fill(mine[:], 0)
		b.fill(theirs[:], 0)
		for at := range mine {
			if mine[at] != theirs[at] {
				return min(i*pageSize+int64(at), size)
			}
		}
	}
	return size
}
