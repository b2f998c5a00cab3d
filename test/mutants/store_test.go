package mutants

// storeTable is the rules by which a store keeps and forgets its references to data shards.
func storeTable() []mutation {
	const refers, notices = "mountpath/volume/refers.go", "mountpath/volume/notices.go"
	return []mutation{
		{"store: a set is noted before it is confirmed", "mountpath/volume", "TestAStoreRefersToASetBeforeItConfirmsIt",
			refers, edits{"h.sets[set] > 0": "h.sets[set] < 0"}},
		{"store: an unreadable index needs every set", "mountpath/volume", "TestAStoreThatCannotReadItsIndexRefersToAllSets",
			refers, edits{"[]bool{true}": "[]bool{false}"}},
		{"store: a reader keeps its set", "mountpath/volume", "TestAReaderKeepsItsReleasedShard",
			"mountpath/volume/shardtable.go", edits{"stage == releaseEnded && t.pins[id] == 0": "stage == releaseEnded"}},
		{"store: totals are not trusted after an earlier release", "mountpath/volume", "TestTotalsAreCountedAgainAfterAnEarlierRelease",
			"mountpath/volume/recover.go", edits{"counted = counted && row.Counted": "counted = row.Counted"}},
		{"store: a rebuild flushes its checkpoints", "mountpath/volume", "TestRestartLosesABoundedPartOfARebuild",
			"mountpath/volume/journal.go", edits{"j.unflushedBytes < s.config.Load().FlushBytes": "j.unflushedBytes >= 0"}},
		{"store: a resumed rebuild keeps its damage", "mountpath/volume", "TestResumedRebuildKeepsDamageThatAStepHasFound",
			"mountpath/volume/journal.go", edits{"if found == j.keptDamage {": "if found >= 0 {"}},
		{"store: a rebuild does not resume behind a missed record", "mountpath/volume", "TestRebuildDoesNotResumeBehindAMissedRecord",
			"mountpath/volume/journal.go", edits{"if j.saved.At.BehindNewGap {": "if false {"}},
		{"store: a rebuild of other volumes starts over", "mountpath/volume", "TestRebuildStartsOverAfterAChange",
			"mountpath/volume/journal.go", edits{"if inputs != j.saved.Inputs {": "if inputs == \"\" {"}},
		{"store: a notice outlives the lists that it voids", "mountpath/volume", "TestANoticeStaysAsLongAsItsList",
			notices, edits{"needed = true": "needed = false"}},
		{"store: a notice waits for an unreadable volume", "mountpath/volume", "TestANoticeWaitsForAVolumeThatARebuildCouldNotRead",
			notices, edits{"if unread != nil {": "if false {"}},
		{"store: a notice waits for the volumes of an earlier release", "mountpath/volume", "TestNoticesOfAnEarlierReleaseWaitForAllItsVolumes",
			notices, edits{"r.after < oldest": "0 < oldest"}},
		{"store: a sync covers only what was written before it", "mountpath/volume/internal/files", "TestRecordThatIsAppendedDuringASyncNeedsAnother",
			"mountpath/volume/internal/files/sync.go", edits{"max(f.mu.durable, to)": "max(f.mu.durable, to, f.mu.written)"}},
		{"store: only an operator waives what damage has hidden", "target", "TestKeysInDoubtFailUntilTheLossIsAccepted",
			"target/internal/claims/witness.go", edits{"awaited || v.Doubted.Has(st.Copies)": "awaited"}},
		{"store: an entry needs synced extents", "mountpath/volume", "TestEntryNeedsSyncedExtents",
			"mountpath/volume/stagecoded.go", edits{"len(g.ops)+len(g.run.held) > 0": "false"}},
		{"store: a commit waits for the extents of the other copies", "target", "TestCommitWaitsForBothExtents",
			"target/body.go", edits{"\twg.Wait()\n": ""}},
		{"store: all copies sync their extents at once", "target", "TestUploadWaitsForTwoSyncsInARow",
			"target/body.go", edits{"p.staged.Receive(": "p.staged.ReadFrom("}},
	}
}
