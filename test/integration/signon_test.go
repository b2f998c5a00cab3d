package integration

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/api/client"
)

// testSignOnUser follows the credentials of the directory's user carol.
func testSignOnUser(t *testing.T, n *node, admin func(*testing.T, string, ...string) string) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	connect := func(o client.Options) *client.Client {
		o.Endpoint = n.url()
		c, err := client.New(o)
		check(err)
		t.Cleanup(func() { c.Close() })
		return c
	}
	signIn := func() *client.Client {
		v := signInAs(t, n, "carol")
		return connect(client.Options{AccessKey: v.AccessKeyID, Secret: v.SecretAccessKey, SessionToken: v.SessionToken})
	}
	session := signIn()
	token, err := session.Token(t.Context(), 48*time.Hour)
	check(err)
	key, err := session.CreateAccessKey(t.Context(), client.AccessKeyCreate{})
	check(err)
	if tomorrow := time.Now().Add(24 * time.Hour); token.Expires.After(tomorrow) || key.Expires.Before(tomorrow) {
		t.Errorf("the token ends at %s and the key at %s, want the end of the sign-in and key_max", token.Expires, key.Expires)
	}
	key, err = session.RotateAccessKey(t.Context(), key.AccessKey, client.AccessKeyRotation{})
	check(err)
	all := map[string]*client.Client{"session": session, "token": connect(client.Options{BearerToken: token.Token}),
		"key": connect(client.Options{AccessKey: key.AccessKey, Secret: key.SecretKey})}
	if _, err := all["key"].CreateAccessKey(t.Context(), client.AccessKeyCreate{Expires: new(key.Expires.Add(time.Millisecond))}); err == nil {
		t.Error("a key has prolonged itself")
	}
	after := func(works bool, command ...string) {
		t.Helper()
		admin(t, "", command...)
		for name, c := range all {
			eventually(t, hangMax, "the "+name+" follows "+strings.Join(command, " "), func() error {
				_, err := c.Put(t.Context(), "carols", "a", strings.NewReader("x"), 1, nil)
				if works && err != nil || !works && !ais.IsKind(err, ais.Denied) {
					return errors.Join(errors.New("unexpected result"), err)
				}
				return nil
			})
		}
	}
	admin(t, "", "bucket", "create", "carols")
	after(true, "bucket", "props", "carols", "owner=staff:CAROL")
	after(true, "user", "set", "staff:carol", "--quota-objects", "1") // it is skipped with a warning
	after(false, "user", "disable", "staff:carol Example")
	if _, body := askSTS(t, n, "carol", "carol-password"); !strings.Contains(body, "disabled") {
		t.Errorf("the sign-in of a disabled user: got %s", body)
	}
	after(true, "user", "enable", "staff:carol")
	after(false, "identity", "revoke", "staff:Carol")
	if got := admin(t, "", "user", "ls"); !strings.Contains(got, "carol Example") || strings.Contains(got, key.AccessKey) {
		t.Errorf("got %s, want carol without her key", got)
	}

	admin(t, "", "user", "rm", "staff:carol")
	all = map[string]*client.Client{"next holder of the name": signIn()}
	after(false, "user", "show", "staff:carol")
	after(true, "bucket", "props", "carols", "owner=staff:carol")
}
