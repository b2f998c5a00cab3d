package identity_test

import (
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/proxy/identity"
)

const (
	domainDN      = "DC=corp,DC=test"
	aliceDN       = "CN=Alice,OU=People," + domainDN
	namesakeDN    = "CN=Alice,OU=Guests,OU=People," + domainDN
	domainUsersDN = "CN=Domain Users,CN=Users," + domainDN
	domainSID     = "\x01\x05\x00\x00\x00\x00\x00\x05\x15\x00\x00\x00(*)\\\xff\xfe\x80\x01\x02\x03\x04\x05"
)

// joinDomain makes corp a directory with one rule.
func joinDomain(r *rig, match string) *ldapServer {
	s := serveLDAP(r, map[string]attributes{
		aliceDN: {"sAMAccountName": "alice", "userPrincipalName": "a.smith@mail.test", "msDS-PrincipalName": `CORP\alice`, "employeeType": "staff",
			"objectSid": domainSID + "\x50\x04\x00\x00", "primaryGroupID": "513", "userAccountControl": "512", "accountExpires": "9223372036854775807"},
		namesakeDN:               {},
		domainUsersDN:            {"cn": "Domain Users", "objectSid": domainSID + "\x01\x02\x00\x00"},
		"CN=Admins," + domainDN:  {"cn": "Domain Admins", "objectSid": domainSID + "\x00\x02\x00\x00"},
		"CN=Readers," + domainDN: {"cn": "Readers", "member": domainUsersDN},
	})
	claim, pattern, _ := strings.Cut(match, "=")
	r.define(func(p *control.Provider) {
		p.ProviderSettings = control.ProviderSettings{Kind: "ldap", URL: s.url, CA: p.CA, UserBase: "OU=People," + domainDN, UserAttribute: "sAMAccountName",
			UserFilter: "(employeeType=staff)", GroupBase: domainDN, GroupFilter: "(member:1.2.840.113556.1.4.1941:={dn})",
			Rules: []control.ProviderRule{{Match: map[string]string{claim: pattern}, Policies: []string{"readonly"}}}}
	}, "")
	return s
}

// wantLogon checks whether a name and a password sign in as alice.
func (r *rig) wantLogon(name, password string, want bool) *identity.Session {
	r.t.Helper()
	s, err := r.SignIn(r.t.Context(), identity.Proof{Username: name, Password: password}, identity.Terms{})
	if want && (err != nil || s.User() != "corp:alice") || !want && !ais.IsKind(err, ais.Denied) {
		r.t.Fatalf("%s: got %v, want signed in as alice: %t", name, err, want)
	}
	return s
}

func TestLogonNames(t *testing.T) {
	r := newRig(t)
	s := joinDomain(r, "employeeType=*")
	for name, want := range map[string]bool{"alice": true, `corp\ALICE`: true, "alice@corp.test": true, "a.smith@mail.test": true,
		`OTHER\alice`: false, "alice@other.test": false, `CORP\`: false, `CORP\*`: false, "@corp.test": false} {
		r.wantLogon(name, aliceDN, want)
		r.wantLogon(name, "wrong", false)
	}
	s.set(namesakeDN, "sAMAccountName", "alice")
	s.set(namesakeDN, "userPrincipalName", "guest@mail.test")
	for _, kind := range []string{"guest", "staff"} { // outside and inside the user filter
		s.set(namesakeDN, "employeeType", kind)
		r.wantLogon("guest@mail.test", namesakeDN, false)
		r.wantLogon("guest@mail.test", aliceDN, false)
	}
}

func TestPrimaryGroup(t *testing.T) {
	for match, want := range map[string]bool{"groups=domain users": true, "memberOf=" + domainUsersDN: true, "groups=Readers": true,
		"groups=Domain Admins": false, "groups=*": false} {
		t.Run(match, func(t *testing.T) {
			r := newRig(t)
			joinDomain(r, match)
			r.wantLogon("alice", aliceDN, want)
		})
	}
}

func TestAccountStates(t *testing.T) {
	for _, c := range []struct {
		attribute, value string
		stays            bool
		returns          bool // if the directory accepts the password
	}{
		{"userAccountControl", "514", false, false},
		{"userAccountControl", "66048", true, true},
		{"accountExpires", "132223104000000000", false, false}, // 2020
		{"accountExpires", "189025920000000000", true, true},   // 2200
		{"accountExpires", "0", true, true},
		{"msDS-User-Account-Control-Computed", "16", false, true},
		{"pwdAccountLockedTime", "000001010000Z", false, false},
		{"pwdAccountLockedTime", "20200101000000Z", false, true},
		{"pwdEndTime", "20200101000000Z", false, false},
		{"pwdEndTime", "22000101000000Z", true, true},
		{"pwdStartTime", "22000101000000Z", false, false},
	} {
		t.Run(c.attribute+"="+c.value, func(t *testing.T) {
			r := newRig(t)
			s := joinDomain(r, "groups=Domain Users")
			session := r.wantLogon("alice@corp.test", aliceDN, true)
			s.set(aliceDN, c.attribute, c.value)
			if err := r.RecheckNow(t.Context(), r.view().Providers()[0]); err != nil {
				t.Fatal(err)
			}
			if _, got := r.people.Login(session.Login.Key); got != c.stays {
				t.Errorf("signed in after the recheck: got %t, want %t", got, c.stays)
			}
			r.wantLogon("alice", aliceDN, c.returns)
		})
	}
}
