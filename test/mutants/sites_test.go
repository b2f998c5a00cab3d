package mutants

// sitesTable has the rules by which two sites agree on a key.
func sitesTable() []mutation {
	rule := func(name, test, file, old, changed string) mutation {
		const pkg = "internal/siteorder"
		return mutation{"sites: " + name, pkg, test, pkg + "/" + file, edits{old: changed}}
	}
	return []mutation{
		{"sites: a write follows the versions on a neighbor", "target", "TestPairedWriteFollowsAVersionOnANeighbor",
			"target/history.go", edits{"switch found.addTo(&h); {": "switch _ = found; {"}},
		{"sites: a read trusts no stamp of another cluster", "target", "TestPairedReadTrustsNoForeignStamp",
			"target/look.go", edits{" && !t.newest(o.bucket).Paired(); ": " && true; "}},
		rule("a write follows what its site has seen", "TestSitesConverge", "history.go", "max(now.UnixMicro(), microsOf(last)+1)", "now.UnixMicro()"),
		rule("a write follows a deletion", "TestSitesConverge", "history.go", "last.Less(null) {", "false {"),
		rule("only a sink takes a lower record", "TestSitesConverge", "decide.go", "predates := t.Sink && ", "predates := "),
		rule("a deletion spares a write that it has not seen", "TestDecide", "decide.go", "Tombstone && order == 0:", "Tombstone:"),
		rule("a compliance retention is never shortened", "TestLocksOutlastTheOtherSite", "attributes.go", "take = other > mine", "take = take || other > mine"),
		rule("a deletion passes only a lock that it knew", "TestLocksOutlastTheOtherSite", "attributes.go", "(l.EqualTo == from || ", "(true || "),
	}
}
