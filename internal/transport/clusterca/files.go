package clusterca

import "io/fs"

// Files is where an identity is kept.
type Files interface {
	Permissions(name string) (fs.FileMode, error)
	ReadFile(name string) ([]byte, error)
	// WriteFileSync replaces a file atomically and durably, with mode 0600.
	WriteFileSync(name string, data []byte) error
}
