package mutants

// shardsTable is the rules for where shards are written, and when they may be removed from there.
func shardsTable() []mutation {
	const place, shelves = "internal/redundancy/spread/place.go", "coded/shelves.go"
	return []mutation{
		{"shards: a new set needs a mountpath for each shard", "internal/redundancy/spread", "TestNewSets",
			place, edits{"has < needs {": "false && has < needs {"}},
		{"shards: a new set survives as many nodes as the map allows", "internal/redundancy/spread", "TestNewSets",
			place, edits{"p.Holders = mapped": "_ = mapped"}},
		{"shards: maintenance does not lower tolerance", "internal/redundancy/spread", "TestMaintenanceConverges",
			place, edits{"p.keepIfSafer()": "_ = p.keepIfSafer"}},
		{"shards: an older node is not worked against", "internal/redundancy/spread", "TestOlderNodeKeepsShardsWhereTheMapSays",
			place, edits{"if !anyOlder(nodes) {": "if true {"}},
		{"shards: a full disk is no reason to crowd another", "coded", "TestHolderKeepsShardsApart",
			shelves, edits{"o.purpose != forRepair": "false"}},
		{"shards: a shard that is being written occupies its disk", "coded", "TestHolderKeepsShardsApart",
			shelves, edits{"disks[i].Shards |= 1 << number": "_ = number"}},
		{"shards: a shard leaves its disk only once its copy is durable", "coded", "TestShardMovesOnlyOnceItsCopyIsDurable",
			shelves, edits{"})\n\t\tif err != nil {": "})\n\t\tif false && err != nil {", "intact>>i&1 == 0 {\n\t\treturn nil": "false && intact>>i&1 == 0 {\n\t\treturn nil"}},
		{"arrival: a set stays while it is written", "coded", "TestStripeStaysUntilItIsClosed",
			"coded/ask.go", edits{"if s.Pins.Pinned(set) {": "if false && s.Pins.Pinned(set) {"}},
		{"arrival: all shards are confirmed to stay", "coded", "TestStripeReportsAMissingShard",
			"coded/stripe.go", edits{"w.set, len(w.sinks))": "w.set, int(w.width))"}},
		{"arrival: parity covers any one node", "coded", "TestUnsafeStripeIsRefused",
			"coded/stripe.go", edits{"CheckShare(holders, parity)": "CheckShare(holders, data+parity)"}},
		{"arrival: a set leaves the reserve", "coded", "TestStripeLeavesTheReserve",
			"coded/stripe.go", edits{"w.unsent, forArrival)": "w.unsent, forEncoding)"}},
		{"arrival: an absent writer keeps its set", "internal/redundancy/shardservice", "TestAbsentWriterKeepsItsStripe",
			"internal/redundancy/shardservice/arrival.go", edits{"slices.Contains(away, writer)": "false && slices.Contains(away, writer)"}},
		{"arrival: a degraded set is replicated", "volume", "TestOnlyCompleteSetsOfTheCurrentCodeStay",
			"volume/stagecoded.go", edits{"if run.Degraded() {": "if false {"}},
		{"arrival: a set of a former policy is replicated", "volume", "TestOnlyCompleteSetsOfTheCurrentCodeStay",
			"volume/stagecoded.go", edits{"&& !c.Current() {": "&& false {"}},
		{"arrival: an entry needs the locations of its body", "volume", "TestEntryNeedsTheLocationsOfItsBody",
			"volume/stagecoded.go", edits{"&& !g.coded.indexed {": "&& false {"}},
		{"shards: a read looks beyond a holder that is down", "coded", "TestShardsOfAFullNodeAreFoundAndFreed",
			"coded/read.go", edits{"|| !slices.Equal(now.nodes, thought.nodes)": ""}},
	}
}
