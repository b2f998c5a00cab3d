package mountpath

import (
	"os"
	"path/filepath"
)

// InDataFolder reports whether an existing directory is the folder that ais owns on some mountpath, or lies below one.
func InDataFolder(dir string) bool {
	dir, err := filepath.Abs(dir)
	if err == nil {
		dir, err = filepath.EvalSymlinks(dir)
	}
	for ; err == nil && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(identityName(filepath.Dir(dir))); err == nil && filepath.Base(dir) == dataBase {
			return true
		}
	}
	return false
}
