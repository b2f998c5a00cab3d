package remote

import (
	"strings"
	"testing"
)

func TestUnknownPartsOfALockAreNoticed(t *testing.T) {
	for more, unknown := range map[string]bool{"": false, "<EventHold>OFF</EventHold>": false, "<EventHold>ON</EventHold>": true} {
		store := answer(200, "<Retention><Mode>COMPLIANCE</Mode><RetainUntilDate>then</RetainUntilDate>"+more+"</Retention>")
		got, err := serve(t, store, store).Retention(t.Context(), "key", "1")
		if want := (Retention{Mode: "COMPLIANCE", Until: "then", Unknown: unknown}); err != nil || got != want {
			t.Errorf("%q: got %+v, %v, want %+v", more, got, err, want)
		}
	}
	store := answer(200, `<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention><Mode>COMPLIANCE</Mode>
		<DefaultEventHold><Days>1</Days></DefaultEventHold></DefaultRetention></Rule></ObjectLockConfiguration>`)
	lock, unknown, err := serve(t, store, store).objectLock(t.Context())
	omissions := strings.Join(Survey{UnknownLock: unknown}.Omissions(), "\n")
	if err != nil || lock == "" || !strings.Contains(omissions, "DefaultEventHold in the default retention is not copied") {
		t.Errorf("got the lock %q, the omissions %q and %v", lock, omissions, err)
	}
}
