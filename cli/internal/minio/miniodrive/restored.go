package miniodrive

import (
	"os"
	"path/filepath"

	"github.com/ais/ais"
)

// CheckRestored fails if a directory without a format file has MinIO's objects, as a backup of DIR/* does.
func CheckRestored(dir string) error {
	entries, _ := os.ReadDir(dir) // what cannot be read shows no objects
	for _, e := range entries {
		folder := filepath.Join(dir, e.Name())
		if e.IsDir() && isBucket(e.Name()) && HoldsObjects(folder) {
			return ais.Errorf(ais.Precondition, "%s holds objects in MinIO's format, but %s is missing. Restore the folder %s, which has the users "+
				"and the settings of the buckets. To copy the objects without those, run this in %s and try again:\n\n"+
				`  mkdir -p %[3]s && echo '{"format":"xl-single","xl":{"version":"3"}}' > %[2]s`, folder, formatFile, SystemFolder, dir)
		}
	}
	return nil
}

// HoldsObjects reports whether one of the first files below a folder is the metadata of a key.
func HoldsObjects(folder string) bool {
	budget := 2 * ais.PartsMax // the parts of a key may come first
	return findMetadata(folder, &budget)
}

// findMetadata looks at no more than budget entries.
func findMetadata(folder string, budget *int) bool {
	file, err := os.Open(folder)
	if err != nil {
		return false
	}
	defer func() { _ = file.Close() }()
	for *budget > 0 {
		entries, err := file.ReadDir(64)
		if err != nil {
			return false
		}
		*budget -= len(entries)
		for _, e := range entries {
			if e.IsDir() && findMetadata(filepath.Join(folder, e.Name()), budget) || !e.IsDir() && e.Name() == metaFile {
				return true
			}
		}
	}
	return false
}
