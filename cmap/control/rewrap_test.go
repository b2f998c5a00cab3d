package control

import (
	"reflect"
	"testing"

	"github.com/ais/ais"
)

func TestRootRewrap(t *testing.T) {
	old, fresh := []byte("old"), []byte("new")
	before := walk(t, scripted(t, 1), []step{{RootPut{Root{Number: 1, Wrapped: old, CreatedUnix: 7}}, 0, ""}})
	after := walk(t, before, []step{
		{RootRewrap{0, old, fresh}, ais.NotFound, "no encryption root key 0"},
		{RootRewrap{2, old, fresh}, ais.NotFound, "no encryption root key 2"},
		{RootRewrap{1, old, fresh}, 0, ""},
		{RootRewrap{1, old, []byte("late")}, ais.Precondition, "has been rewrapped"},
	})
	if got, want := reread(t, after).Roots(), []Root{{1, fresh, 7}}; !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if got := before.Roots()[0].Wrapped; string(got) != "old" {
		t.Errorf("the earlier state changed to %q", got)
	}
	if err := Check(RootRewrap{1, old, nil}); !ais.IsKind(err, ais.Invalid) {
		t.Errorf("an empty wrapping: got %v, want kind Invalid", err)
	}
}
