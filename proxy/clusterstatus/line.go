package clusterstatus

import (
	"maps"
	"net"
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

// compareLine returns the addresses on a line that no node has, and those of the targets that it lacks.
//
// A host that would be in both lists is in neither, because its port is being changed. With the line a:9000 b:9000 c:9000
// and the targets a:9000 b:7000 d:7000, only c:9000 is unjoined, and only d:7000 is unlisted.
func compareLine(line []string, nodes []surveyed) (unjoined, unlisted []string) {
	if len(line) == 0 {
		return nil, nil
	}
	unjoined = slices.Clone(line)
	for _, n := range nodes {
		if i := slices.Index(unjoined, n.Addresses.Public); i >= 0 {
			unjoined = slices.Delete(unjoined, i, i+1)
		}
		if n.IsTarget() && !slices.Contains(line, n.Addresses.Public) {
			unlisted = append(unlisted, n.Addresses.Public)
		}
	}
	return onOtherHosts(unjoined, unlisted), onOtherHosts(unlisted, unjoined)
}

// onOtherHosts returns the addresses that share their host with none of the others.
func onOtherHosts(addresses, others []string) []string {
	taken := map[string]bool{}
	for _, other := range others {
		taken[hostOf(other)] = true
	}
	return slices.DeleteFunc(slices.Clone(addresses), func(address string) bool { return taken[hostOf(address)] })
}

func hostOf(address string) string {
	if host, _, err := net.SplitHostPort(address); err == nil {
		return host
	}
	return address
}

// unlistedHostNotes names the targets that some line lacks, except those that run as 'ais node'.
func unlistedHostNotes(nodes, servers []surveyed) (notes []note) {
	lackedBy := map[string][]string{} // the servers whose lines lack an address
	for _, server := range servers {
		_, unlisted := compareLine(server.report.Line.Hosts, nodes)
		for _, address := range slices.Compact(slices.Sorted(slices.Values(unlisted))) { // a replaced node shares its address
			lackedBy[address] = append(lackedBy[address], server.Addresses.Public)
		}
	}
	for _, n := range nodes {
		if !n.IsTarget() || n.State == cmap.Decommission || n.report != nil && n.report.Line == nil {
			continue
		}
		if lacking := lackedBy[n.Addresses.Public]; len(lacking) > 0 {
			notes = append(notes, codeHostUnlisted.note(ofNode(n.ID), "%s is in the cluster, but not on every line: those of %s lack it", n.label(), someOf(lacking, hostsMax)).
				step("Add it there and restart those hosts, or see what its removal takes", "ais cluster decommission "+n.ID.String()+" --dry-run"))
		}
	}
	return notes
}

func unjoinedHostNotes(nodes, servers []surveyed) []note {
	missing := map[string]bool{}
	for _, server := range servers {
		unjoined, _ := compareLine(server.report.Line.Hosts, nodes)
		for _, host := range unjoined {
			missing[host] = true
		}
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
