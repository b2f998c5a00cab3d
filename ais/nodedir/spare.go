package nodedir

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"log/slog"
	"math/bits"
	"path/filepath"
	"unicode"
	"unicode/utf8"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// Some files, such as those of the secrets, are plain text without a checksum, because operators copy and replace them. Each has a spare:
// the CRC32C of the content in 8 hexadecimal digits, a newline, and the content.

const spareSuffix = ".spare"

func sparedFiles() []string { return []string{secretBase, formerSecretBase} }

// restoreFromSpares replaces the files of the secrets that are damaged.
func (d *Dir) restoreFromSpares() error {
	for _, base := range sparedFiles() {
		isDamage := func(content, spare []byte) bool { return looksDamaged(content, spare) && !d.wasReplaced(spare) }
		if err := d.spared(base).restore(isDamage); err != nil {
			return err
		}
	}
	return nil
}

// Spared is a file in a locked directory that has a spare.
type Spared struct {
	FS   disk.FS
	Name string
	Log  *slog.Logger
}

func (d *Dir) spared(base string) Spared {
	return Spared{FS: d.Machine.FS, Name: filepath.Join(d.Path, base), Log: d.Log}
}

// RestoreJSON replaces a file of JSON by its spare if it is damaged.
func (f Spared) RestoreJSON() error {
	return f.restore(func(content, spare []byte) bool { return looksDamaged(content, spare) || !json.Valid(content) })
}

func (f Spared) restore(isDamage func(content, spare []byte) bool) error {
	spare, ok := f.readSpare()
	if !ok {
		return nil
	}
	content, err := f.FS.ReadFile(f.Name)
	if err == nil && isDamage(content, spare) {
		err = ais.Errorf(ais.Corrupt, "%s differs from its spare copy", f.Name)
	}
	if !damaged(err) {
		return nil
	}
	f.Log.Error("a file in the node's directory is damaged, and is restored from its spare copy", "file", f.Name, "err", err)
	if err := f.FS.WriteFileSync(f.Name, spare); err != nil {
		return ais.Errorf(ais.Unavailable, "restore %s: %w", f.Name, err)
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

func (d *Dir) keepSpares() error {
	for _, base := range sparedFiles() {
		if err := d.spared(base).Keep(); err != nil {
			return err
		}
	}
	return nil
}

// Write replaces the spare and then the file. Wherever it fails, a later restore does not bring back older content than the file had.
func (f Spared) Write(content []byte) error {
	if err := f.writeSpare(content); err != nil {
		return err
	}
	return f.FS.WriteFileSync(f.Name, content)
}

func (f Spared) writeSpare(content []byte) error {
	return f.FS.WriteFileSync(f.Name+spareSuffix, append(spareChecksum(content), content...))
}

// Keep makes the spare equal to its file, and removes it if the file is gone.
func (f Spared) Keep() error {
	content, err := f.FS.ReadFile(f.Name)
	if errors.Is(err, fs.ErrNotExist) {
		return f.removeSpare()
	}
	if spare, ok := f.readSpare(); err != nil || ok && bytes.Equal(spare, content) {
		return nil
	}
	if err := f.writeSpare(content); err != nil {
		f.Log.Warn("cannot store a spare copy; the next start tries again", "file", f.Name, "err", err)
		return f.removeSpare()
	}
	return nil
}

func (f Spared) removeSpare() error {
	err := f.FS.Remove(f.Name + spareSuffix)
	if err == nil {
		err = f.FS.SyncDir(filepath.Dir(f.Name))
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return ais.Errorf(ais.Unavailable, "remove the spare copy of %s: %w", f.Name, err)
	}
	return nil
}

// readSpare returns the content of the spare, if that is intact.
func (f Spared) readSpare() (content []byte, ok bool) {
	spare, err := f.FS.ReadFile(f.Name + spareSuffix)
	size := len(spareChecksum(nil))
	if err != nil || len(spare) < size {
		return nil, false
	}
	return spare[size:], bytes.Equal(spare[:size], spareChecksum(spare[size:]))
}

func spareChecksum(content []byte) []byte {
	return fmt.Appendf(nil, "%08x\n", crc32.Checksum(content, crc32.MakeTable(crc32.Castagnoli)))
}
