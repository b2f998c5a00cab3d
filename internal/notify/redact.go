package notify

import (
	"errors"
	"net/url"
	"slices"
	"strings"

	"github.com/ais/ais"
)

// redacted replaces a secret.
const redacted = "REDACTED"

// Redact hides the credentials and queries in a list of webhooks. With namesOnly it hides the URLs entirely.
func Redact(text string, namesOnly bool) string {
	hooks := strings.Fields(text)
	for i, hook := range hooks {
		name, address, _ := strings.Cut(hook, "=")
		u, err := url.Parse(address)
		if err != nil || namesOnly {
			hooks[i] = name + "=" + redacted
			continue
		}
		if u.User != nil {
			u.User = url.User(redacted)
		}
		if u.RawQuery != "" {
			u.RawQuery = redacted
		}
		hooks[i] = name + "=" + u.String()
	}
	return strings.Join(hooks, " ")
}

// Unredact restores the webhooks in text that are unchanged output of Redact(current), so that a list can be read,
// edited and written back.
func Unredact(text, current string) (string, error) {
	hooks, known := strings.Fields(text), strings.Fields(current)
	for i, hook := range hooks {
		if !strings.Contains(hook, redacted) {
			continue
		}
		k := slices.IndexFunc(known, func(old string) bool { return Redact(old, false) == hook })
		if k < 0 {
			return "", ais.Errorf(ais.Invalid, "webhook %d contains %s: give its full URL", i+1, redacted)
		}
		hooks[i] = known[k]
	}
	return strings.Join(hooks, " "), nil
}

// withoutURL removes the URL, which may hold a token, from an HTTP client's error.
func withoutURL(err error) error {
	if e, ok := errors.AsType[*url.Error](err); ok {
		return e.Err
	}
	return err
}
