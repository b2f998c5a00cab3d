package membership

import "testing"

func TestOnlyACurrentPeerProvesRemoval(t *testing.T) {
	t.Parallel()
	for answer, want := range map[listing]bool{
		{Leased: true, Generation: 2, Index: 10}:               true,
		{Leased: true, Generation: 2, Index: 10, Listed: true}: false,
		{Leased: true, Generation: 2, Index: 9}:                false,
		{Leased: true, Generation: 1, Index: 99}:               false,
		{Generation: 2, Index: 99}:                             false,
	} {
		if got := answer.provesRemoval(2, 10); got != want {
			t.Errorf("%+v: got %v, want %v", answer, got, want)
		}
	}
}
