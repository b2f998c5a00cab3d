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
		{"shards: a read looks beyond a holder that is down", "coded", "TestShardsOfAFullNodeAreFoundAndFreed",
			"coded/read.go", edits{"|| !slices.Equal(now.nodes, thought.nodes)": ""}},
	}
}
