package clusterstatus

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/plural"
	"github.com/ais/ais/xact/job"
)

// disk is a mountpath as its node has reported it.
type disk struct {
	*api.Mountpath
	node ais.NodeID
}

func (s *survey) disks() (all []disk) {
	for _, n := range s.nodes {
		if n.report == nil {
			continue
		}
		shown := n.report.shownDisks()
		for i := range shown {
			all = append(all, disk{&shown[i], n.ID})
		}
	}
	return all
}

func (s *survey) diskNotes() (notes []note) {
	disks := s.disks()
	for _, d := range disks {
		notes = append(notes, d.notes()...)
	}
	return slices.Concat(notes, s.overflowNotes(), fullNotes(disks))
}

// overflowNotes has a note for each node that does not restore the data of a lost disk, because it would not fit.
func (s *survey) overflowNotes() (notes []note) {
	for _, n := range s.nodes {
		if n.report == nil || n.report.Rebalance == nil || !job.WaitsForSpace(n.report.Rebalance.Err) {
			continue
		}
		notes = append(notes, codeWorkLacksSpace.note(ofNode(n.ID), "the repair on node %s is %s", n.ID, n.report.Rebalance.Err).
			step("Replace the lost disk, or attach another. The repair then continues by itself", ""))
	}
	return notes
}

// note begins the text with the name of the disk.
func (d disk) note(c code, format string, args ...any) note {
	name := ofDisk(d.node, d.Path)
	return c.note(name, "%s %s", name, fmt.Sprintf(format, args...))
}

// command returns 'ais storage mountpath VERB' for the disk.
func (d disk) command(verb string) string {
	return fmt.Sprintf("ais storage mountpath %s %s %s", verb, d.node, shellWord(d.Path))
}

// notes has one note for each fault of the disk, except that it is full.
func (d disk) notes() (notes []note) {
	const unsynced = "not yet in sync on another disk of the node"
	switch missed := plural.Of(int(d.Missed), "slot"); {
	case d.State == api.StateLost && d.Missed > 0:
		notes = append(notes, d.outageNote().and("It has %s %s", missed, unsynced))
	case d.State == api.StateLost, d.Reopening != nil:
		notes = append(notes, d.outageNote())
	case d.Missed > 0:
		notes = append(notes, d.note(codeDiskUnsynced, "is %s, with %s %s", d.State, missed, unsynced).
			step("Wait for the other nodes to supply them, or put the disk back into service", d.command("enable")))
	}
	if d.Slow {
		notes = append(notes, d.note(codeDiskSlow, "answers late: it is slow, so reads use other copies where there are some").
			step("Check the disk, and replace it if this lasts", ""))
	}
	if d.SpaceWithheld {
		notes = append(notes, d.note(codeSpaceWithheld, "keeps the space of removed files, as a snapshot of btrfs or ZFS does, so vacuum has stopped").
			step("Delete snapshots of its filesystem. Vacuum then continues by itself", ""))
	}
	if d.Shortage != "" {
		notes = append(notes, d.note(codeWorkLacksSpace, "has work waiting for space: %s", d.Shortage).
			step("Add a disk or a node. The work then continues by itself", "").
			step("Or free the space of objects that are already deleted", "ais start vacuum"))
	}
	if d.WithheldObjects > 0 {
		notes = append(notes, d.withheldNote())
	}
	return slices.Concat(notes, d.moveNotes(), d.damageNotes())
}

func (d disk) withheldNote() note {
	return d.note(codeWithheld, "has withheld objects: it returned with %s that the other replicas had deleted or lost", plural.Of(int(d.WithheldObjects), "object")).
		and("No request finds them").
		step("If you miss an object, run 'ais extract' on that node's directory and disks, and upload the file KEY~ais-VERSION", "").
		lastResort("When you need none of them, erase them", "ais start vacuum --all", "the withheld objects of all disks")
}

