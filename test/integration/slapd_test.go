package integration

import (
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/go-ldap/ldap/v3"

	"github.com/ais/ais/test/testport"
)

const (
	ldapSuffix   = "dc=example,dc=com"
	ldapAdmin    = "cn=admin," + ldapSuffix
	ldapPassword = "the-bind-password"
)

// slapd is an OpenLDAP server. The password of each person is NAME-password; all but eve are in the group analysts.
type slapd struct {
	*ldap.Conn
	ldaps, startTLS, caFile string
	stop                    func()
}

func personDN(name string) string { return "uid=" + ldap.EscapeDN(name) + ",ou=people," + ldapSuffix }

func startSlapd(t *testing.T) *slapd {
	dir, port, certificate := t.TempDir(), testport.Take(t, 2), newTestCertificate(t)
	s := &slapd{ldaps: fmt.Sprint("ldaps://127.0.0.1:", port), startTLS: fmt.Sprint("ldap://127.0.0.1:", port+1), caFile: filepath.Join(dir, "cert.pem")}
	// With bind_anon_dn an empty password succeeds, as in Active Directory.
	settings := fmt.Sprintf(`include /etc/ldap/schema/core.schema
include /etc/ldap/schema/cosine.schema
include /etc/ldap/schema/inetorgperson.schema
pidfile %[1]s/pid
modulepath /usr/lib/ldap
moduleload back_mdb
TLSCertificateFile %[1]s/cert.pem
TLSCertificateKeyFile %[1]s/key.pem
security tls=1
allow bind_anon_dn
database mdb
dbnosync
directory %[1]s
suffix %[2]s
rootdn %[3]s
rootpw %[4]s
`, dir, ldapSuffix, ldapAdmin, ldapPassword)
	for name, text := range map[string]string{"cert.pem": certificate.cert, "key.pem": certificate.key, "slapd.conf": settings} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	startDaemon(t, "slapd", "-d", "none", "-f", filepath.Join(dir, "slapd.conf"), "-h", s.ldaps+" "+s.startTLS)
	eventually(t, readyMax, "slapd listens", func() (err error) {
		s.Conn, err = ldap.DialURL(s.ldaps, ldap.DialWithTLSConfig(&tls.Config{RootCAs: certificate.clientTrust.RootCAs}))
		return err
	})
	t.Cleanup(func() { _ = s.Close() }) // the server may be gone already

	s.stop = func() {
		text, err := os.ReadFile(filepath.Join(dir, "pid"))
		pid, _ := strconv.Atoi(strings.TrimSpace(string(text)))
		if err != nil || pid <= 0 || syscall.Kill(pid, syscall.SIGKILL) != nil {
			t.Errorf("cannot stop slapd with the pid %q: %v", text, err)
		}
	}

	err := s.Bind(ldapAdmin, ldapPassword)
	add := func(dn, class string, attributes map[string][]string) {
		entry := ldap.NewAddRequest(dn, nil)
		entry.Attribute("objectClass", []string{class})
		for name, values := range attributes {
			entry.Attribute(name, values)
		}
		err = errors.Join(err, s.Add(entry))
	}
	add(ldapSuffix, "domain", nil)
	add("ou=people,"+ldapSuffix, "organizationalUnit", nil)
	add("ou=groups,"+ldapSuffix, "organizationalUnit", nil)
	var members []string
	for _, name := range []string{"alice", "bob", "carol", "o(d*d)", "eve"} {
		add(personDN(name), "inetOrgPerson", map[string][]string{"cn": {name + " Example"}, "sn": {"Example"}, "ou": {"red"}, "userPassword": {name + "-password"}})
		if name != "eve" {
			members = append(members, personDN(name))
		}
	}
	add("cn=analysts,ou=groups,"+ldapSuffix, "groupOfNames", map[string][]string{"member": members})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// flags returns the flags of `ais identity add ldap` for this server, without rules.
func (s *slapd) flags() []string {
	return []string{"--ca-file", s.caFile, "--bind-dn", ldapAdmin, "--user-base", "ou=people," + ldapSuffix, "--group-base", "ou=groups," + ldapSuffix}
}
