package mutants

// formerTable has the rules for dropping a former replica before the map settles.
func formerTable() []mutation {
	rule := func(name, test, file, old, changed string) mutation {
		return mutation{"former replica: " + name, "target", test, file, edits{old: changed}}
	}
	const holding = "target/internal/claims/"
	return []mutation{
		rule("its successors are in sync", "TestFormerReplicaStaysUntilItsSuccessorsAreInSync",
			holding+"former.go", "v.Full.Has(copies) && ", ""),
		rule("its successors are as many as the copies", "TestFormerReplicaStaysWhileASuccessorIsAway",
			holding+"former.go", "len(st.Group()) == st.Copies", "true"),
		rule("it goes only under the map of the answers", "TestFormerReplicaIsNotDroppedUnderALaterMap",
			"target/internal/diskset/room.go", "st.m != m || ", ""),
		rule("a successor awaits a lost disk for what it has backfilled", "TestSalvageWaitsForTheLostDisksOfSuccessors",
			holding+"judge.go", "Above(p.Place).Union(inherited)", "Above(p.Place)"),
		rule("a salvage waits for the disks of its successors", "TestSalvageWaitsForTheLostDisksOfSuccessors",
			"target/replica/standing.go", "!q.standing.MayRegain(from, words)", "true"),
	}
}
