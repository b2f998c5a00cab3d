package xact

import "testing"

func TestTheReleasedTable(t *testing.T) {
	k, ok := Find(CopyBucket)
	if !ok || k.Way != Leased || k.Way.String() != "leased" || k.Scope != OfBucket || len(k.Parameters) != 2 || !k.Parameters[0].Bucket || k.Tries != 10 {
		t.Errorf("got %+v", k)
	}
	if _, ok := Find("dance"); ok || len(Kinds()) != len(All()) {
		t.Errorf("found a kind that does not exist, or %d kinds of %d", len(Kinds()), len(All()))
	}
}
