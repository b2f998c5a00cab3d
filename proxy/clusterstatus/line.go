package clusterstatus

import (
	"maps"
	"slices"
	"strings"

	"github.com/ais/ais/cmap"
)

// LineReport is how the command line and variables of an 'ais server' compare with its cluster. It travels as JSON.
type LineReport struct {
	Hosts    []string       `json:"hosts,omitempty"` // the public addresses on a line of URLs
	LeftOut  []LeftOutDrive `json:"left_out,omitempty"`
	Unlisted []string       `json:"unlisted,omitempty"` // the mountpaths that are not on the line
	// InEffect says for each variable that is set whether the cluster has its value.
	InEffect map[string]bool `json:"in_effect,omitempty"`
}

// LeftOutDrive is a drive of the line that has not become a mountpath.
type LeftOutDrive struct {
	Path    string `json:"path"`
	Why     string `json:"why"`
	NoRoom  bool   `json:"no_room,omitempty"` // only a forced attach adds it
	Retried bool   `json:"retried,omitempty"` // the node tries again by itself
}

// hostsMax bounds a list of hosts in a note.
const hostsMax = 8

// lineNotes compares the lines and variables of the servers with their cluster. While that forms, another note names the
// hosts that it lacks.
func lineNotes(nodes []surveyed, forming bool) []note {
	servers := slices.DeleteFunc(slices.Clone(nodes), func(n surveyed) bool { return n.report == nil || n.report.Line == nil })
	var leftOut, unlisted []note
	for _, n := range servers {
		for _, drive := range n.report.Line.LeftOut {
			leftOut = append(leftOut, leftOutNote(&n, drive))
		}
		for _, dir := range n.report.Line.Unlisted {
			unlisted = append(unlisted, codeDriveUnlisted.note(ofDisk(n.ID, dir), "mountpath %s of %s is in use, but not on its line", dir, n.label()).
				step("Add it to the line, or move its data away and remove it", "ais storage mountpath detach "+n.ID.String()+" "+shellWord(dir)))
		}
	}
	notes := slices.Concat(bounded(leftOut), bounded(unlisted), bounded(unlistedHostNotes(nodes, servers)), variableNotes(servers))
	if forming {
		return notes
	}
	return append(notes, unjoinedHostNotes(nodes, servers)...)
}

func leftOutNote(n *surveyed, drive LeftOutDrive) note {
	found := codeDriveLeftOut.note(ofDisk(n.ID, drive.Path), "drive %s on the line of %s is not in use: %s", drive.Path, n.label(), drive.Why)
	attach := "ais storage mountpath attach " + n.ID.String() + " " + shellWord(drive.Path)
	switch {
	case drive.Retried: // no command, because that would also attach an empty mount point
		return found.step("Mount all disks of that host, and let the server write there; it then adds the drive by itself", "")
	case drive.NoRoom:
		return found.step("Take it off the line, or mount a larger disk there and restart", "").
			step("Or add it although uploads may stop", strings.Replace(attach, " attach ", " attach --force ", 1))
	}
	return found.step("Take it off the line, or check that its disk is mounted and add it", attach)
}

// unlistedHostNotes names the targets that some line lacks, except those that run as 'ais node'.
func unlistedHostNotes(nodes, servers []surveyed) (notes []note) {
	for _, n := range nodes {
		if !n.IsTarget() || n.State == cmap.Decommission || n.report != nil && n.report.Line == nil {
			continue
		}
		var lacking []string
		for _, server := range servers {
			if hosts := server.report.Line.Hosts; len(hosts) > 0 && !slices.Contains(hosts, n.Addresses.Public) {
				lacking = append(lacking, server.Addresses.Public)
			}
		}
		if len(lacking) > 0 {
			notes = append(notes, codeHostUnlisted.note(ofNode(n.ID), "%s is in the cluster, but not on every line: those of %s lack it", n.label(), someOf(lacking, hostsMax)).
				step("Add it there and restart those hosts, or see what its removal takes", "ais cluster decommission "+n.ID.String()+" --dry-run"))
		}
	}
	return notes
}

func unjoinedHostNotes(nodes, servers []surveyed) []note {
	missing := map[string]bool{}
	for _, server := range servers {
		for _, host := range server.report.Line.Hosts {
			missing[host] = true
		}
	}
	for _, n := range nodes {
		delete(missing, n.Addresses.Public)
	}
	if len(missing) == 0 {
		return nil
	}
	return []note{codeHostUnjoined.note(ofCluster, "hosts of the line are not in the cluster: %s", someOf(slices.Sorted(maps.Keys(missing)), hostsMax)).
		step("Start them with blank drives and the same line and secret, and read their logs; or take them off the line", "")}
}

// variableNotes has a note for each variable of which a host has another value than the cluster, or lacks the one in effect.
func variableNotes(servers []surveyed) (notes []note) {
	someHasIt := map[string]bool{} // in effect, by the name of each variable that a host sets
	for _, n := range servers {
		for name, inEffect := range n.report.Line.InEffect {
			someHasIt[name] = someHasIt[name] || inEffect
		}
	}
	for _, name := range slices.Sorted(maps.Keys(someHasIt)) {
		var differing []string
		for _, n := range servers {
			if inEffect, set := n.report.Line.InEffect[name]; !inEffect && (set || someHasIt[name]) {
				differing = append(differing, n.Addresses.Public)
			}
		}
		if len(differing) > 0 {
			notes = append(notes, codeVariablesDiffer.note(ofCluster, "the variables of some hosts differ from the cluster's %s: %s", name, someOf(differing, hostsMax)).
				step("Give all hosts the same variables, and restart those that change; a host with peers applies only what differs from its last start", ""))
		}
	}
	return notes
}
