package lru

import "testing"

func TestLeastRecentlyUsedIsEvicted(t *testing.T) {
	c := New[string, int](10)
	c.Add("used", 1, 4)
	c.Add("idle", 2, 4)
	c.Add("used", 3, 4)
	c.Get("used")
	c.Add("new", 4, 4)
	c.Add("huge", 5, 11)
	for key, want := range map[string]int{"used": 1, "idle": 0, "new": 4, "huge": 0} {
		if got, ok := c.Get(key); got != want || ok != (want != 0) {
			t.Errorf("%s: got %d, %v, want %d", key, got, ok, want)
		}
	}
}
