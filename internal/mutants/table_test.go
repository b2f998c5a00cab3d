package mutants

// table is the rules that are taken out, one at a time.
func table() []mutation {
	return []mutation{
		// Acknowledgement and visibility.
		{"an acknowledged write is on every replica", "target", "TestAckWaitsForEveryReplica",
			"target/group.go", edits{"return !w.held[m]": "return false"}},
		{"an acknowledgement waits until no former replica serves", "target", "TestAckWaitsForFormerReplica",
			"target/group.go", edits{"w.tn.open = w.tn.open || w.t.mayTakeOver(w.tn.standing())": "w.tn.open = true"}},
		{"a confirmation from an earlier epoch does not count", "target", "TestAckFromEarlierEpochIsDiscarded",
			"target/group.go", edits{"if !w.sameLives() || moved {": "if !w.sameLives() {"}},
		{"a confirmation from an earlier incarnation does not count", "target", "TestAckFromEarlierIncarnationIsDiscarded",
			"target/group.go", edits{"if !w.sameLives() || moved {": "if w.sameLives(); moved {"}},
		{"a replica serves only committed records", "target", "TestReplicaDoesNotServeUncommittedWrite",
			"target/objects.go", edits{"if stable.Less(items[i].Modified) {": "if false && stable.Less(items[i].Modified) {"}},
		{"a write needs the minimum number of copies", "target", "TestWriteNeedsMinimumCopies",
			"target/group.go", edits{"have < want &&": "false && have < want &&"}},
		{"a condition waits for an unfinished write of its key", "target", "TestConditionWaitsForUnfinishedWrite",
			"target/objects.go", edits{"if w.keys == key {": "if false && w.keys == key {"}},
		{"a home assigns no version under a map that it has not applied", "target", "TestNobodyStampsUnderAMapNotApplied",
			"target/group.go", edits{"|| stamped >": "|| false && stamped >"}},
		{"the lease is checked before a write is acknowledged", "node", "TestWriteIsNotAcknowledgedAfterLeaseExpiry",
			"node/leased.go", edits{"leaseErr := lease();": "leaseErr := error(nil);"}},
		{"the lease is checked before a read is answered", "node", "TestReadIsNotAnsweredAfterLeaseExpiry",
			"node/leased.go", edits{"r, err := l.store.Open(ctx, b, name, v)": "r, err := l.store.Open(ctx, b, name, v); return r, err"}},

		// Fencing.
		{"records are fenced by the epoch of the slot", "target", "TestWriteFromEarlierEpochIsFenced",
			"target/receive.go", edits{"case w.Epoch < tn.first:": "case false:"}},
		{"records are fenced by the incarnation of the sender", "target", "TestWriteFromEarlierIncarnationIsFenced",
			"target/receive.go", edits{"case !ok || w.Incarnation < node.Epoch:": "case !ok:"}},
		{"records are accepted only from the home", "target", "TestWriteFromOtherThanHomeIsFenced",
			"target/receive.go", edits{"case !w.HandedOn && tn.standing().Home() != from:": "case false:"}},
		// For a record that a former home really sent, the epoch check covers the sender check.
		{"a former home is fenced by the epoch or as the sender", "target", "TestWriteFromFormerHomeIsFenced",
			"target/receive.go", edits{"case w.Epoch < tn.first:": "case false:", "case !w.HandedOn && tn.standing().Home() != from:": "case false:"}},
		{"a serving home refuses handoffs", "target", "TestHandoffAfterTakeoverIsFenced",
			"target/receive.go", edits{"case w.HandedOn &&": "case false &&"}},
		{"a restarted home waits until the map names its incarnation", "target", "TestRestartedHomeWaitsForFencing",
			"target/takeover.go", edits{"me.Epoch != t.clock.Epoch()": "false && me.Epoch != t.clock.Epoch()"}},

		// Takeover.
		{"a takeover waits for nodes that may still serve", "target", "TestTakeoverWaitsForEveryFormerHome",
			"target/seal.go", edits{"range st.Before(t.opt.Self) {": "range st.Before(t.opt.Self)[:0] {"}},
		{"a takeover considers the whole placement history", "target", "TestTakeoverWaitsForEveryFormerHome",
			"replica/standing.go", edits{"range s.Chain[i].Nodes {": "range s.Chain[max(i, len(s.Chain)-2)].Nodes {"}},
		{"a seal waits for operations of earlier epochs", "target", "TestSealWaitsForRunningWrites",
			"target/seal.go", edits{"for i := range t.slots {": "for i := range t.slots[:0] {"}},
		{"a seal waits for handoffs", "target", "TestSealWaitsForRunningWrites",
			"target/group.go", edits{"w.former = w.tn": "w.s.leave(w.tn)"}},
		{"only the next home is given a handoff", "target", "TestHandoffSkipsNoHome",
			"target/group.go", edits{"return homes == 2": "return true"}},
		{"a home reconciles the replicas before it serves", "target", "TestTakeoverReconcilesReplicas",
			"target/takeover.go", edits{"if t.equalEverywhere(c) {": "if true {"}},
		{"a replica that left the replica set is no longer in sync", "target", "TestReturningHomeIsNotInSync",
			"replica/standing.go", edits{"reach = max(reach, place(ranks[i]))": ""}},

		// Get-from-neighbor.
		{"a read needs a witness of every replica set", "target", "TestFormerReplicaIsNoWitnessOfLaterWrites",
			"replica/standing.go", edits{"return !slices.Contains(q.heard, false)": "return slices.Contains(q.heard, true)"}},
		{"a former replica is no witness of later replica sets", "target", "TestFormerReplicaIsNoWitnessOfLaterWrites",
			"replica/standing.go", edits{"case marked && s.end(i) <= c.Whole.Version() && i+1 < len(s.Chain):": "case marked:"}},
		{"get-from-neighbor holds the latch of the key", "target", "TestReadWaitsForRestampedWrite",
			"target/look.go", edits{"if o.tx == nil {": "if false {"}},
		{"a restamped tombstone is read only under the latch", "target", "TestReadWaitsForRestampedDelete",
			"target/look.go", edits{"o.tx != nil && ": ""}},
		{"get-from-neighbor replicates an uncommitted record before serving it", "target", "TestNeighborReadReplicatesWhatItReturns",
			"target/look.go", edits{"if sure {": "if true {"}},
		{"get-from-neighbor drops records that an in-sync replica lacks", "target", "TestNeighborReadTrustsInSyncReplica",
			"target/look.go", edits{"if l.whole >= 0 && !l.ownTenure(it) &&": "if false &&"}},
		{"a record is restamped when no replica is in sync", "target", "TestRecordIsRestampedWithoutInSyncReplica",
			"target/look.go", edits{"for i := range records {": "for i := range records[:0] {"}},

		// Backfill.
		{"a replica vouches only for the copy counts that it holds", "target", "TestBackfillIgnoresReplicaOfOtherCopyCount",
			"target/fill.go", edits{"if !slices.Contains(m.Group(slot, class), id) {": "if false {"}},
		{"backfill drops records that an in-sync replica lacks", "target", "TestBackfillDropsUnacknowledgedRecord",
			"target/slotfill.go", edits{"return st.DropName(ctx, it.Bucket, it.Name, it.Modified, records)": "return nil"}},
		{"a replica backfills only from an in-sync home", "target", "TestBackfillWaitsForInSyncHome",
			"target/slotfill.go", edits{"if !f.first.Whole || !f.first.Home {": "if false {"}},
		{"a slot is empty only if it is empty on every witness", "target", "TestBackfillDoesNotTakeSlotForEmpty",
			"target/words.go", edits{"if !a.empty.Has(x.slot) || len(w.Pending) > 0 {": "if false {"}},
		{"a backfilling replica ignores an announced watermark", "target", "TestBackfillingReplicaIgnoresWatermark",
			"target/receive.go", edits{" && t.whole(s, int(x.Copies))": ""}},
		{"a backfilling replica ignores the watermark on a write", "target", "TestBackfillingReplicaIgnoresWatermark",
			"target/receive.go", edits{"whole := t.whole(s, int(w.Copies))": "whole := true"}},

		// Deletes.
		{"a delete in a backfilling slot leaves a tombstone", "target", "TestDeleteBeforeBackfillLeavesTombstone",
			"target/objects.go", edits{"tx.PrepareDelete(version, always, now)": "tx.PrepareDelete(version, r.Ordered, now)"}},
		{"a former replica discards the slot when the map is settled", "target", "TestFormerReplicaDiscardsSettledSlot",
			"target/seal.go", edits{"if m.Settled() == 0 {": "if true {"}},
		{"tombstones are kept while a replica is away", "target", "TestTombstoneOutlastsAbsentReplica",
			"target/stable.go", edits{"m.Settled() != m.Version() || t.WholeUnder() != m.Version() || ": ""}},
	}
}
