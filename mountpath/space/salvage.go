package space

import (
	"context"
	"crypto/rand"
	"errors"
	"io/fs"
	"path"

	"github.com/ais/ais/internal/disk"
)

// A start on a full disk without ballast makes one from what the last process has left there.

// Salvage frees the blocks that an earlier process preallocated behind the files in dir, if the filesystem is full.
// The ballast takes a percentage of them, and the rest may serve other accounts of the filesystem. No process may be
// writing those files, nor create any there before ctx has ended.
func (a *Account) Salvage(ctx context.Context, dir string, percent int64) error {
	if err := a.Refresh(); err != nil || a.reported.Load() >= fullBelow {
		return err
	}
	names, err := a.fs.List(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, name := range names {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		before := a.reported.Load()
		err = errors.Join(err, trim(a.fs, path.Join(dir, name)), a.Refresh())
		a.capture((a.reported.Load() - before) * percent / 100)
	}
	return err
}

func trim(fsys disk.FS, name string) error {
	f, err := fsys.OpenFile(name, disk.ReadWrite)
	if err != nil {
		return err
	}
	size, err := f.Size()
	if err == nil {
		err = f.Truncate(size)
	}
	return errors.Join(err, f.Close())
}

// Regain takes the blocks of a file that was just replaced or removed into the ballast, if the filesystem was full.
func (a *Account) Regain(bytes int64) {
	if a.Refresh() == nil && a.reported.Load()-bytes < fullBelow {
		a.capture(min(blocks(bytes), a.reported.Load()))
	}
}

// capture adds up to so many free bytes to the ballast, unless another program is quicker.
func (a *Account) capture(bytes int64) {
	a.ballast.mu.Lock()
	defer a.ballast.mu.Unlock()
	if bytes = min(bytes, a.ballastWanted()-a.ballastBytes()) &^ (disk.Alignment - 1); bytes > 0 {
		_ = a.grow(bytes)
	}
}

// Absorb moves a file that is no longer needed into the ballast. Unlike a removal, that leaves no moment in which
// another program could take its space. Where that is not possible the file is removed. The caller syncs its directory.
func (a *Account) Absorb(name string) error {
	a.ballast.mu.Lock()
	defer a.ballast.mu.Unlock()
	if size, err := a.fs.Stat(name); err != nil || size == 0 || a.fs.MkdirAll(a.ballastPath("")) != nil ||
		a.fs.Rename(name, a.ballastPath(rand.Text())) != nil {
		return a.fs.Remove(name)
	}
	_, err := a.listBallast()
	return err
}

// Starved reports whether the ballast has too little for a start, and cannot get it. Free bytes do not count: another
// program may be about to take them, and only a write shows a quota or the lack of inodes.
func (a *Account) Starved() bool {
	a.ballast.mu.Lock()
	defer a.ballast.mu.Unlock()
	_, err := a.listBallast()
	need := blocks(a.ballastWanted()/2) - a.ballastBytes()
	return err == nil && need > 0 && (a.reported.Load() < need || disk.IsFull(a.grow(need)))
}

// Drained reports whether the filesystem is full and Yield has nothing left to give, as of the last Tend.
func (a *Account) Drained() bool {
	return a.reported.Load()-a.unusable.Load() < fullBelow && a.ballastBytes() <= startBytes
}

// grow adds a file to the ballast. ballast.mu is held.
func (a *Account) grow(bytes int64) error {
	if err := a.fs.MkdirAll(a.ballastPath("")); err != nil {
		return err
	}
	err := a.preallocate(a.ballastPath(rand.Text()), bytes, bytes)
	_, listErr := a.listBallast()
	return errors.Join(err, listErr)
}
