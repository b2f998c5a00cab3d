package cli

import (
	"cmp"
	"fmt"
	"net"
	"net/netip"
	"runtime"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cli/internal/minio/minioserver"
	"github.com/ais/ais/internal/textfile"
)

// connection is the cluster that a command talks to, and the keys that it signs with.
type connection struct {
	endpoint             string
	caCert               string // file; "": the system's CAs
	accessKey, secretKey string // never from the command line, which other users can read
	sessionToken         string // of temporary credentials
	bearerToken          string // replaces the keys

	// Where the values came from, for error messages. Both are empty until resolve has succeeded.
	endpointFrom, keysFrom string
}

const (
	environmentKeysName = "AIS_ACCESS_KEY and AIS_SECRET_KEY"
	tokenVariable       = "AIS_AUTHN_TOKEN" // the name that AIStore's clients read
)

// resolve fills g.connection from the flags, the environment and the profiles. The first that applies is used:
//
//  1. the profile named by --profile
//  2. the profile named by AIS_PROFILE, or the keys in the environment; to have both is an error
//  3. the bearer token in the environment
//  4. the default profile
//  5. the root key in the environment, as a node's container has it
//
// The keys of a profile go to another endpoint than its own only if both --profile and --endpoint are given.
func (g *globals) resolve() error {
	if g.endpointFrom != "" {
		return nil
	}
	for _, name := range []string{"profile", "endpoint"} {
		if f := g.flags.Lookup(name); f.Changed && strings.TrimSpace(f.Value.String()) == "" {
			return usagef("--%s is empty", name) // probably an unset shell variable: do not fall back on another cluster
		}
	}
	keys := g.keyVariable()
	name := cmp.Or(g.profileFlag, g.getenv("AIS_PROFILE"))
	switch {
	case g.profileFlag != "":
	case keys != "" && name != "":
		return usagef("both AIS_PROFILE and %s are set: unset one of them, or choose the profile with --profile", keys)
	case keys != "":
		return g.useEnvironment()
	case name == "" && g.getenv(tokenVariable)+g.getenv(tokenVariable+"_FILE") != "":
		return g.useToken()
	}
	file, err := g.profiles()
	if err != nil {
		return err
	}
	if name = cmp.Or(name, file.Default); name == "" {
		return g.useRootVariables()
	}
	p, err := file.get(name)
	if err != nil {
		return err
	}
	return g.useProfile(name, p)
}

// environmentEndpoint returns a connection without credentials.
func (g *globals) environmentEndpoint(keysFrom string) connection {
	c := connection{caCert: g.givenCACert(), keysFrom: keysFrom}
	if c.endpoint, c.endpointFrom = g.givenEndpoint(); c.endpoint == "" {
		c.endpoint, c.endpointFrom = defaultEndpoint, "the built-in default"
	}
	c.endpoint = endpointURL(c.endpoint, c.caCert != "")
	return c
}

func (g *globals) useToken() error {
	token, err := g.secretVariable(tokenVariable)
	if err != nil {
		return err
	}
	token = strings.TrimSpace(token)
	if token == "" || strings.ContainsFunc(token, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return usagef("%s does not hold a token: create one with 'ais key token'", tokenVariable)
	}
	g.connection = g.environmentEndpoint(tokenVariable)
	g.bearerToken = token
	return nil
}

func (g *globals) useEnvironment() (err error) {
	c := g.environmentEndpoint(environmentKeysName)
	if c.accessKey, c.secretKey, err = g.environmentKeys(); err != nil {
		return err
	}
	if c.sessionToken, err = g.secretVariable("AIS_SESSION_TOKEN"); err != nil {
		return err
	}
	g.connection = c
	return nil
}

// useRootVariables leaves the keys empty if no pair of variables is complete.
func (g *globals) useRootVariables() error {
	key, err := minioserver.ReadRootKey(g.getenv, minioserver.DockerSecrets)
	if err != nil {
		return usageError{err}
	}
	if key.User == "" {
		return g.useEnvironment()
	}
	g.connection = g.environmentEndpoint(key.Variables[0] + " and " + key.Variables[1])
	g.accessKey, g.secretKey = key.User, key.Password
	return nil
}

func (g *globals) useProfile(name string, p profile) error {
	from := fmt.Sprintf("profile %q", name)
	c := connection{endpoint: endpointURL(p.Endpoint, p.CACert != ""), caCert: p.CACert, accessKey: p.AccessKey, secretKey: p.SecretKey,
		sessionToken: p.SessionToken, endpointFrom: from, keysFrom: from}
	if end, err := time.Parse(time.RFC3339, p.Expires); err == nil && time.Now().After(end) {
		return ais.NounErrorf(ais.Denied, ais.NounUser, "the sign-in of %s has expired: run 'ais login --profile %s'", from, name)
	}
	if g.flags.Changed("ca-cert") {
		c.caCert = g.caCertFlag
	}
	other, otherFrom := g.givenEndpoint()
	if other != "" {
		other = endpointURL(other, strings.HasPrefix(c.endpoint, "https:") || c.caCert != "")
	}
	switch {
	case g.profileFlag != "" && g.endpointFlag != "":
		c.endpoint, c.endpointFrom = other, otherFrom
	case g.profileFlag == "" && other != "" && !strings.EqualFold(other, c.endpoint):
		return usagef("no access key for %s (from %s): %s is for %s; set AIS_ACCESS_KEY and AIS_SECRET_KEY, "+
			"or use the profile's keys there with --profile %s --endpoint %s", other, otherFrom, from, c.endpoint, name, other)
	}
	g.connection = c
	return nil
}

