package plural

import "testing"

func TestOf(t *testing.T) {
	for want, got := range map[string]string{
		"1 copy": Of(1, "copy"), "0 copies": Of(0, "copy"), "2 keys": Of(2, "key"), "3 days": Of(int64(3), "day"), "2 nodes": Of(2, "node"),
	} {
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
