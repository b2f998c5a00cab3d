package iam

import (
	"net/url"
	"slices"
	"testing"
)

func TestPageContinuesAfterADeletedItem(t *testing.T) {
	r := &request{Call: Call{Form: url.Values{"Marker": {"b"}}}}
	got, _, err := page(r, []string{"d", "a", "c"}, func(item string) string { return item })
	if err != nil || !slices.Equal(got, []string{"c", "d"}) {
		t.Errorf("got %q, %v, want c and d", got, err)
	}
}
