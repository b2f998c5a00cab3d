package mutants

// blockTable has the rules of the listing by which a block device skips absent chunks, and those of power losses.
func blockTable() []mutation {
	rule := func(name, test, file, old, changed string) mutation {
		return mutation{"block ranges: " + name, "proxy/block/chunk", test, "proxy/block/chunk/" + file, edits{old: changed}}
	}
	const fallback = "TestDiscardVisitsEveryChunkUnlessTheListingIsCertain"
	return []mutation{
		rule("a discard deletes the oldest layer first", "TestPowerLossesMatchModel",
			"layers.go", "k.Delete(ctx, oldest)", "k.Delete(ctx, layers[0].Number)"),
		rule("a listing needs a survey of every target", "TestListingMissesNoInterruptedWrite",
			"scan.go", " || !k.history.heardAll(m)", ""),
		rule("a listing needs a settled map", fallback,
			"scan.go", "m.Settled() != m.Version() || ", ""),
		rule("a listing ends under the map under which it began", fallback,
			"scan.go", " || state.Map().Version() != m.Version()", ""),
		rule("a listing is completed by the doubts", "TestListingMissesNoInterruptedWrite",
			"scan.go", "append(listed, doubted...)", "append(listed, doubted[:0]...)"),
		rule("the doubts are read before the listing", "TestWriteThatEndsDuringAListingIsDiscarded",
			"scan.go", "\tchunks = slices.DeleteFunc(", "\tdoubted = k.history.doubts.within(first, last)\n\tchunks = slices.DeleteFunc("),
		rule("an owner catches up after a listing", "TestRemovedSnapshotHasNoHoles",
			"scan.go", "k.client.Listing.CatchUp() != nil || ", ""),
	}
}
