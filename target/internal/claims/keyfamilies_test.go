package claims

import (
	"slices"
	"testing"

	"github.com/ais/ais/test/testsize"
)

// rule is a set of the safety rules of the enumeration of one key. To try a new design, add a proposal and remove rules.
type rule uint32

const (
	confirmationsEndWithTheSet rule = 1 << iota
	replicasServeOnlyCommitted
	takeoverReconciles
	takeoverAsksReplicas
	readsDropDeniedRows
	readsReplicateWhatTheyFind
	recoveredRowsAreRestamped
	closingRowsAreCopiedLast
	backfillsDropDeniedRows
	pendingRowsStay
	allStampsArePending
	backfillsCatchUp
	pendingWritesCauseACatchUp
	catchUpsAwaitPendingWrites
	digestsWaitForPendingWrites
	homesReplicateWhatTheyBackfill
	homesReconcileBeforeTheyClaim
	unreadableRowsCostTheClaim
	lastWritesAreChecked
	noUploadReplacesAClosingRow
	partsAreFoundWithoutTheirUpload
	committedRowsKeepTheirStamps
	homesAwaitTheirPendingRows
	homesReconcileBetweenWrites
	repeatedCompletionsNeedTheObject
	uncommittedRowsEndLooks
)

// on returns the traces of some requests on a cluster, with one crash.
func on(nodes, copies int, script ...request) keyFamily {
	return keyFamily{nodeCount: nodes, copies: copies, script: script, kinds: crashes, faultsMax: 1}
}

func (f keyFamily) under(faults uint8, kinds keyFaults) keyFamily {
	f.faultsMax = faults
	f.kinds = kinds
	return f
}

func wantNoCounterexample(t *testing.T, families ...keyFamily) {
	tables := newTables()
	for _, f := range families {
		counterexample, states := f.explore(tables)
		if counterexample != "" {
			t.Errorf("%v: %s", f, counterexample)
		}
		t.Logf("%v: %d states", f, states)
	}
}

func TestEveryPairOfRequests(t *testing.T) {
	var families []keyFamily
	for first := putObject; first <= completeUpload; first++ {
		for second := putObject; second <= completeUpload; second++ {
			families = append(families, on(2, 2, first, second), on(3, 3, first, second))
		}
	}
	wantNoCounterexample(t, families...)
}

func TestRequestsUnderTwoFaults(t *testing.T) {
	wantNoCounterexample(t,
		on(2, 2, putObject).under(2, crashes|cutOffs|unreadableRows),
		on(2, 2, abortUpload, putPart).under(2, crashes),
		on(3, 2, completeUpload).under(2, crashes),
	)
	wantNoCounterexample(t, testsize.Pick(nil, []keyFamily{
		on(3, 2, putObject).under(2, crashes),
		on(3, 3, putObject).under(2, crashes),
		on(3, 2, abortUpload, putPart).under(2, crashes),
		on(3, 2, abortUpload).under(2, crashes|lostWatermarks),
		on(3, 2, completeUpload).under(2, crashes|lostWatermarks),
	})...)
}

func TestRequestsWhileANodeIsReplaced(t *testing.T) {
	wantNoCounterexample(t, on(3, 2, abortUpload, putObject).under(1, cutOffs|markedOut))
}

func TestOneLostWriteReturns(t *testing.T) {
	wantNoCounterexample(t, on(2, 2, putObject).under(1, lostWrites), on(3, 2, putObject).under(1, lostWrites))
}

// No rule helps if every replica loses the write. Such disks are outside the fault model.
func TestTwoLostWritesDoNotReturn(t *testing.T) {
	wantCounterexamples(t, map[string]removal{"disks that ignore syncs": {in: on(2, 2, putObject).under(2, crashes|lostWrites)}})
}

// removal is a family in which some rules are needed. Two are removed together if each covers the other.
type removal struct {
	rules rule
	in    keyFamily
}

func wantCounterexamples(t *testing.T, removals map[string]removal) {
	tables := newTables()
	for name, r := range removals {
		r.in.without = r.rules
		counterexample, _ := r.in.explore(tables)
		if counterexample == "" {
			t.Errorf("%s: no counterexample in %v", name, r.in)
		}
		t.Logf("%s: %s", name, counterexample)
	}
}

