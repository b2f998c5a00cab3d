package control

import (
	"net"
	"strings"

	"github.com/ais/ais"
)

// These checks refuse settings that would take the cluster out of its administrator's reach. They apply to new values
// only: a stored value still loads.

// valueMax is the longest value of a setting, in bytes.
const valueMax = 64 << 10

// checkProposed refuses a well-formed value that is unsafe in any cluster.
func checkProposed(name Name, value string) error {
	if len(value) > valueMax {
		return ais.NounErrorf(ais.Invalid, ais.NounConfig, "%s: value of %d bytes: at most %d", name, len(value), valueMax)
	}
	for domain := range strings.FieldsSeq(value) {
		last := domain[strings.LastIndexByte(domain, '.')+1:]
		if (name == S3Domain || name == S3WebsiteDomain) && last != "" && strings.Trim(last, "0123456789") == "" {
			return ais.NounErrorf(ais.Invalid, ais.NounConfig, "%s: %q ends in a number, so IP addresses would be taken for buckets", name, domain)
		}
	}
	return nil
}

// checkDomains refuses a bucket domain that contains a node's host name: all requests to that node would go to a bucket.
func (v *View) checkDomains(c ConfigSet) error {
	for _, name := range [...]Name{S3Domain, S3WebsiteDomain} {
		for domain := range strings.FieldsSeq(c.Values[string(name)]) {
			for _, n := range v.nodes.Nodes() {
				host, _, _ := net.SplitHostPort(n.Addresses.Public)
				if strings.HasSuffix(strings.ToLower(host), "."+domain) {
					return ais.NounErrorf(ais.Invalid, ais.NounConfig, "%s: the node address %s would be taken for a bucket: use a subdomain such as s3.%s", name, host, domain)
				}
			}
		}
	}
	return nil
}
