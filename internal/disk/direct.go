package disk

import (
	"bytes"
	"errors"
	"io/fs"
)

// directTrialBytes is enough for a request of several pages.
const directTrialBytes = 4 * Alignment

// TryDirect writes a scratch file with the flag Direct, reads it back and removes it. Some filesystems, such as mergerfs,
// accept the flag and then refuse the I/O. It may hang with the disk.
func TryDirect(fsys FS, name string) (err error) {
	if err := fsys.Remove(name); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	f, err := fsys.OpenFile(name, Create|Direct)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Close(), fsys.Remove(name)) }()
	written := AlignedBuffer(directTrialBytes)
	for i := range written {
		written[i] = byte(i)
	}
	if _, err := f.WriteAt(written, 0); err != nil {
		return err
	}
	read := AlignedBuffer(directTrialBytes)
	if _, err := f.ReadAt(read, 0); err != nil {
		return err
	}
	if !bytes.Equal(read, written) {
		return errors.New("the data read back differs from the data written")
	}
	return nil
}

// WatchBuffered is Watch for a filesystem on which TryDirect fails. It ignores the flag Direct.
func WatchBuffered(fsys FS, traffic *Traffic) FS {
	return &watched{FS: fsys, traffic: traffic, ignored: Direct}
}