// profiles reads the user's profile file.
func (g *globals) profiles() (*profileFile, error) {
	f, err := readProfiles(profilePath(runtime.GOOS, g.getenv))
	if err == nil && f.exposed {
		notice(g.warnings, "warning: other users have access to the secret keys in %s; restrict it with chmod 600", f.path)
	}
	if err == nil && f.Default != "" && f.has(f.Default) != nil {
		notice(g.warnings, "warning: the default in %s, %q, is not a profile; select one with 'ais profile use'", f.path, f.Default)
	}
	return f, err
}

// givenEndpoint returns the endpoint from the flag or the environment, and which of them it was.
func (g *globals) givenEndpoint() (endpoint, from string) {
	if g.endpointFlag != "" {
		return g.endpointFlag, "--endpoint"
	}
	return strings.TrimSpace(g.getenv("AIS_ENDPOINT")), "AIS_ENDPOINT"
}

func (g *globals) givenCACert() string {
	if g.flags.Changed("ca-cert") {
		return g.caCertFlag
	}
	return g.getenv("AIS_CA_CERT")
}

// keyVariable returns the name of a variable that supplies a key, or "" if none is set.
func (g *globals) keyVariable() string {
	for _, name := range []string{"AIS_ACCESS_KEY", "AIS_SECRET_KEY", "AIS_ACCESS_KEY_FILE", "AIS_SECRET_KEY_FILE"} {
		if g.getenv(name) != "" {
			return name
		}
	}
	return ""
}

// environmentKeys returns the keys in the environment. Either may be empty.
func (g *globals) environmentKeys() (accessKey, secretKey string, err error) {
	if accessKey, err = g.secretVariable("AIS_ACCESS_KEY"); err != nil {
		return "", "", err
	}
	secretKey, err = g.secretVariable("AIS_SECRET_KEY")
	return accessKey, secretKey, err
}

// secretVariable returns the value of a variable, or the content of the file that NAME_FILE names.
func (g *globals) secretVariable(name string) (string, error) {
	value, file := g.getenv(name), g.getenv(name+"_FILE")
	if file == "" {
		return value, nil
	}
	if value != "" {
		return "", usagef("both %s and %s_FILE are set: unset one of them", name, name)
	}
	value, err := textfile.ReadSecret(file)
	if err != nil {
		return "", usagef("%s_FILE: %w", name, err)
	}
	return value, nil
}

// checkKeys names the key that is missing, if any.
func (c *connection) checkKeys() error {
	message := ""
	switch {
	case c.bearerToken != "":
		return nil
	case c.accessKey == "" && c.secretKey == "":
		message = "no access key: set AIS_ACCESS_KEY and AIS_SECRET_KEY ('ais dev' writes them to DIR/env: source it), " +
			"or use a profile (see 'ais profile --help')"
	case c.accessKey == "":
		message = "no access key: the environment has only the secret key; set AIS_ACCESS_KEY or AIS_ACCESS_KEY_FILE too"
	case c.secretKey == "":
		message = "no secret key: the environment has only the access key; set AIS_SECRET_KEY or AIS_SECRET_KEY_FILE too"
	default:
		return nil
	}
	return ais.NounErrorf(ais.Denied, ais.NounKey, "%s", message)
}

// endpointURL completes HOST:PORT or HOST to a URL. The port defaults to that of a node, and the scheme is https if
// secure is set or the port is 443. It leaves the rejection of a malformed endpoint to the client.
func endpointURL(endpoint string, secure bool) string {
	endpoint = strings.TrimSpace(endpoint)
	if scheme, rest, ok := strings.Cut(endpoint, "://"); ok {
		return strings.ToLower(scheme) + "://" + strings.TrimSuffix(rest, "/")
	}
	endpoint = strings.TrimSuffix(endpoint, "/")
	host, port, err := net.SplitHostPort(endpoint)
	if err != nil {
		host, port = strings.Trim(endpoint, "[]"), defaultPort
	}
	if _, err := netip.ParseAddr(host); err != nil && strings.ContainsAny(host, ":/") {
		return endpoint
	}
	scheme := "http://"
	if secure || port == "443" {
		scheme = "https://"
	}
	return scheme + net.JoinHostPort(cmp.Or(host, "127.0.0.1"), port)
}
