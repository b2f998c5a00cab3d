//go:build linux

package minioserver

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/userinput"
)

const (
	defaultPort = 9000
	lookupMax   = 10 * time.Second // for all names of a line
	lookups     = 64               // at a time
)

// Network is what a host needs to find its entry on a line.
type Network interface {
	Lookup(ctx context.Context, host string) ([]netip.Addr, error)
	// Addresses returns those of the machine's interfaces.
	Addresses() ([]netip.Addr, error)
}

// SystemNetwork is the Network of this machine.
type SystemNetwork struct{}

// Lookup implements Network.
func (SystemNetwork) Lookup(ctx context.Context, host string) ([]netip.Addr, error) {
	return net.DefaultResolver.LookupNetIP(ctx, "ip", host)
}

// Addresses implements Network.
func (SystemNetwork) Addresses() (own []netip.Addr, _ error) {
	all, err := net.InterfaceAddrs()
	for _, a := range all {
		if prefix, err := netip.ParsePrefix(a.String()); err == nil {
			own = append(own, prefix.Addr())
		}
	}
	return own, err
}

// readHosts finds this node among the URLs of the line, and makes them the bootstrap list. address is --address, or "".
func (s *Server) readHosts(ctx context.Context, network Network, address string) error {
	wanted := endpoint{}
	if address != "" {
		port, err := portOf("--address", address)
		if err != nil {
			return err
		}
		wanted.host, _, _ = net.SplitHostPort(address)
		wanted.port = int(port)
	}
	for i := range s.line.entries {
		if e := &s.line.entries[i]; e.port == 0 {
			e.port = cmp.Or(wanted.port, defaultPort)
		}
	}
	all := s.line.endpoints()
	if err := s.checkHosts(all); err != nil {
		return err
	}
	if err := s.findSelf(ctx, network, all, wanted); err != nil {
		return err
	}
	for _, e := range all {
		s.Plan.Hosts = append(s.Plan.Hosts, e.String())
	}
	s.Node["advertise"] = s.self.host
	if len(all) > 1 {
		s.Node["bootstrap"] = strings.Join(s.Plan.Hosts, ",")
	}
	return nil
}

// checkHosts refuses several nodes that could not form a cluster.
func (s *Server) checkHosts(all []endpoint) error {
	if len(all) == 1 {
		return nil
	}
	local := slices.IndexFunc(all, endpoint.isLoopback)
	remote := slices.IndexFunc(all, func(e endpoint) bool { return !e.isLoopback() })
	if local >= 0 && remote >= 0 {
		return ais.Errorf(ais.Invalid, "the line names both %s and %s: name each host as the others reach it", all[local].host, all[remote].host)
	}
	if userinput.Variable(s.Getenv("AIS_CLUSTER_SECRET"))+userinput.Variable(s.Getenv("AIS_CLUSTER_SECRET_FILE")) == "" {
		return ais.Errorf(ais.Invalid, "the line has %d nodes, which need AIS_CLUSTER_SECRET or AIS_CLUSTER_SECRET_FILE. "+
			"Make a secret once, keep a copy, and set it on every host:\n\n  export AIS_CLUSTER_SECRET=$(openssl rand -hex 32)", len(all))
	}
	return nil
}

func (e endpoint) isLoopback() bool { return e.host == "localhost" || net.ParseIP(e.host).IsLoopback() }

// findSelf sets s.local to the nodes of this machine, and s.self to the one among them that wanted selects. A host is this
// machine if AIS_ADVERTISE names it, or else if it resolves to one of the machine's addresses.
func (s *Server) findSelf(ctx context.Context, network Network, all []endpoint, wanted endpoint) error {
	own, err := network.Addresses()
	if err != nil {
		return ais.Errorf(ais.Unavailable, "list the addresses of this machine: %w", err)
	}
	found := lookUpAll(ctx, network, append(slices.Clone(all), wanted))
	advertised := strings.ToLower(userinput.Variable(s.Getenv("AIS_ADVERTISE")))
	isOwn := func(a netip.Addr) bool { return a.IsLoopback() || slices.Contains(own, a) }
	isWanted := func(a netip.Addr) bool { return slices.Contains(found[wanted.host].addresses, a) }
	var candidates []endpoint
	for _, e := range all {
		addresses := found[e.host].addresses
		if e.host != advertised && (advertised != "" || !slices.ContainsFunc(addresses, isOwn)) {
			continue
		}
		s.local = append(s.local, e)
		if wanted.port == 0 || wanted.port == e.port {
			candidates = append(candidates, e)
		}
	}
	bound := slices.DeleteFunc(slices.Clone(candidates), func(e endpoint) bool { return !slices.ContainsFunc(found[e.host].addresses, isWanted) })
	if len(bound) > 0 {
		candidates = bound
	}
	switch {
	case len(candidates) == 1:
		s.self = candidates[0]
		return nil
	case len(candidates) > 1:
		return ais.Errorf(ais.Invalid, "this machine is %s of the line: choose one of them, as in --address %s", candidates, candidates[0])
	case len(s.local) > 0:
		return ais.Errorf(ais.Invalid, "--address has the port %d, but on the line this machine is %s: use the same port in both", wanted.port, s.local)
	case advertised != "":
		return ais.Errorf(ais.Invalid, "AIS_ADVERTISE is %s, but the line has only %s: name one of its hosts, or remove the variable", advertised, all)
	}
	return notOnLine(all, found, own)
}

// resolved is the outcome of a lookup.
type resolved struct {
	addresses []netip.Addr
	err       error
}

// lookUpAll resolves each host once.
func lookUpAll(ctx context.Context, network Network, all []endpoint) map[string]resolved {
	ctx, cancel := context.WithTimeout(ctx, lookupMax)
	defer cancel()
	var hosts []string
	for _, e := range all {
		if e.host != "" && !slices.Contains(hosts, e.host) {
			hosts = append(hosts, e.host)
		}
	}
	results := flow.Map(len(hosts), lookups, func(i int) (r resolved) {
		r.addresses, r.err = network.Lookup(ctx, hosts[i])
		for j, a := range r.addresses {
			r.addresses[j] = a.Unmap()
		}
		return r
	})
	found := map[string]resolved{}
	for i, host := range hosts {
		found[host] = results[i]
	}
	return found
}

// notOnLine says what was tried. The error is Unavailable, because a name or an address may come later in a boot.
func notOnLine(all []endpoint, found map[string]resolved, own []netip.Addr) error {
	var tried []string
	for _, e := range all {
		text := fmt.Sprintf("  %s is %s", e.host, found[e.host].addresses)
		if err := found[e.host].err; err != nil {
			text = fmt.Sprintf("  %s does not resolve: %v", e.host, err)
		}
		tried = append(tried, text)
	}
	return ais.Errorf(ais.Unavailable, "this machine is not on the line. It has the addresses %s, but\n\n%s\n\n"+
		"Add it to the line. If it is there under a translated address, set AIS_ADVERTISE to that host", own, strings.Join(slices.Compact(tried), "\n"))
}

// checkScheme refuses URLs that the public port would not answer.
func (s *Server) checkScheme() error {
	hasCertificate := s.Node["tls-cert"]+s.Getenv("AIS_TLS_CERT") != ""
	switch {
	case s.line.scheme == "https" && !hasCertificate:
		return ais.Errorf(ais.Invalid, "the line has https URLs, but there is no certificate: put public.crt and private.key into ~/.minio/certs, or name their directory with --certs-dir")
	case s.line.scheme == "http" && hasCertificate:
		return ais.Errorf(ais.Invalid, "the line has http URLs, but the server has a certificate: write https://")
	}
	return nil
}
