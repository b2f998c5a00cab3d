package mutants

// spaceTable has the rules that keep a full disk in service.
func spaceTable() []mutation {
	rule := func(name, pkg, test, file, old, changed string) mutation {
		return mutation{"space: " + name, pkg, test, file, edits{old: changed}}
	}
	const account = "internal/storage/space"
	const reclaim, replaced = "internal/redundancy/reclaim", "TestOutTargetKeepsSetsUntilItsEntriesAreReplaced"
	const returned = "TestReturnedNodeLeavesFreedSetsBeforeTheMapSettles"
	return []mutation{
		rule("node out: a live record needs all its replicas", reclaim, replaced, reclaim+"/replaced.go", "all&covers != 0", "some&covers != 0"),
		rule("node out: only an in-sync replica knows that a record is deleted", reclaim, replaced, reclaim+"/replaced.go", " && some&inSync != 0", ""),
		rule("node out: an uncommitted overwrite is no delete", reclaim, replaced, reclaim+"/replaced.go", "targetInSync && committed", "targetInSync"),
		rule("node out: the map settles only after its repair", "target", returned,
			"target/rebalance.go", "t.opt.SetGone != nil && t.relinker", "false && t.relinker"),
		rule("node out: keys that were lost with a freed set are backfilled", "target", returned,
			"internal/redundancy/relink/replay.go", "store.LoseKeys(set)", "error(nil)"),
		rule("a revived disk is repaired before it is in sync", "target", "TestReturnedDisksLeaveFreedSetsBeforeTheSparesAreReleased",
			"target/diskhost.go", "h.t.opt.SetGone == nil", "true"),
		rule("a revived disk is not in sync while its repair fails", "target", "TestReturnedDisksLeaveFreedSetsBeforeTheSparesAreReleased",
			"target/internal/diskset/backfill.go", "ok && b.confirmed(t.view, slot)", "ok"),
		rule("a slot does not move to a revived disk while its repair fails", "target", "TestDrainWaitsUntilARestoredDiskHasLeftFreedSets",
			"target/internal/diskset/passswitch.go", "kept && !p.refs.confirmed", "false && kept && !p.refs.confirmed"),
		rule("a revived disk does not wait for sets that are gone", "target", "TestLostSetsDoNotKeepAReturnedDiskOutOfSync",
			"target/internal/diskset/relinks.go", "err == nil || failedAgain", "err == nil || failedAgain && false"),
		rule("a location list waits for the floors below it", "volume", "TestRecordThatIsCodedWhileItIsDroppedStaysDropped",
			"volume/take.go", "s.pendingFloors.lsnAbove(s.opt.Clock)", "s.opt.Clock.LSN()"),
		rule("a copy reuses no dropped extent in a freed set", "volume", "TestCopyDoesNotReuseDroppedExtentsInAFreedSet",
			"volume/revive.go", "s.confirmSetsOf(ctx, w); err != nil", "s.confirmSetsOf(ctx, w); err != nil && false"),
		rule("a node lacks a record only if all its disks do", "target", "TestEmptyDiskDoesNotHideThatAnExtentIsUnavailable",
			"target/pull.go", "earlier != nil && !lacking(earlier)", "false"),
		rule("a lost disk keeps all sets while it is the only witness", "target", "TestLostDiskKeepsSetsOnlyWithoutOtherWitnesses",
			"target/lostentries.go", "!inquiry.Witnessed()", "false"),
		rule("a reservation counts until it is written", account, "TestConcurrentWritersDoNotOverbook",
			account+"/account.go", "CompareAndSwap(held, held+bytes)", "CompareAndSwap(held, held)"),
		rule("a full disk is no corrupt index", "volume", "TestIndexWaitsForSpace",
			"volume/index.go", "err == nil || disk.IsFull(err) && !s.place.separate", "err == nil"),
		rule("a rebuild on a full disk removes the old index first", "volume", "TestRebuildReusesTheSpaceOfTheOldIndex",
			"volume/rebuild.go", "s.space.Room(space.Reclaim) < s.place.roomNeeded()", "s.space.Room(space.Reclaim) < 0"),
		rule("an admitted write may use the ballast", "volume", "TestAdmittedWritesUseHalfOfTheBallast",
			"volume/lane.go", "relieve = f.space.Lend", "relieve = nil"),
		rule("new data leaves half of the ballast", "volume", "TestAdmittedWritesUseHalfOfTheBallast",
			"volume/lane.go", "urgent = urgent || !o.adds", "urgent = true"),
		rule("a full replica stores a stamped write", "target", "TestWriteToAFullReplicaSucceedsOrHasNoEffect",
			"target/receive.go", "Overdraw: true", "Overdraw: false"),
		rule("a home asks a full replica before it writes", "target", "TestWriteToAFullReplicaSucceedsOrHasNoEffect",
			"target/group.go", "w.t.full.Trusted()", "true"),
		rule("a full replica tells the home of a delete marker", "target", "TestDeleteMarkersLeaveRoomOnAFullReplica",
			"volume/adopt.go", "(!marker || tell)", "(!marker || tell && false)"),
		rule("the payload of a stamped write may use the reserve", "target", "TestTakeoverFinishesAWriteOnAFullReplica",
			"target/receive.go", "x.Epoch == replica.EpochOwed", "false"),
		rule("a stamped write is not refused for space", "target", "TestWriteThatMayStandIsNotRefusedForSpace",
			"target/group.go", "ais.IsKind(err, ais.StaleMap) || ais.IsKind(err, ais.Exhausted)", "ais.IsKind(err, ais.StaleMap)"),
		rule("a full home writes before it sends", "target", "TestWhatAHomeHasNoBlockForHasNoEffect",
			"target/group.go", "Room(space.Client) > 0", "Room(space.Client) >= 0"),
		rule("a store finishes its writes before it reopens", "volume", "TestReopeningWaitsForWrites",
			"volume/indexspace.go", "|| s.slots.idle()", "|| true"),
		rule("what the index has not flushed is held back", "volume", "TestUnflushedIndexBytesAreHeldBack",
			"volume/space.go", "!a.s.place.separate && a.Owe(", "false && a.Owe("),
		rule("an index that leaves a starved disk becomes its ballast", "volume", "TestStoreWithoutBallastServesWhileAnotherProgramKeepsFilling",
			"volume/indexspace.go", "remove = account.Absorb", "_ = account.Absorb"),
		rule("a refused write counts for more than the free bytes", account, "TestRefusalsWithFreeBytesCountAsFull",
			account+"/account.go", "a.unusable.Store(a.reported.Load())", "a.unusable.Store(0)"),
		rule("a store that ran out of space is opened again", "target", "TestDiskIsNotLostForLackOfSpace",
			"target/internal/diskset/stores.go", "case disk.IsFull(cause):", "case false:"),
	}
}
