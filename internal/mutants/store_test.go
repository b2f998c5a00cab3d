package mutants

// storeTable is the rules by which a store keeps and forgets its references to data shards.
func storeTable() []mutation {
	const refers, notices = "volume/refers.go", "volume/notices.go"
	return []mutation{
		{"store: a set is noted before it is confirmed", "volume", "TestAStoreRefersToASetBeforeItConfirmsIt",
			refers, edits{"h.sets[set] > 0": "h.sets[set] < 0"}},
		{"store: an unreadable index needs every set", "volume", "TestAStoreThatCannotReadItsIndexRefersToAllSets",
			refers, edits{"[]bool{true}": "[]bool{false}"}},
		{"store: a reader keeps its set", "volume", "TestAReaderKeepsItsReleasedShard",
			"volume/shardtable.go", edits{"stage == releaseEnded && t.pins[id] == 0": "stage == releaseEnded"}},
		{"store: totals are not trusted after an earlier release", "volume", "TestTotalsAreCountedAgainAfterAnEarlierRelease",
			"volume/recover.go", edits{"counted = counted && row.Counted": "counted = row.Counted"}},
		{"store: a notice outlives the lists that it voids", "volume", "TestANoticeStaysAsLongAsItsList",
			notices, edits{"needed = true": "needed = false"}},
		{"store: a notice waits for an unreadable volume", "volume", "TestANoticeWaitsForAVolumeThatARebuildCouldNotRead",
			notices, edits{"if unread != nil {": "if false {"}},
		{"store: a notice waits for the volumes of an earlier release", "volume", "TestNoticesOfAnEarlierReleaseWaitForAllItsVolumes",
			notices, edits{"r.after < oldest": "0 < oldest"}},
		{"store: an entry needs synced extents", "volume", "TestEntryNeedsSyncedExtents",
			"volume/stagecoded.go", edits{"len(g.ops)+len(g.run.held) > 0": "false"}},
		{"store: a commit waits for the extents of the other copies", "target", "TestCommitWaitsForBothExtents",
			"target/body.go", edits{"\twg.Wait()\n": ""}},
		{"store: all copies sync their extents at once", "target", "TestUploadWaitsForTwoSyncsInARow",
			"target/body.go", edits{"p.staged.Receive(": "p.staged.ReadFrom("}},
	}
}
