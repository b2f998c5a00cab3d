package volume

import (
	"errors"
	"fmt"
	"path"
	"strconv"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// A backup that is unpacked over its own store replaces the files that it has, and leaves the newer ones, whose records
// win. To tell that from a copy, the store of a node alone writes a pair of files with each inventory:
//
//	lastrun         holds a new LSN
//	lastrun.<LSN>   its *twin*, which holds its own birth
//
// A copy lists a directory before it reads the files, so its "lastrun" is never older than a twin. That also holds if it
// spans a restart, or is made in two passes. But a backup of run 5 that is unpacked over run 7 puts "lastrun" back to 5,
// and leaves lastrun.7. Births settle the rest: a twin that was copied has survived nothing, and one that was not does not
// fit an "origin" that was.

const lastRunName = "lastrun"

// lastRun is that pair in the directory of one store.
type lastRun struct {
	fs  disk.FS
	dir string
}

func (r lastRun) twin(run ais.LSN) string {
	return path.Join(r.dir, fmt.Sprintf("%s.%016x", lastRunName, uint64(run)))
}

// twins returns them in no order.
func (r lastRun) twins() (runs []ais.LSN, err error) {
	names, err := r.fs.List(r.dir)
	for _, name := range names {
		hex, isTwin := strings.CutPrefix(name, lastRunName+".")
		if run, err := strconv.ParseUint(hex, 16, 64); isTwin && err == nil {
			runs = append(runs, ais.LSN(run))
		}
	}
	return runs, err
}

// renew replaces the pair. In this order, no crash leaves a twin that is newer than "lastrun".
func (r lastRun) renew(run ais.LSN) error {
	old, err := r.twins()
	for _, run := range old {
		err = errors.Join(err, r.fs.Remove(r.twin(run)))
	}
	if err != nil {
		return err
	}
	if err := r.fs.WriteFileSync(path.Join(r.dir, lastRunName), encodeChecked(run)); err != nil {
		return err
	}
	return disk.WriteWithBirth(r.fs, r.twin(run), func(birth uint64) []byte { return encodeChecked(birth) })
}

// renewLastRun is for a store that starts, stops or has been written to. On a full disk the store goes on without the pair.
func renewLastRun(o *Options) {
	if o.Alone == nil || !o.Alone() {
		return
	}
	if err := (lastRun{o.FS, o.Dir}).renew(o.Clock.LSN()); err != nil && !disk.IsFull(err) {
		o.Logger.Warn("cannot record the run of the mountpath", "mountpath", o.Mountpath, "err", err)
	}
}

// IsUnpackedOver reports whether an older copy was written over the files of a closed store. What cannot be read proves nothing.
func IsUnpackedOver(fsys disk.FS, dir string) bool {
	r := lastRun{fsys, dir}
	twins, _ := r.twins()
	last, hasLast := readNumber(fsys, path.Join(dir, lastRunName))
	originIsCopy := provenanceOf(fsys, path.Join(dir, originName)) == disk.Copied
	for _, run := range twins {
		provenance := provenanceOf(fsys, r.twin(run))
		newer := hasLast && uint64(run) > last
		if newer && provenance != disk.Copied || originIsCopy && provenance == disk.Native {
			return true
		}
	}
	return false
}

func readNumber(fsys disk.FS, name string) (number uint64, ok bool) {
	text, err := fsys.ReadFile(name)
	ok = err == nil && decodeChecked(text, &number)
	return number, ok
}

// provenanceOf is that of a file that holds its own birth.
func provenanceOf(fsys disk.FS, name string) disk.Provenance {
	recorded, ok := readNumber(fsys, name)
	if !ok || recorded == markedBirth {
		return disk.Unproven
	}
	provenance, _ := disk.ProvenanceOf(fsys, name, recorded) // Unproven after an error
	return provenance
}
