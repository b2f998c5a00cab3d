package identity_test

import (
	"crypto/tls"
	"net"
	"slices"
	"strings"
	"sync"

	ber "github.com/go-asn1-ber/asn1-ber"
	"github.com/go-ldap/ldap/v3"
)

type attributes = map[string]string

// ldapServer imitates a directory. The password of each entry is its DN. A line break separates the values of an
// attribute, and a search fails if it finds an entry with the attribute "fails".
type ldapServer struct {
	url string

	mu      sync.Mutex
	entries map[string]attributes // by DN
}

func serveLDAP(r *rig, entries map[string]attributes) *ldapServer {
	listener, err := tls.Listen("tcp", "127.0.0.1:0", &tls.Config{Certificates: r.issuer.TLS.Certificates})
	if err != nil {
		r.t.Fatal(err)
	}
	s := &ldapServer{url: "ldaps://" + listener.Addr().String(), entries: entries}
	var children sync.WaitGroup
	children.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			children.Go(func() { s.serve(conn) })
		}
	})
	r.t.Cleanup(func() {
		_ = listener.Close()
		children.Wait()
	})
	return s
}

func (s *ldapServer) set(dn, attribute, value string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.entries[dn][attribute] = value
}

func (s *ldapServer) serve(conn net.Conn) {
	defer func() { _ = conn.Close() }()
	for {
		request, err := ber.ReadPacket(conn)
		if err != nil {
			return
		}
		for _, reply := range s.answer(request.Children[1]) {
			_, _ = conn.Write(compose(ber.ClassUniversal, ber.TagSequence, request.Children[0], reply).Bytes()) // the next read fails too
		}
	}
}

func (s *ldapServer) answer(operation *ber.Packet) (replies []*ber.Packet) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if operation.Tag == ldap.ApplicationBindRequest {
		if part(operation, 1) != part(operation, 2) {
			return append(replies, outcome(ldap.ApplicationBindResponse, ldap.LDAPResultInvalidCredentials))
		}
		delete(s.entries[part(operation, 1)], "pwdAccountLockedTime") // as OpenLDAP does when a lockout has passed
		return append(replies, outcome(ldap.ApplicationBindResponse, ldap.LDAPResultSuccess))
	}
	for dn, entry := range s.entries {
		if !strings.HasSuffix(strings.ToLower(dn), strings.ToLower(part(operation, 0))) || !s.matches(entry, operation.Children[6]) {
			continue
		}
		if entry["fails"] != "" {
			return append(replies, outcome(ldap.ApplicationSearchResultDone, ldap.LDAPResultUnavailable))
		}
		list := ber.NewSequence("")
		for _, wanted := range operation.Children[7].Children {
			if value, ok := entry[wanted.Data.String()]; ok {
				values := compose(ber.ClassUniversal, ber.TagSet)
				for one := range strings.SplitSeq(value, "\n") {
					values.AppendChild(octets(one))
				}
				list.AppendChild(compose(ber.ClassUniversal, ber.TagSequence, wanted, values))
			}
		}
		replies = append(replies, compose(ber.ClassApplication, ldap.ApplicationSearchResultEntry, octets(dn), list))
	}
	return append(replies, outcome(ldap.ApplicationSearchResultDone, ldap.LDAPResultSuccess))
}

func (s *ldapServer) matches(entry attributes, filter *ber.Packet) bool {
	switch filter.Tag {
	case ldap.FilterAnd:
		return !slices.ContainsFunc(filter.Children, func(f *ber.Packet) bool { return !s.matches(entry, f) })
	case ldap.FilterOr:
		return slices.ContainsFunc(filter.Children, func(f *ber.Packet) bool { return s.matches(entry, f) })
	case ldap.FilterEqualityMatch:
		values := strings.Split(entry[part(filter, 0)], "\n")
		return slices.ContainsFunc(values, func(value string) bool { return strings.EqualFold(value, part(filter, 1)) })
	case ldap.FilterExtensibleMatch: // nested membership
		member := entry["member"]
		return member == part(filter, 2) || member != "" && s.matches(s.entries[member], filter)
	}
	return filter.Tag == ldap.FilterPresent
}

func part(p *ber.Packet, i int) string { return p.Children[i].Data.String() }

func octets(text string) *ber.Packet {
	return ber.NewString(ber.ClassUniversal, ber.TypePrimitive, ber.TagOctetString, text, "")
}

func compose(class ber.Class, tag ber.Tag, children ...*ber.Packet) *ber.Packet {
	p := ber.Encode(class, ber.TypeConstructed, tag, nil, "")
	for _, child := range children {
		p.AppendChild(child)
	}
	return p
}

func outcome(tag ber.Tag, code int) *ber.Packet {
	return compose(ber.ClassApplication, tag, ber.NewInteger(ber.ClassUniversal, ber.TypePrimitive, ber.TagEnumerated, code, ""), octets(""), octets(""))
}
