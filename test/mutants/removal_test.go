package mutants

// removalTable has the rules by which a node or disk is called safe to remove.
func removalTable() []mutation {
	const pkg = "target/tolerance"
	rule := func(name, test, file, old, changed string) mutation {
		return mutation{"removal: " + name, pkg, test, pkg + "/" + file, edits{old: changed}}
	}
	return []mutation{
		rule("silence is not safe", "TestSilenceIsNeverSafe", "impact.go", " && len(i.Silent) == 0", ""),
		rule("a disk out of service may hold any shard", "TestImpact", "exposure.go", "mayHold := e.unseen ||", "mayHold :="),
		rule("a replica that points into a freed set is no copy", "TestImpact", "exposure.go", "len(stale) > 0 {", "len(stale) < 0 {"),
		rule("a set that is not listed is presumed to depend on it", "TestTotalsAreNeverLessCautiousThanTheLists", "impact.go", "if possible && harm.Sets == 0 {", "if false && possible {"),
		rule("totals do not outlast a loss", "TestLossAfterTheTotalsVoidsThem", "inquiry.go", "if r.balance.epochs != s.epochs() {", "if false {"),
		rule("only a census shows a set without shards", "TestFailedDiskIsGivenUpOnlyAfterACensus", "rest.go", "!unseen && s.seesAll(code)", "true"),
		rule("the node that is left out may lack its shards", "TestTotalsAreNeverLessCautiousThanTheLists", "rest.go", "held[s.zone(further)] = nodeShare", "_ = nodeShare"),
		rule("the sample may miss the incomplete sets", "TestIncompleteSetsOutsideTheSampleLowerTheTolerance", "buckets.go", "if s.Rest.mayLack(code) {", "if false {"),
		rule("a part of a copy is no copy", "TestCopyInPartsNeedsEachDisk", "diskloss.go", "left.count(Whole, period)", "left.count(Whole, period) + left.count(Some, period)"),
		rule("a moving copy needs both disks", "TestCopyCountsOnTheDiskThatItMovesTo", "diskloss.go", "max(whole-moving, 0)", "whole+0*moving"),
	}
}
