package lifecycle

import (
	"testing"
	"time"
)

func TestStoredOverflowDeletesNothing(t *testing.T) {
	c, err := Parse([]byte(`<LifecycleConfiguration>
<Rule><ID>never</ID><Filter/><Status>Enabled</Status><Expiration><Days>9223372036854775807</Days></Expiration></Rule>
<Rule><ID>tmp</ID><Prefix>tmp/</Prefix><Status>Enabled</Status><Expiration><Days>1</Days></Expiration></Rule></LifecycleConfiguration>`))
	if err != nil || len(c.Doubts()) != 1 {
		t.Fatalf("got %+v, %v, want one doubt", c, err)
	}
	for name, want := range map[string]Verdict{"contract": Keep, "tmp/a": Expire} {
		if got, _ := c.Judge(&Version{Name: name, Current: true}, time.Unix(1e9, 0)); got != want {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
}
