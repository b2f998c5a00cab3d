package volume

import "path"

// Note is a small file beside the volumes of a store. Its methods return when the store is abandoned.
type Note struct {
	s    *Store
	path string
}

// NewNote returns the note with a file name.
func NewNote(s *Store, name string) Note { return Note{s: s, path: path.Join(s.opt.Dir, name)} }

// Read returns the content.
func (n Note) Read() ([]byte, error) {
	return unlessAbandoned(n.s, func() ([]byte, error) { return n.s.opt.FS.ReadFile(n.path) })
}

// Write replaces the content atomically and durably. Without content it removes the file, which a crash may undo.
func (n Note) Write(content []byte) error {
	_, err := unlessAbandoned(n.s, func() (struct{}, error) {
		if len(content) == 0 {
			return struct{}{}, n.s.opt.FS.Remove(n.path)
		}
		return struct{}{}, n.s.opt.FS.WriteFileSync(n.path, content)
	})
	return err
}
