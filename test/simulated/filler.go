package simulated

import (
	"errors"
	"io/fs"
	"path"

	"github.com/ais/ais/internal/disk"
)

func (d *Disk) fillerName() string { return path.Join(d.dir, "filler") }

// Fill lets another program take all free space. A greedy one also takes every block that is freed later, before the
// node's next operation.
func (d *Disk) Fill(greedy bool) error {
	content := d.Content()
	file, err := content.OpenFile(d.fillerName(), disk.Create)
	if err != nil {
		return err
	}
	d.greedy.Store(greedy)
	d.TakeFreeSpace()
	return errors.Join(file.Sync(), file.Close(), content.SyncDir(d.dir))
}

// TakeFreeSpace lets the program of Fill take what is free now.
func (d *Disk) TakeFreeSpace() {
	content := d.Content()
	file, err := content.OpenFile(d.fillerName(), disk.ReadWrite)
	if err != nil {
		return // it has just been removed
	}
	for usage, _ := content.Usage(d.dir); usage.Free > 0; usage, _ = content.Usage(d.dir) {
		end := d.fillerEnd.Add(usage.Free)
		_ = file.Preallocate(end-usage.Free, usage.Free) // the node may have been quicker
	}
	_ = file.Close() // nothing was written
}

// RemoveFiller ends the effect of Fill, if there is any.
func (d *Disk) RemoveFiller() error {
	d.greedy.Store(false)
	err := d.Content().Remove(d.fillerName())
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return errors.Join(err, d.Content().SyncDir(d.dir))
}
