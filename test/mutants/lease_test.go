package mutants

// leaseTable has the rules of a fast failover.
func leaseTable() []mutation {
	rule := func(name, pkg, test, file, old, changed string) mutation {
		return mutation{"lease: " + name, pkg, test, file, edits{old: changed}}
	}
	const state = "cmap/nodestate"
	return []mutation{
		rule("a refused connection ends no grant", "cli/controlsim", "TestFirewallAfterTheLeaseWasShortened",
			"cmap/consensus/detector/step.go", "j.ended(now, n) && now >= l.Expiry(n.id) && l.MayReassign(now)", "j.ended(now, n)"),
		rule("a node is set aside only after its lease", "cmap/consensus/detector", "TestStories",
			"cmap/consensus/detector/step.go", "now < expiry", "now < expiry && !n.shunned"),
		rule("a forgotten node's renewal is not granted", "cmap/lease", "TestForgottenNodeLeavesNoRenewalBehind",
			"cmap/lease/grantor.go", "case g.LeaseOut(now, id):\n\t\t\ta.waiting, a.asked = nil, nil", "case g.LeaseOut(now, a.node):"),
		rule("the grace period is not granted", "cli/controlsim", "TestFirewallBeforeALiveNode",
			"cmap/consensus/office.go", "m.view.GrantIndex(), m.grantLife()", "m.view.GrantIndex(), m.leaseLife()"),
		rule("a new primary waits for longer grants that it has seen", "cli/controlsim", "TestFirewallAfterTheLeaseWasShortened",
			"cmap/lease/lives.go", "max(before+ais.Instant(l.current), l.until)", "before+ais.Instant(l.current)"),
		rule("a new primary waits for grants from before its start", "cli/controlsim", "TestFirewallAfterTheVotersRestarted",
			"cmap/consensus/office.go", "m.began + ais.Instant(most)", "m.began"),
		rule("an old release may have granted the whole lease", "cmap/consensus", "TestTheFirstPrimaryOutlastsAWholeLease",
			"cmap/consensus/own.go", "!m.view.AlwaysGraceful()", "!m.view.AlwaysGraceful() && false"),
		rule("no lease below the supported level", "cmap/consensus", "TestNoLeaseIsGrantedBelowTheSupportedLevel",
			"cmap/consensus/office.go", "if upgrade.Supported(m.view) {", "if true {"),
		rule("no campaign beside an older node", "cmap/consensus", "TestTheOnlyVoterWaitsUntilNoOlderNodeRuns",
			"cmap/consensus/election.go", " || !m.mayLead()", ""),
		rule("the vote of an older node does not count", "cmap/consensus", "TestTheVotesOfOlderNodesDoNotCount",
			"cmap/consensus/receive.go", "!m.trusts(from)", "false"),
		rule("an older primary does not learn of the upgrade", "cmap/consensus", "TestAnOlderPrimaryDoesNotLearnOfTheUpgrade",
			"cmap/consensus/machine.go", "!m.trusts(msg.To)", "false"),
		rule("a slow node keeps its grace period", "cli/controlsim", "TestStalledNodeStaysAlive",
			"cmap/consensus/detector/step.go", "expiry+ais.Instant(j.cfg.Grace)", "expiry"),
		rule("a vote or an acknowledgement waits for the log", "cli/controlsim", "TestElectionOnBusyDisks",
			"cmap/consensus/raft.go", "m.sendRaft(msg, m.sendWhenDurable)", "m.sendRaft(msg, m.release)"),
		rule("a state is used only when it is durable", "cli/controlsim", "TestBusyDiskDelaysNoOtherNode",
			"cmap/consensus/raft.go", "w.state = state", "m.use(state.view)"),
		rule("a lease waits until its state is in use", "cmap/consensus", "TestSlowApplyDelaysOnlyItsOwnLease",
			"cmap/consensus/raft.go", "if !m.published.confirms {", "if true {"),
		rule("an election waits longer after a failure", "cli/controlsim", "TestElectionWaitsForABusyVoter",
			"cmap/consensus/election.go", "m.ballots++", ""),
		rule("a primary with a hung log resigns", "cli/controlsim", "TestNodeWithAHungLogIsReplaced",
			"cmap/consensus/hang.go", "len(able) > 0", "false"),
		rule("nothing is answered during the grace period", state, "TestLeaseWaitsForALateRenewal",
			state+"/lease.go", "return granted\n", "return true\n"),
		rule("a request does not wait across its node's absence", state, "TestLeaseWaitsForALateRenewal",
			state+"/lease.go", "now.Since != before.Since ||", ""),
	}
}
