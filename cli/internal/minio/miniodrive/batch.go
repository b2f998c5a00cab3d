package miniodrive

import (
	"cmp"
	"io/fs"
	"slices"
	"strings"
)

// batchMax is how many steps of one folder are kept in memory. A folder with more is read once for each batch.
const batchMax = 1 << 18

// step is a place in the order of the keys. The folder a has two, because the key a.txt lies between a and a/b.
type step struct {
	name   string // the key or the prefix, without the path of the folder
	action action
}

type action uint8

const (
	readKey action = iota
	enterFolder
	reportLink
	reportStray
	checkPart
	reportOldFormat
)

func compareSteps(a, b step) int {
	return cmp.Or(strings.Compare(a.name, b.name), cmp.Compare(a.action, b.action))
}

// batch is all steps of a folder from start until before end. It does not change once it has been read.
type batch struct {
	folder string
	start  step
	end    *step // nil if the folder has no further steps
	steps  []step
}

// batchFrom returns a batch that covers a step.
func (d *Drive) batchFrom(folder string, start step) (*batch, error) {
	if b := d.cache.batch(folder, start); b != nil {
		return b, nil
	}
	b := &batch{folder: folder, start: start}
	err := d.eachEntry(folder, func(e fs.DirEntry) {
		b.addEntry(e)
		if len(b.steps) > d.batch+d.batch/2 {
			b.trim(d.batch)
		}
	})
	if err != nil {
		return nil, err
	}
	b.trim(d.batch)
	d.cache.addBatch(b)
	return b, nil
}

func (b *batch) covers(s step) bool {
	return compareSteps(s, b.start) >= 0 && (b.end == nil || compareSteps(s, *b.end) < 0)
}

// from returns the steps that are not before s.
func (b *batch) from(s step) []step {
	first, _ := slices.BinarySearchFunc(b.steps, s, compareSteps)
	return b.steps[first:]
}

func (b *batch) addEntry(e fs.DirEntry) {
	switch name := e.Name(); {
	case e.IsDir():
		inside := name + "/"
		b.add(step{inside, enterFolder})
		if stem, isFolder := strings.CutSuffix(name, folderSuffix); isFolder {
			b.add(step{stem + "/", readKey})
		} else {
			b.add(step{inside[:len(name)], readKey})
		}
	case name == metaFile: // the step for its folder reads it
	case e.Type()&fs.ModeSymlink != 0:
		b.add(step{name, reportLink})
	case name == "xl.json":
		b.add(step{name, reportOldFormat})
	case strings.HasPrefix(name, "part."):
		b.add(step{name, checkPart})
	case name != metaFile+".bkp":
		b.add(step{name, reportStray})
	}
}

func (b *batch) add(s step) {
	if b.covers(s) {
		b.steps = append(b.steps, s)
	}
}

func (b *batch) trim(size int) {
	slices.SortFunc(b.steps, compareSteps)
	if len(b.steps) > size {
		b.end = new(b.steps[size])
		clear(b.steps[size:])
		b.steps = b.steps[:size]
	}
}
