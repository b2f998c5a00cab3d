package nodedir

import (
	"errors"
	"fmt"
	"io/fs"
	"math/bits"
	"path/filepath"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/consensus"
	"github.com/ais/ais/internal/disk"
)

// damaged reports whether the error of a read says that the content of the file is lost. A missing permission, a shortage
// of descriptors or memory, and the format of a newer release do not.
func damaged(err error) bool { return ais.IsKind(err, ais.Corrupt) || disk.IsUnreadable(err) }

// Explain adds the remedy to an error that ends a node because the filesystem of its directory has failed, as it does when
// an inode has a bad sector. Such a file can be neither replaced nor set aside. Any other error is returned as it is.
func Explain(c Config, err error) error {
	explained := ais.IsKind(err, ais.Corrupt)
	if explained || disk.FaultOf(err) != disk.MajorFault || !c.holds(disk.FailedFile(err)) {
		return err
	}
	return fmt.Errorf("%w; the filesystem of %s has failed: repair it with fsck, or start the node with an empty --dir on another disk, "+
		"the same mountpaths, the cluster secret and --join", err, c.Path)
}

// holds reports whether a file is in the node's directory, and not on a mountpath below it.
func (c *Config) holds(name string) bool {
	onMountpath := func(dir string) bool { return isWithin(name, dir) && !isWithin(c.Path, dir) }
	return name != "" && isWithin(name, c.Path) && !slices.ContainsFunc(c.Mountpaths, onMountpath)
}

func isWithin(name, dir string) bool {
	return strings.HasPrefix(filepath.Clean(name)+"/", filepath.Clean(dir)+"/")
}

// setAsideIfDamaged renames a file to BASE.aside-N if its read has found damage, and returns any other error of the read.
func (d *Dir) setAsideIfDamaged(base string, readErr error) error {
	if !damaged(readErr) {
		return readErr
	}
	name := filepath.Join(d.Path, base)
	for n := 1; ; n++ {
		aside := fmt.Sprintf("%s.aside-%d", name, n)
		_, err := d.Machine.FS.Stat(aside)
		if err == nil {
			continue
		}
		if errors.Is(err, fs.ErrNotExist) {
			err = d.Machine.FS.Rename(name, aside)
		}
		if err != nil {
			return ais.Errorf(ais.Unavailable, "set the damaged file %s aside: %w", name, err)
		}
		d.Log.Error("a file in the node's directory is damaged, and was set aside", "aside", aside, "err", readErr)
		return nil
	}
}

// loadRecord reads the record. A damaged one stays in place until Save replaces it, so that no later start takes the
// directory for a new one.
func (d *Dir) loadRecord() (err error) {
	d.Record, err = ReadRecord(d.Machine.FS, d.Path)
	if err == nil {
		err = d.checkRecordIDs()
	}
	if !damaged(err) {
		return err
	}
	d.Record = Record{}
	d.recordDamage = err
	return nil
}

// checkRecordIDs finds a flipped bit in the record's ids. Ids are random, so one that differs from the certificate's in
// a single digit is not that of another node or cluster. The certificate's signature shows that it is the intact one.
func (d *Dir) checkRecordIDs() error {
	id, err := d.LoadIdentity()
	if err != nil {
		return nil // the start replaces it
	}
	self, err := id.Peer()
	if err == nil && (differInOneDigit(uint64(d.Record.Node), uint64(self.Node)) || differInOneDigit(uint64(d.Record.Cluster), uint64(self.Cluster))) {
		return ais.Errorf(ais.Corrupt, "%s names node %s of cluster %s, but the certificate names node %s of cluster %s",
			filepath.Join(d.Path, recordBase), d.Record.Node, d.Record.Cluster, self.Node, self.Cluster)
	}
	return nil
}

func differInOneDigit(a, b uint64) bool {
	difference := a ^ b
	return a != 0 && difference != 0 && difference>>(bits.TrailingZeros64(difference)/4*4) < 16
}

// identifyAfterDamage completes a damaged record. A node without mountpaths has its id in its certificate, and its epoch
// in the control state. It becomes a new node only if it has no state either, and others can admit it.
func (d *Dir) identifyAfterDamage() error {
	if d.Record.Node == 0 {
		d.identifyByCertificate()
	}
	mayJoinAsNew := d.EmptyLog() && d.knowsOthers()
	if d.Record.Node == 0 && !mayJoinAsNew {
		return ais.Errorf(ais.Corrupt, "%w; no mountpath or certificate has the node's id: mount its disks, restore the file from a backup, "+
			"or move %s away and pass --join to add a new node", d.recordDamage, logDir(d.Path))
	}
	if !d.EmptyLog() {
		view, err := consensus.StateOf(d.Boot, true)
		if err != nil {
			return err
		}
		if self, ok := view.Map().Node(d.Record.Node); ok {
			d.Record.Epoch = self.Epoch
		}
	}
	d.Log.Error("the node's record is damaged, and is rebuilt", "err", d.recordDamage)
	return nil
}

func (d *Dir) identifyByCertificate() {
	id, err := d.LoadIdentity()
	if err != nil {
		return
	}
	self, err := id.Peer()
	if err != nil || d.Record.Cluster != 0 && d.Record.Cluster != self.Cluster {
		return
	}
	d.Record.Node = self.Node
	d.Record.Cluster = self.Cluster
}