func TestEachRuleIsNeeded(t *testing.T) {
	put := on(2, 2, putObject)
	complete := on(2, 2, completeUpload)
	wantCounterexamples(t, map[string]removal{
		"committed reads":      {replicasServeOnlyCommitted, put},
		"takeover":             {takeoverReconciles, put},
		"takeover of replicas": {takeoverAsksReplicas, put},
		"drop by a read":       {readsDropDeniedRows, put},
		"copy by a read":       {readsReplicateWhatTheyFind, on(3, 3, putObject)},
		"closing last":         {closingRowsAreCopiedLast, complete.under(2, crashes)},
		"drop by a backfill":   {backfillsDropDeniedRows, put.under(2, crashes)},
		"pending rows":         {pendingRowsStay | backfillsCatchUp, put},
		"pending COMMIT":       {allStampsArePending, complete},
		"reconciliation":       {homesReconcileBeforeTheyClaim, on(3, 3, putObject)},
		"unreadable row":       {unreadableRowsCostTheClaim, put.under(2, crashes|unreadableRows)},
		"confirmations":        {confirmationsEndWithTheSet, put.under(1, lostWrites)},
		"last writes":          {lastWritesAreChecked, put.under(1, lostWrites)},
		"part without upload":  {partsAreFoundWithoutTheirUpload, on(3, 2, putPart).under(2, crashes)},
		"own pending row":      {homesAwaitTheirPendingRows, on(3, 3, putObject)},
		"old abort":            {homesReconcileBetweenWrites, on(3, 3, abortUpload, completeUpload)},
		"hidden completion":    {repeatedCompletionsNeedTheObject, on(3, 3, completeUpload, putObject)},
	})
	hiddenPart := on(2, 2, abortUpload, putPart).under(2, crashes)
	wantCounterexamples(t, testsize.Pick(nil, map[string]removal{
		"earlier look":       {uncommittedRowsEndLooks, on(3, 3, putObject).under(2, crashes)},
		"restamping":         {recoveredRowsAreRestamped, on(3, 2, putObject).under(2, crashes)},
		"catch-up":           {backfillsCatchUp, hiddenPart},
		"repeated catch-up":  {pendingWritesCauseACatchUp, hiddenPart},
		"wait for a write":   {catchUpsAwaitPendingWrites, hiddenPart},
		"equal digests":      {digestsWaitForPendingWrites, hiddenPart},
		"copy by a backfill": {homesReplicateWhatTheyBackfill | homesReconcileBeforeTheyClaim, put.under(2, crashes)},
		"restamped upload":   {noUploadReplacesAClosingRow, on(3, 2, abortUpload).under(2, crashes|lostWatermarks)},
		"restamped object":   {committedRowsKeepTheirStamps, on(3, 2, completeUpload).under(2, crashes)},
	}))
}

// TestOpenFaults requires that there is none in the families that are hardest for a backfilling home.
func TestOpenFaults(t *testing.T) {
	wantNoCounterexample(t,
		on(3, 3, putObject),
		on(3, 3, abortUpload, completeUpload),
		on(3, 3, completeUpload, putObject),
		on(3, 3, completeUpload, deleteObject),
	)
	wantNoCounterexample(t, testsize.Pick(nil, []keyFamily{on(3, 2, putObject, completeUpload).under(2, crashes)})...)
}

func TestOnlyAConcurrentWriteExcusesAnUploadWithoutItsObject(t *testing.T) {
	var object keyStore
	object[objectPlace] = row{kind: entryRow, value: firstValue + 1}
	put := []reply{{kind: requestBegun, request: putObject}}
	acknowledged := []reply{{kind: requestAcknowledged}}
	complete := []reply{{kind: requestBegun, request: completeUpload, index: 1}}
	closedWithoutObject := []reply{{kind: uploadRead}, {kind: objectRead, shown: object}}
	for name, test := range map[string]struct {
		history []reply
		allowed bool
	}{
		"the put ended before":     {slices.Concat(put, acknowledged, complete), false},
		"the put is concurrent":    {slices.Concat(put, complete, acknowledged), true},
		"the put is written again": {slices.Concat(put, acknowledged, complete, []reply{{kind: objectRestamped}}), true},
	} {
		c := checker{}
		possible := c.of([]outcome{{object: firstValue, part: firstValue}})
		for _, x := range slices.Concat(test.history, closedWithoutObject) {
			possible = c.after(possible, x)
		}
		if got := len(possible.all) > 0; got != test.allowed {
			t.Errorf("%s: allowed: %t", name, got)
		}
	}
}
