package bugreport

import "testing"

func TestRedact(t *testing.T) {
	for text, want := range map[string]string{
		`a=https://ann:p@ss@host:1/secret b=http://[::1]?secret`: `a=https://host:1 b=http://[::1]`,
		`{"e": "Post \"http://host/a@b?c\u0026secret\": EOF"}`:   `{"e": "Post \"http://host\": EOF"}`,
		`["ldaps://host/a\\secret", "/srv/ais"]`:                 `["ldaps://host", "/srv/ais"]`,
	} {
		if got := string(redact([]byte(text))); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