// isAbsent reports whether a lost disk has not failed, but is not where it should be.
func (d disk) isAbsent() bool { return d.Absent || strings.Contains(d.Error, "is its disk mounted?") }

// hasFailed reports whether nothing says that a lost disk will return.
func (d disk) hasFailed() bool {
	return d.State == api.StateLost && d.Reopening == nil && !d.Paused && !d.Well && !d.isAbsent() && !d.ReadOnly()
}

// outageNote describes a disk that does not serve. Only one that has failed is to be replaced.
func (d disk) outageNote() note {
	var n note
	switch {
	case d.Reopening != nil:
		return d.reopeningNote()
	case d.Paused:
		n = d.note(codeDiskHangs, "is paused: it hangs").and("It returns by itself if it responds within cluster.out_after, and is rebuilt otherwise").
			step("Check the disk and its cable", "")
	case d.Unadopted != "":
		return d.blankNote()
	case d.Well:
		enable := "If you trust the disk, put it back into service"
		if d.Returns {
			enable = "Wait until it returns by itself, or put it back into service now"
		}
		return d.note(codeDiskWell, "is lost, but passes its probes again").step(enable, d.command("enable"))
	case d.isAbsent() && d.Returns:
		n = d.lostNote(codeDiskAbsent).step("Mount the disk on that node. It then returns by itself, after about a minute", "").
			step("If it is gone for good, mount a blank disk at the same path, which the node adopts", "")
	case d.isAbsent():
		n = d.lostNote(codeDiskAbsent).step("Mount the disk on that node", "").step("Then put it back into service", d.command("enable"))
	case d.ReadOnly():
		n = d.lostNote(codeDiskReadOnly).and("Its filesystem is read-only").
			step("On that node, unmount the filesystem, check it, and mount it again", d.remount()).
			step("Then put it back into service", d.command("enable"))
	default:
		n = d.lostNote(codeDiskFailed).
			step("Wait until nothing depends on the disk", fmt.Sprintf("ais cluster ok-to-stop %s --mountpath %s --destroy --wait", d.node, shellWord(d.Path))).
			step("Then mount a new disk at the same path. Unless the node adopts it, put it into service", d.command("replace")).
			step("If only a cable was loose, mount the filesystem again instead, and put the disk back into service", d.command("enable"))
	}
	if d.Mount != nil {
		n = n.and("Its device is %s", d.Mount.Device)
	}
	return n
}

// blankNote describes a lost disk at whose place a blank one is mounted.
func (d disk) blankNote() note {
	cause, needsForce := strings.CutSuffix(d.Unadopted, forceAdvice)
	n := d.note(codeDiskBlank, "is lost, and the blank disk at its place is not adopted: %s", cause).
		step("If the old disk is only not mounted, mount it", "")
	if needsForce {
		return n.lastResort("Only if it is gone for good, and no other disk can return, put the blank disk into service", d.command("replace")+" --force",
			"the writes that only the old disk has")
	}
	return n.step("Otherwise put the blank disk into service. If that cause prevents it, correct it first", d.command("replace"))
}

// lostNote has the first line of the error, which is the cause. The others repeat it for each part of the store.
func (d disk) lostNote(c code) note {
	cause, _, _ := strings.Cut(d.Error, "\n")
	cause = strings.TrimPrefix(cause, "mountpath "+d.Path+" is out of service: ")
	if _, inner, found := strings.CutLast(cause, "mountpath "+d.Path+": "); found {
		cause = inner
	}
	return d.note(c, "%s", strings.TrimSuffix("is lost: "+cause, ": "))
}

// remount returns the command that mounts the disk again, or "" if its filesystem is unknown or the system's.
// fsck does nothing for XFS and btrfs, which replay their logs when they are mounted.
func (d disk) remount() string {
	if d.Mount == nil || d.Mount.Point == "/" {
		return ""
	}
	return fmt.Sprintf("sudo umount %[1]s && { sudo fsck %[2]s; sudo mount %[1]s; }", shellWord(d.Mount.Point), shellWord(d.Mount.Device))
}

