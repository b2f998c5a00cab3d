package mutants

// remoteTable has the rules by which jobs read a remote.
func remoteTable() []mutation {
	rule := func(name, pkg, test, file, old, changed string) mutation {
		return mutation{"remote: " + name, pkg, test, pkg + "/" + file, edits{old: changed}}
	}
	const client, importer = "xact/remote", "xact/importbucket"
	return []mutation{
		rule("a bare 404 proves no absence", client, "TestVerdicts",
			"verdict.go", "return judgement{away(says), failing(says)}", "return judgement{finding: finding{ais.NotFound, nounAbsent, says}}"),
		rule("an object is blamed only while its bucket answers", client, "TestVerdicts",
			"request.go", "if err := b.answers(ctx); err != nil {", "if err := b.answers(ctx); err != nil && false {"),
		rule("a download continues with the same object", client, "TestADownloadContinuesOnlyWithTheSameObject",
			"read.go", "ETag: o.ETag, Offset: offset", "Offset: offset"),
		rule("a download continues where it broke", client, "TestADownloadContinuesOnlyWithTheSameObject",
			"read.go", "r.ranged() && offset != r.Offset", "false"),
		rule("a body ends at its expected size", client, "TestABodyMustEndAtItsExpectedSize",
			"exact.go", "b.err = b.checkEnd()", "b.err = nil"),
		rule("a web page is no listing", client, "TestAListingEndsOnlyWhenTheStoreSaysSo",
			"request.go", "found && !strings.Contains(root.Name.Local, word)", "false"),
		rule("an upload with another ETag is not trusted", client, "TestNoDamagedUploadStays",
			"sums.go", "case follows && tag.Parts == s.etag.Parts:", "case follows:\n\t\treturn agrees\n\tcase false:"),
		rule("a damaged object is removed", client, "TestNoDamagedUploadStays",
			"transfer.go", "cmp.Or(u.withdraw(ctx, receipt), u.damaged())", "cmp.Or(u.damaged())"),
		rule("only a JWT leaves the node", client, "TestWaysToReachARemote",
			"webidentity.go", "if !isJWT(token) {", "if false {"),
		rule("the checkpoint waits for a slow key", importer, "TestASlowKeyDelaysOnlyTheCheckpoint",
			"window.go", "at+1); at > 0 {", "at+1); at > 1 {"),
		rule("a key that is listed late is looked up", importer, "TestAKeyThatIsListedLateIsLookedUp",
			"listing.go", "both.key <= after,", "false,"),
	}
}
