package miniodrive

import (
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/ais/ais"
)

// MoveFile is on a drive from which a move may have deleted keys. Its content belongs to the move.
const MoveFile = SystemFolder + "/moved-to-ais.json"

// Moved reports whether a move to ais has begun on a drive, which is then no complete source.
func Moved(dir string) bool {
	_, err := os.Lstat(filepath.Join(dir, MoveFile))
	return err == nil
}

// Files are the files of one key, as they were when it was read.
type Files struct {
	Folder []byte   `json:"folder"` // from the drive's root; a key need not be UTF-8
	Digest uint64   `json:"digest"` // of its metadata
	Parts  []string `json:"parts"`  // below Folder
}

// Files returns the files that hold the key's versions. Its folder may have others, such as those of longer keys.
func (o *Object) Files() Files {
	f := Files{Folder: []byte(o.folder), Digest: o.digest}
	for _, v := range o.Versions {
		if v.inline != nil || v.dataDir == "" {
			continue
		}
		for _, part := range v.Parts {
			f.Parts = append(f.Parts, v.partFile(part))
		}
	}
	return f
}

// Remove deletes the files of a key, and the folders below the bucket's that this leaves empty. It can be repeated after a crash.
// It leaves a key alone whose metadata has changed or cannot be decoded.
func (d *Drive) Remove(f Files) error {
	folder := string(f.Folder)
	bucket, key, _ := strings.Cut(folder, "/")
	if !isBucket(bucket) || key == "" || !isClean(folder) {
		return ais.Errorf(ais.Corrupt, "%q is not the folder of a key", folder)
	}
	if stem, isFolder := strings.CutSuffix(key, folderSuffix); isFolder {
		key = stem + "/"
	}
	switch o, err := d.object(bucket, key); {
	case ais.IsKind(err, ais.NotFound):
	case ais.IsKind(err, ais.Corrupt), err == nil && o.digest != f.Digest:
		return nil
	case err != nil:
		return err
	}
	var failures error
	for _, part := range f.Parts {
		failures = errors.Join(failures, d.removeFile(folder+"/"+part))
		_ = d.root.Remove(folder + "/" + path.Dir(part)) // fails until it is empty
	}
	if failures != nil {
		return failures
	}
	if err := d.removeFile(folder + "/" + metaFile); err != nil {
		return err
	}
	for ; folder != bucket; folder = path.Dir(folder) {
		if err := d.root.Remove(folder); err != nil && !absent(err) {
			break // it holds something else
		}
	}
	return nil
}

func (d *Drive) removeFile(name string) error {
	if err := d.root.Remove(name); err != nil && !absent(err) {
		return fmt.Errorf("delete a file of MinIO's drive %s: %w", d.Dir, err)
	}
	return nil
}