// reopeningNote does not call the disk lost, because the remedy for a lost one is to replace it.
func (d disk) reopeningNote() note {
	n := d.note(codeDiskReopening, "is paused: %s", d.Reopening)
	if d.Paused {
		n = n.and("It returns by itself unless it makes no progress for cluster.out_after")
	}
	switch d.Reopening.Phase {
	case api.ReopeningStalled:
		return n.step("Check the disk, and replace it if it is failing", "")
	case api.ReopeningWaiting:
		return n.step("Free space outside .ais on the disk, or bring back the nodes that are away", "")
	}
	return n.step("Wait, because a restart of the node begins the rebuild again. Follow its progress", "ais show storage "+d.node.String())
}

func (d disk) moveNotes() (notes []note) {
	var moves []string
	if d.Leaving > 0 && d.State != api.StateEnabled {
		moves = append(moves, plural.Of(int(d.Leaving-d.LeavingShards), "slot")+" and "+plural.Of(int(d.LeavingShards), "shard")+" still to move")
	}
	if d.Waiting > 0 {
		moves = append(moves, plural.Of(int(d.Waiting), "slot")+" waiting for a backfill from other nodes")
	}
	if len(moves) > 0 && d.State != api.StateLost {
		notes = append(notes, d.note(codeDiskMoving, "is giving up data: it has %s", strings.Join(moves, ", and ")).
			step("Wait for the move", "ais wait resilver"))
	}
	if d.Failed > 0 {
		notes = append(notes, d.note(codeDiskStuck, "has %s that could not be moved and will be retried", plural.Of(int(d.Failed), "slot")).
			step("Find the cause", "ais show job resilver"))
	}
	return notes
}

func (d disk) damageNotes() (notes []note) {
	const hidden = "the writes that only this disk had: keys may be missing or outdated"
	switch {
	case d.Lacks != "":
		notes = append(notes, d.note(codeDiskIncomplete, "is incomplete: it was restored from a copy that lacks %s, "+
			"so the keys that no other disk can supply may fail", d.Lacks).
			step("Restore a complete copy", "").
			lastResort("If there is none, accept the loss", d.command("accept-loss"), hidden))
	case d.Doubted > 0:
		notes = append(notes, d.note(codeDiskDoubted, "is damaged: damage may have hidden keys in %s", plural.Of(int(d.Doubted), "slot")).
			step("Bring back the nodes and disks that are away, and wait for them to supply the keys", "").
			lastResort("If no other replica has them, accept the loss", d.command("accept-loss"), hidden))
	}
	if d.Inspection == nil {
		return notes
	}
	if lost := d.Inspection.Unrepairable; lost > 0 {
		notes = append(notes, d.note(codeDiskDamage, "has damaged objects: no intact copy is left of %s", plural.Of(int(lost), "object")).
			step("List them, and upload them again from a backup", "ais show inspect "+d.node.String()))
	}
	if d.Inspection.Warning != "" {
		notes = append(notes, d.note(codeInspectionLate, "is not inspected in time: %s", d.Inspection.Warning))
	}
	return notes
}

// fullNotes has one note for the full disks of each pool.
func fullNotes(disks []disk) (notes []note) {
	for _, capacity := range []bool{false, true} {
		full := slices.DeleteFunc(slices.Clone(disks), func(d disk) bool { return !d.Full || inCapacityPool(*d.Mountpath) != capacity })
		if len(full) == 0 {
			continue
		}
		n := full[0].note(codeDiskFull, "refuses writes: it is full")
		if others := len(full) - 1; others > 0 {
			n.text += ", like " + plural.Of(others, "other disk")
		}
		if capacity {
			n = n.and("New objects may stay replicated in the main pool")
		}
		notes = append(notes, n.step("Add a disk or a node, or grow the filesystem", "").
			step("Or free the space of objects that are already deleted", "ais start vacuum").
			step("Or see whether another policy has more room", "ais show space"))
	}
	return notes
}
