package control

import "testing"

// Release 0.3.0 refuses longer keys, so only a command that needs a later level may have them.
func TestOnlyASessionTokenMakesTheKeysOfARemoteLonger(t *testing.T) {
	c := RemotePut{Remote{Name: "far", URL: "https://host", Sealed: make([]byte, remoteSealedMax+1)}}
	if c.check() == nil {
		t.Error("long keys are accepted without a session token")
	}
	c.Remote.HasSessionToken = true
	if err := c.check(); err != nil {
		t.Error(err)
	}
}
