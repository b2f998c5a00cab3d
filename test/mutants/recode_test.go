package mutants

// recodeTable is the rules of compaction.
func recodeTable() []mutation {
	const pkg, pass, recoder = "xact/pack/recode", "xact/pack/recode/pass.go", "xact/pack/recode/recoder.go"
	return []mutation{
		{"recode: rows point only into a set with all its shards", pkg, "TestNoRowPointsIntoAnIncompleteSet",
			pass, edits{"code.data+code.parity)": "code.data)"}},
		{"recode: a damaged record is not encoded again", pkg, "TestDamageIsNotEncodedAgain",
			"mountpath/volume/merge.go", edits{"b[x.HeadLen:]); err != nil": "b[x.HeadLen:]); false"}},
		{"recode: no set is begun before the last is freed", pkg, "TestNoSetIsBegunBeforeTheLastIsFreed",
			pass, edits{"return s.moved }); i >= 0": "return s.moved }); i < -1"}},
		{"recode: replicas in the set of an interrupted attempt leave it", pkg, "TestReplicasInTwoSetsComeTogether",
			pass, edits{"x.Slot, b.goal.copies)": "x.Slot, 0)"}},
		{"recode: no set is replaced while a disk is away", pkg, "TestSetsStayWhileTheyCouldNotBeFreed",
			recoder, edits{"case reply.Unsure:": "case false:"}},
		{"recode: no set is replaced while a node is down", pkg, "TestSetsStayWhileTheyCouldNotBeFreed",
			recoder, edits{"case !n.Still():": "case true:"}},
		{"recode: a set is replaced only by a smaller one", pkg, "TestASetIsNotReplacedByOneAsLarge",
			pass, edits{"widens || b.rules.gains(b.sets, bytes)": "widens || true"}},
		{"recode: the shape changes only after the entries have their copies", pkg, "TestConversions",
			"xact/pack/recode/choose.go", edits{"case b.converting:": "case false:"}},
		{"recode: copying out leaves space to clients", "mountpath/volume", "TestCopyingOutOfASetBeginsOnlyIfItFits",
			"mountpath/volume/coded.go", edits{"row.VacuumTo == 0 && dead < row.Live": "row.VacuumTo < 0 && dead < row.Live"}},
	}
}
