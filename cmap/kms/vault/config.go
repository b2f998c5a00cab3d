package vault

import (
	"net/netip"
	"net/url"
	"regexp"
	"strings"

	"github.com/ais/ais"
)

// Config is the node settings that begin with "vault-". It holds no secret. The zero value means no Vault.
type Config struct {
	Address      string
	CAFile       string // "": the system's certificates
	Namespace    string
	TransitMount string // "": transit
	AuthMount    string // "": approle or kubernetes

	// Exactly one of the three logins is set.
	TokenFile                           string
	RoleID, SecretIDFile                string
	KubernetesRole, KubernetesTokenFile string
}

var mountPath = regexp.MustCompile(`^/?(\w[\w.@+-]*(/|$))*$`)

// Validate reads no file and makes no call. Its errors name the setting.
func (c Config) Validate() error {
	if c == (Config{}) {
		return nil
	}
	u, err := url.Parse(c.Address)
	if err != nil || u.Hostname() == "" || u.User != nil || strings.ContainsAny(c.Address, "?#") {
		return ais.Errorf(ais.Invalid, "vault-address: give a URL such as https://vault.example.com:8200, without a password or query")
	}
	if !secure(u) {
		return ais.Errorf(ais.Invalid, "vault-address %q: use https, because keys travel over this connection; http is accepted only for loopback", c.Address)
	}
	if c.CAFile != "" && u.Scheme != "https" {
		return ais.Errorf(ais.Invalid, "vault-ca-file is set, but vault-address is not https")
	}
	for _, p := range [...][2]string{{"namespace", c.Namespace}, {"transit-mount", c.TransitMount}, {"auth-mount", c.AuthMount}} {
		if !mountPath.MatchString(p[1]) {
			return ais.Errorf(ais.Invalid, "vault-%s %q: give a path such as team/storage", p[0], p[1])
		}
	}
	return c.validateLogin()
}

func (c Config) validateLogin() error {
	logins := 0
	for _, given := range [...]string{c.TokenFile, c.RoleID, c.KubernetesRole} {
		if given != "" {
			logins++
		}
	}
	switch {
	case (c.RoleID == "") != (c.SecretIDFile == ""):
		return ais.Errorf(ais.Invalid, "only one of vault-role-id and vault-secret-id-file is set: set both or neither")
	case logins != 1:
		return ais.Errorf(ais.Invalid, "set exactly one of vault-token-file, vault-role-id and vault-kubernetes-role")
	case c.KubernetesTokenFile != "" && c.KubernetesRole == "":
		return ais.Errorf(ais.Invalid, "vault-kubernetes-token-file needs vault-kubernetes-role")
	case c.AuthMount != "" && c.TokenFile != "":
		return ais.Errorf(ais.Invalid, "vault-auth-mount has no effect with vault-token-file: remove it")
	}
	return nil
}

func secure(u *url.URL) bool {
	ip, _ := netip.ParseAddr(u.Hostname()) // a name gives the zero address
	return u.Scheme == "https" || u.Scheme == "http" && (ip.IsLoopback() || u.Hostname() == "localhost")
}
