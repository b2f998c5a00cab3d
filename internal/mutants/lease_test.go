package mutants

// leaseTable has the rules of a fast failover.
func leaseTable() []mutation {
	rule := func(name, pkg, test, file, old, changed string) mutation {
		return mutation{"lease: " + name, pkg, test, file, edits{old: changed}}
	}
	const state = "internal/cluster/nodestate"
	return []mutation{
		rule("a refused connection ends no grant", "sim", "TestFirewallAfterTheLeaseWasShortened",
			"judge/step.go", "j.ended(now, n) && now >= l.Expiry(n.id) && l.MayReassign(now)", "j.ended(now, n)"),
		rule("a node is set aside only after its lease", "judge", "TestStories",
			"judge/step.go", "now < expiry", "now < expiry && !n.shunned"),
		rule("a forgotten node's renewal is not granted", "lease", "TestForgottenNodeLeavesNoRenewalBehind",
			"lease/grantor.go", "case g.LeaseOut(now, id):\n\t\t\ta.waiting, a.asked = nil, nil", "case g.LeaseOut(now, a.node):"),
		rule("the grace period is not granted", "sim", "TestFirewallBeforeALiveNode",
			"consensus/office.go", "m.view.GrantIndex(), m.grantLife()", "m.view.GrantIndex(), m.leaseLife()"),
		rule("a new primary waits for longer grants that it has seen", "sim", "TestFirewallAfterTheLeaseWasShortened",
			"lease/lives.go", "max(before+ais.Instant(l.current), l.until)", "before+ais.Instant(l.current)"),
		rule("a new primary waits for grants from before its start", "sim", "TestFirewallAfterTheVotersRestarted",
			"consensus/office.go", "m.began + ais.Instant(most)", "m.began"),
		rule("a mixed cluster has no grace period", "sim", "TestFirewallInAMixedCluster",
			"lease/grace.go", "level < feature.LeaseGrace", "level < feature.LeaseGrace && false"),
		rule("a slow node keeps its grace period", "sim", "TestStalledNodeStaysAlive",
			"judge/step.go", "expiry+ais.Instant(j.cfg.Grace)", "expiry"),
		rule("a vote or an acknowledgement waits for the log", "sim", "TestElectionOnBusyDisks",
			"consensus/raft.go", "m.sendRaft(msg, m.sendWhenDurable)", "m.sendRaft(msg, m.release)"),
		rule("a state is used only when it is durable", "sim", "TestBusyDiskDelaysNoOtherNode",
			"consensus/raft.go", "w.state = state", "m.use(state.view)"),
		rule("a lease waits until its state is in use", "consensus", "TestSlowApplyDelaysOnlyItsOwnLease",
			"consensus/raft.go", "if !m.published.confirms {", "if true {"),
		rule("an election waits longer after a failure", "sim", "TestElectionWaitsForABusyVoter",
			"consensus/election.go", "m.ballots++", ""),
		rule("a primary with a hung log resigns", "sim", "TestNodeWithAHungLogIsReplaced",
			"consensus/hang.go", "len(able) > 0", "false"),
		rule("nothing is answered during the grace period", state, "TestLeaseWaitsForALateRenewal",
			state+"/lease.go", "return granted\n", "return true\n"),
		rule("a request does not wait across its node's absence", state, "TestLeaseWaitsForALateRenewal",
			state+"/lease.go", "now.Since != before.Since ||", ""),
	}
}
