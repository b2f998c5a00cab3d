package clusterstatus

import (
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

func TestLineNotes(t *testing.T) {
	host := func(id ais.NodeID, address string, report *NodeReport) (n surveyed) {
		n.Node = &cmap.Node{ID: id, Roles: ais.RoleTarget, Addresses: cmap.Addresses{Public: address}}
		n.report = report
		return n
	}
	server := func(id ais.NodeID, address string, line LineReport) surveyed {
		return host(id, address, &NodeReport{Line: &line})
	}
	both := []string{"a:1", "b:1"}
	region := func(inEffect bool) LineReport {
		return LineReport{Hosts: both, InEffect: map[string]bool{"s3.region": inEffect}}
	}
	for name, c := range map[string]struct {
		nodes []surveyed
		want  []string // a part of each note
	}{
		"all agree":      {[]surveyed{server(1, "a:1", region(true)), server(2, "b:1", region(true))}, nil},
		"an old value":   {[]surveyed{server(1, "a:1", region(true)), server(2, "b:1", region(false))}, []string{"s3.region: b:1."}},
		"a missing one":  {[]surveyed{server(1, "a:1", LineReport{Hosts: both}), server(2, "b:1", region(true))}, []string{"s3.region: a:1."}},
		"a removed one":  {[]surveyed{server(1, "a:1", LineReport{Hosts: both}), server(2, "b:1", region(false))}, []string{"s3.region: b:1."}},
		"a longer line":  {[]surveyed{server(1, "a:1", LineReport{Hosts: both})}, []string{"not in the cluster: b:1"}},
		"a shorter line": {[]surveyed{server(1, "a:1", LineReport{Hosts: both[:1]}), host(2, "b:1", nil)}, []string{"ais cluster decommission " + ais.NodeID(2).String()}},
		"an 'ais node'":  {[]surveyed{server(1, "a:1", LineReport{Hosts: both[:1]}), host(2, "b:1", &NodeReport{})}, nil},
		"a new port":     {[]surveyed{server(1, "a:2", LineReport{Hosts: []string{"a:2", "b:2"}}), server(2, "b:1", LineReport{Hosts: both})}, nil},
		"a new port, and another host": {[]surveyed{server(1, "a:2", LineReport{Hosts: []string{"a:2", "b:2", "c:2"}}), host(2, "b:1", nil), host(3, "d:1", nil)},
			[]string{"decommission " + ais.NodeID(3).String(), "not in the cluster: c:2."}},
		"a further port on a host": {[]surveyed{server(1, "a:1", LineReport{Hosts: []string{"a:1", "a:2"}})}, []string{"not in the cluster: a:2."}},
		"a port fewer on a host":   {[]surveyed{server(1, "a:1", LineReport{Hosts: both[:1]}), host(2, "a:2", nil)}, []string{"decommission " + ais.NodeID(2).String()}},
		"a disk not on it":         {[]surveyed{server(1, "a:1", LineReport{Unlisted: []string{"/my disk"}})}, []string{"detach " + ais.NodeID(1).String() + " '/my disk'"}},
		"drives left out": {[]surveyed{server(1, "a:1", LineReport{LeftOut: []LeftOutDrive{{Path: "/a", NoRoom: true}, {Path: "/b", Retried: true}, {Path: "/c"}}})},
			[]string{"attach --force", "by itself", "attach " + ais.NodeID(1).String() + " /c"}},
	} {
		got := lines(lineNotes(c.nodes, false))
		if len(got) != len(c.want) {
			t.Errorf("%s: got %q, want notes with %q", name, got, c.want)
			continue
		}
		for i, want := range c.want {
			if !strings.Contains(got[i], want) {
				t.Errorf("%s: got %q, want %q in it", name, got[i], want)
			}
		}
	}
}
