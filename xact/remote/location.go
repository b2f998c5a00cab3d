package remote

import (
	"net/url"
	"strconv"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
)

// Location is a bucket of a remote, and optionally a key prefix in it.
type Location struct{ Remote, Bucket, Prefix string }

// ParseLocation reads NAME/BUCKET[/PREFIX].
func ParseLocation(text string) (Location, error) {
	var at Location
	at.Remote, at.Bucket, _ = strings.Cut(text, "/")
	at.Bucket, at.Prefix, _ = strings.Cut(at.Bucket, "/")
	if at.Bucket == "" || control.CheckRemoteName(at.Remote) != nil {
		return at, invalid("%.100q does not name a remote bucket: write REMOTE/BUCKET", text)
	}
	if !validBucket(at.Bucket) {
		return at, invalid("remote bucket %.100q: a name has 3 to 63 letters, digits and the signs . - _ :, with a letter or digit at each end", at.Bucket)
	}
	return at, nil
}

// validBucket admits more than ais.CheckBucketName, because other stores do.
func validBucket(name string) bool {
	const signs = ".-_:"
	return len(name) >= ais.BucketMin && len(name) <= ais.BucketMax && strings.Trim(name, signs) == name &&
		strings.Trim(name, signs+"0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ") == ""
}

// String returns the text that ParseLocation reads, which is also a reference for control.View.RemoteUsers.
func (l Location) String() string {
	if l.Prefix == "" {
		return l.Remote + "/" + l.Bucket
	}
	return l.Remote + "/" + l.Bucket + "/" + l.Prefix
}

// NormalizeURL returns the address of a remote as it is stored.
func NormalizeURL(text string) (string, error) {
	u, err := parseURL(text)
	if err != nil {
		return "", err
	}
	return u.String(), nil
}

// parseURL reads the address of a remote. Its errors do not quote the text, which may contain keys.
func parseURL(text string) (*url.URL, error) {
	u, err := url.Parse(strings.TrimSpace(text))
	switch {
	case strings.Contains(text, "@"):
		return nil, invalid("the URL must not contain keys: give only the scheme, host and port")
	case err != nil, u.Scheme != "http" && u.Scheme != "https", u.Hostname() == "":
		return nil, invalid("the URL must have the form http://HOST[:PORT] or https://HOST[:PORT]")
	case strings.Trim(u.Path, "/") != "" || u.RawQuery != "" || u.Fragment != "":
		return nil, invalid("the URL must not contain a bucket, path or query: give only the scheme, host and port")
	}
	if port, err := strconv.ParseUint(u.Port(), 10, 16); u.Port() != "" && (err != nil || port == 0) {
		return nil, invalid("the port of the URL must be between 1 and 65535")
	}
	return &url.URL{Scheme: u.Scheme, Host: strings.ToLower(strings.TrimSuffix(u.Host, ":"))}, nil
}

func invalid(format string, args ...any) error {
	return ais.NounErrorf(ais.Invalid, control.NounRemote, format, args...)
}
