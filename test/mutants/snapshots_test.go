package mutants

// snapshotsTable is the rules that keep the snapshots and the undo of a bucket whole.
func snapshotsTable() []mutation {
	const target, retain = "target/snapshots.go", "target/retain/retain.go"
	return []mutation{
		{"snapshots: a frozen bucket stamps no write", "target", "TestFrozenWriteFollowsTheSnapshot",
			"target/objects.go", edits{"if b.Freeze == nil {": "if true {"}},
		{"snapshots: a drain waits for stamped writes", "target", "TestDrainWaitsForAWriteThatItsClientHasLeft",
			target, edits{"t.slots.Flights.AnyUpTo(b.ID, last)": "false && last > 0"}},
		{"snapshots: the cut follows the writes that began before the freeze", "proxy/buckets", "TestSnapshotWaitsForWritesBeforeAndAfterItsFreeze",
			"proxy/buckets/snapshots.go", edits{"if err := s.drain(ctx, b); err != nil {\n\t\treturn ais.Snapshot{}, err\n\t}\n\tthaw :=": "thaw :="}},
		{"snapshots: a later write is above the cut", "target", "TestSnapshotsStayAsTheBucketWas",
			target, edits{"cut.Lift(stamp)": "stamp"}},
		{"snapshots: a write waits for the map of the cut", "target", "TestNoWriteUnderAnOlderMapThanTheSnapshot",
			target, edits{"case stamped < taken:": "case false:"}},
		{"snapshots: a delete marker that hides a version stays", "target", "TestSnapshotsStayAsTheBucketWas",
			retain, edits{"v.Marker && v.Oldest": "v.Marker"}},
		{"snapshots: undo keeps the newest version", "target", "TestUndoCountsFromTheReplacement",
			retain, edits{"v.Next == nil || now.Before": "v.Next != nil && now.Before"}},
	}
}
