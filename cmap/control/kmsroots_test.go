package control

import (
	"slices"
	"testing"

	"github.com/ais/ais"
)

func TestKMSRoots(t *testing.T) {
	before := walk(t, scripted(t, 1), []step{
		{KMSRootPut{KMSRoot{"a", 0, "first"}}, 0, ""},
		{KMSRootPut{KMSRoot{"a", 0, "late"}}, ais.Exists, "has a root key"},
		{KMSRootPut{KMSRoot{"a", 1, "second"}}, 0, ""},
	})
	after := walk(t, before, []step{
		{KMSRootRewrap{"first", "rewrapped"}, 0, ""},
		{KMSRootRewrap{"first", "late"}, ais.Precondition, "has been rewrapped"},
	})
	if got, want := reread(t, after).KMSRoots(), []KMSRoot{{"a", 0, "rewrapped"}, {"a", 1, "second"}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if got := before.KMSRoots()[0].Wrapped; got != "first" {
		t.Errorf("an earlier view has changed to %q", got)
	}
}
