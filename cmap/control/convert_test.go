package control

import (
	"bytes"
	"testing"

	"github.com/ais/ais"
)

func TestPolicyChangeGoesThroughItsSteps(t *testing.T) {
	v := scripted(t, len(everyScript()))
	apply := func(c Command) (Result, error) {
		next := v.advanced(v.index + 1)
		result, err := c.apply(next, next.index)
		if err == nil {
			v = next
		}
		return result, err
	}
	made, err := apply(BucketCreate{Bucket: ais.Bucket{Name: "changing", Policy: "ec=4+2,copies=2"}})
	if err != nil {
		t.Fatal(err)
	}
	b := *made.Bucket
	v.level = levelCopyCountChanges
	if b.Policy = FullPolicy(b.Policy); !v.Converting(made.Bucket) || b.Policy != "ec=4+2" {
		t.Fatalf("entries are not raised to the tolerance of the sets: %s", b.Policy)
	}
	if _, err := apply(BucketUpdate{Bucket: b}); err != nil {
		t.Fatal(err)
	}
	change, before := v.index, v.Map().Version()
	for _, s := range []struct {
		step          ConvertStep
		refused       bool
		reads, writes int
	}{
		{ConvertRewritten, true, 2, 2}, {ConvertFinished, true, 2, 2}, {ConvertSwitch, false, 2, 3}, {ConvertSwitch, false, 2, 3},
		{ConvertFinished, true, 2, 3}, {ConvertRewritten, false, 3, 3}, {ConvertFinished, false, 3, 3}, {ConvertSwitch, true, 3, 3},
	} {
		_, err := apply(BucketConvert{ID: b.ID, Change: change, Step: s.step})
		if reads, writes := v.Copies(&b), v.CopiesAt(b.ID, v.Map().Version()); (err != nil) != s.refused || reads != s.reads || writes != s.writes {
			t.Fatalf("%+v: got %v, reads by %d, writes by %d", s, err, reads, writes)
		}
		stored := stateBytes(t, v)
		if v, err = DecodeSnapshot(stored); err != nil || !bytes.Equal(stateBytes(t, v), stored) {
			t.Fatalf("%+v: the snapshot does not keep the state: %v", s, err)
		}
	}
	if v.Converting(&b) || v.CopiesAt(b.ID, before) != 2 || v.Map().Version() != before+2 {
		t.Errorf("in the end: %+v under map %d", v.histories[b.ID], v.Map().Version())
	}
}
