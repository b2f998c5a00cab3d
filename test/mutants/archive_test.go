package mutants

// archiveTable has the rules that keep archived objects restorable.
func archiveTable() []mutation {
	rule := func(name, pkg, test, file, old, changed string) mutation {
		return mutation{"archive: " + name, pkg, test, file, edits{old: changed}}
	}
	const jobs, steps = "xact/archive", "internal/lifecycle/archivestate"
	return []mutation{
		rule("the cleanup deletes only copies", jobs, "TestTheCleanupDeletesOnlyCopiesAndPassesWhatFails",
			jobs+"/store.go", "!steps.IsCopy(path)", "!steps.IsCopy(path) && false"),
		rule("a canceled restore is not completed", jobs, "TestARestoreThatIsCanceledAtItsEndStaysCanceled",
			jobs+"/mover.go", "steps.Step(steps.Awaited).Then(steps.Staged(m.Time.Latest))", "steps.Staged(m.Time.Latest)"),
		rule("a remote that is away is no damage", jobs, "TestARemoteThatIsAwayIsNoDamage",
			jobs+"/download.go", "remote.VerdictOf(err) == remote.Absent", "remote.VerdictOf(err) != remote.None"),
		rule("only a version with local bytes gets a new copy", steps, "TestSteps",
			steps+"/steps.go", "if a.State != ais.ArchiveRestored {", "if false {"),
	}
}
