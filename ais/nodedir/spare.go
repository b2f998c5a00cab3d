package nodedir

import (
	"bytes"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"math/bits"
	"path/filepath"
	"unicode"
	"unicode/utf8"

	"github.com/ais/ais"
)

// The files of the secrets are plain text without a checksum, because operators copy and replace them. Each has a spare:
// the CRC32C of the content in 8 hexadecimal digits, a newline, and the content.

const spareSuffix = ".spare"

func sparedFiles() []string { return []string{secretBase, formerSecretBase} }

// restoreFromSpares replaces the files of the secrets that are damaged.
func (d *Dir) restoreFromSpares() error {
	for _, base := range sparedFiles() {
		name := filepath.Join(d.Path, base)
		spare, ok := d.readSpare(name)
		if !ok {
			continue
		}
		content, err := d.Machine.FS.ReadFile(name)
		if err == nil && looksDamaged(content, spare) && !d.wasReplaced(spare) {
			err = ais.Errorf(ais.Corrupt, "%s differs from its spare copy", name)
		}
		if !damaged(err) {
			continue
		}
		d.Log.Error("a file in the node's directory is damaged, and is restored from its spare copy", "file", name, "err", err)
		if err := d.Machine.FS.WriteFileSync(name, spare); err != nil {
			return ais.Errorf(ais.Unavailable, "restore %s: %w", name, err)
		}
	}
	return nil
}

// wasReplaced reports whether an earlier release, which keeps no spare, has changed the secret since.
func (d *Dir) wasReplaced(spare []byte) bool {
	former, _ := d.Machine.FS.ReadFile(filepath.Join(d.Path, formerSecretBase)) // without it there was no change
	return bytes.HasSuffix(append([]byte{'\n'}, former...), append([]byte{'\n'}, spare...))
}

// looksDamaged tells damage from a replacement by an operator. Damage keeps the size, and either
// flips one bit or leaves bytes that are no text.
func looksDamaged(content, spare []byte) bool {
	if len(content) != len(spare) {
		return false
	}
	flipped := 0
	for i := range content {
		flipped += bits.OnesCount8(content[i] ^ spare[i])
	}
	control := func(r rune) bool { return unicode.IsControl(r) && !unicode.IsSpace(r) }
	text := utf8.Valid(content) && !bytes.ContainsFunc(content, control)
	return flipped == 1 || flipped > 0 && !text
}

// keepSpares makes the spares equal to their files, and removes those of files that are gone.
func (d *Dir) keepSpares() error {
	for _, base := range sparedFiles() {
		name := filepath.Join(d.Path, base)
		content, err := d.Machine.FS.ReadFile(name)
		if errors.Is(err, fs.ErrNotExist) {
			if err := d.removeSpare(name); err != nil {
				return err
			}
		}
		if spare, ok := d.readSpare(name); err != nil || ok && bytes.Equal(spare, content) {
			continue
		}
		if err := d.Machine.FS.WriteFileSync(name+spareSuffix, append(spareChecksum(content), content...)); err != nil {
			d.Log.Warn("cannot store a spare copy; the next start tries again", "file", name, "err", err)
			if err := d.removeSpare(name); err != nil {
				return err
			}
		}
	}
	return nil
}

func (d *Dir) removeSpare(name string) error {
	err := d.Machine.FS.Remove(name + spareSuffix)
	if err == nil {
		err = d.Machine.FS.SyncDir(d.Path)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return ais.Errorf(ais.Unavailable, "remove the spare copy of %s: %w", name, err)
	}
	return nil
}

// readSpare returns the content of a file's spare, if that is intact.
func (d *Dir) readSpare(name string) (content []byte, ok bool) {
	spare, err := d.Machine.FS.ReadFile(name + spareSuffix)
	size := len(spareChecksum(nil))
	if err != nil || len(spare) < size {
		return nil, false
	}
	return spare[size:], bytes.Equal(spare[:size], spareChecksum(spare[size:]))
}

func spareChecksum(content []byte) []byte {
	return fmt.Appendf(nil, "%08x\n", crc32.Checksum(content, crc32.MakeTable(crc32.Castagnoli)))
}
