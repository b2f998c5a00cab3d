package node

import (
	"log/slog"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/nodedir"
	"github.com/ais/ais/internal/machine"
	"github.com/ais/ais/internal/resources"
)

// Config is all that a node is told when it starts. What can be changed while it runs is in the
// control state instead. Start from Default; Validate fills what follows from the rest.
type Config struct {
	Dir        string    // the node's own state
	Roles      ais.Roles //
	Listen     string    // host:port of S3 and REST
	Cluster    string    // host:port of the traffic between nodes; "" is Listen's host, port + 1
	Gossip     string    // host:port of gossip; "" is Listen's host, port + 2
	Admin      string    // host:port of metrics, health, profiles; "" is Listen's host, port + 3
	Advertise  string    // host at which other machines reach this one; "" is that of each address
	Mountpaths []string  // where objects lie, on a node that is a target; none is Dir/mountpath

	// CapacityMountpaths are further mountpaths, which join the capacity pool if they are new.
	CapacityMountpaths []string

	// IndexDir is an existing directory for the indexes of all mountpaths. "": each is on its mountpath.
	IndexDir string
	// Memory is the node's budget in bytes. 0: three quarters of the cgroup's limit, or else half of the machine's memory.
	// The limit of the Go runtime is the caller's to set.
	Memory int64

	// ISCSIPortal and ISCSIAccess are the host:port of the iSCSI listeners. "" turns one off, unless ISCSI is set: then
	// they are Listen's host with port + 4 (on a proxy) and port + 5.
	ISCSI                    bool
	ISCSIPortal, ISCSIAccess string
	// ClusterAdvertise replaces Advertise for the cluster and gossip ports.
	ClusterAdvertise string
	// ISCSIAdvertise is the host:port at which initiators reach the portal, if that is not this node's own address.
	ISCSIAdvertise string

	// Console is the host:port of a further public port, which opens the console. "": the console is only at
	// /_console/ of Listen. ConsoleOff: there is no console.
	Console string
	// PublicMetrics serves the metrics on the public port without a key, at MinIO's paths.
	PublicMetrics bool

	// TLSCert and TLSKey are PEM files with the certificate of the public port and its key. Both "": plain HTTP.
	TLSCert, TLSKey string
	// TLSFolders each hold a public.crt and a private.key, for the names that TLSCert lacks.
	TLSFolders []string
	// Loopback is a further address of the public port, which is opened if it is free. It may be "".
	Loopback string

	// Join is public addresses of nodes of the cluster that this node is to be part of. A node that has any
	// never makes a cluster of its own.
	Join []string
	// Bootstrap is the public addresses of the nodes that form a new cluster together, the same list on all of them.
	// Once the cluster exists it acts as Join does.
	Bootstrap []string

	Zone string // what fails together with this node: a rack, a room
	// Secret is what nodes prove to each other when one joins. "": that of Dir/secret, or a new one.
	Secret string
	// FormerSecret is the one that Secret replaces, while the cluster changes its secret.
	FormerSecret string

	// AllowSharedFilesystem takes mountpaths that share a filesystem: fine for trying things out, no
	// protection against a dead disk.
	AllowSharedFilesystem bool

	// The first root key; it counts at the first start only. Both empty: generated.
	RootAccessKey string
	RootSecretKey string

	// MetricsToken is the bearer token that opens /metrics on the admin port to other machines. "": there is none.
	MetricsToken string

	AuditLogDir string // "" is Dir/audit-log

	Vault VaultConfig

	LogFormat string // "text" or "json"
	LogLevel  slog.Level
}

// ConsoleOff is the value of Config.Console that turns the console off.
const ConsoleOff = "off"

// How far behind the public port the others lie.
const (
	clusterOffset = 1
	gossipOffset  = 2
	adminOffset   = 3
)

// Default is the configuration of a node of which nothing is said. It lacks a Dir.
func Default() Config {
	return Config{Roles: ais.RoleProxy | ais.RoleTarget, Listen: "127.0.0.1:8080", LogFormat: "text"}
}

// Validate checks the configuration, makes paths absolute, and fills in what follows from the rest.
// Its errors are of kind Invalid and name the setting.
func (c *Config) Validate() error {
	if c.Dir == "" {
		return ais.Errorf(ais.Invalid, "no directory is set for the node's state: pass one, for example --dir /var/lib/ais")
	}
	if err := c.validateRoles(); err != nil {
		return err
	}
	if err := c.validateAddresses(); err != nil {
		return err
	}
	if err := c.validatePaths(); err != nil {
		return err
	}
	if (c.RootAccessKey == "") != (c.RootSecretKey == "") {
		return ais.Errorf(ais.Invalid, "only one of AIS_ROOT_ACCESS_KEY and AIS_ROOT_SECRET_KEY is set: set both or neither")
	}
	if (c.TLSCert == "") != (c.TLSKey == "") {
		return ais.Errorf(ais.Invalid, "only one of tls-cert and tls-key is set: set both or neither")
	}
	if c.MetricsToken != "" && len(c.MetricsToken) < secretMin {
		return ais.Errorf(ais.Invalid, "metrics-token has %d characters: use at least %d, for example from `openssl rand -hex 16`", len(c.MetricsToken), secretMin)
	}
	if c.Memory != 0 && c.Memory < resources.MemoryMin {
		return ais.Errorf(ais.Invalid, "memory is %d bytes: a node needs at least %dMiB; give a size such as 4GiB", c.Memory, resources.MemoryMin>>20)
	}
	if c.LogFormat != "text" && c.LogFormat != "json" {
		return ais.Errorf(ais.Invalid, "log-format %q: use text or json", c.LogFormat)
	}
	return c.Vault.Validate()
}

func (c *Config) validateRoles() error {
	if c.Roles == 0 {
		return ais.Errorf(ais.Invalid, "roles: set at least one of proxy, target and worker")
	}
	if len(c.contacts()) == 0 && !c.Roles.Has(ais.RoleProxy) {
		return ais.Errorf(ais.Invalid, "roles %s: only a proxy can create a cluster; add the role proxy, or pass --join or --bootstrap", c.Roles)
	}
	return nil
}

func (c *Config) validateAddresses() error {
	host, port, err := splitAddress(c.Listen)
	if err != nil {
		return ais.Errorf(ais.Invalid, "listen: %w", err)
	}
	for _, other := range [...]struct {
		address *string
		name    string
		offset  int
	}{{&c.Cluster, "cluster", clusterOffset}, {&c.Gossip, "gossip", gossipOffset}, {&c.Admin, "admin", adminOffset}} {
		if *other.address == "" {
			if port == 0 || port > 65535-other.offset {
				return ais.Errorf(ais.Invalid, "listen %q: the %s port is this port + %d, which does not exist; set --%s", c.Listen, other.name, other.offset, other.name)
			}
			*other.address = net.JoinHostPort(host, strconv.Itoa(port+other.offset))
		}
		if _, _, err := splitAddress(*other.address); err != nil {
			return ais.Errorf(ais.Invalid, "%s: %w", other.name, err)
		}
	}
	if c.hasConsolePort() {
		if _, _, err := splitAddress(c.Console); err != nil {
			return ais.Errorf(ais.Invalid, "console: %w", err)
		}
	}
	if err := c.validateISCSI(host, port); err != nil {
		return err
	}
	if err := c.validateContacts(); err != nil {
		return err
	}
	if !advertisable(c.ClusterAdvertise) {
		return ais.Errorf(ais.Invalid, "cluster-advertise %q: give the host name or IP address at which other nodes reach this one, without a port", c.ClusterAdvertise)
	}
	if !advertisable(c.Advertise) {
		return ais.Errorf(ais.Invalid, "advertise %q: give the host name or IP address at which other machines reach this one, without a port", c.Advertise)
	}
	if c.FormerSecret != "" && c.Secret == "" {
		return ais.Errorf(ais.Invalid, "former-cluster-secret is set without cluster-secret: set that to the new secret")
	}
	if c.Secret != "" && len(c.Secret) < secretMin {
		return ais.Errorf(ais.Invalid, "the cluster secret has %d characters: use at least %d, for example from `openssl rand -hex 16`", len(c.Secret), secretMin)
	}
	return nil
}

func (c *Config) hasConsolePort() bool { return c.Console != "" && c.Console != ConsoleOff }

// contacts returns the public addresses of the nodes that the configuration names.
func (c *Config) contacts() []string { return slices.Concat(c.Join, c.Bootstrap) }

// gossipContacts returns where those nodes gossip, unless they are configured otherwise.
func (c *Config) gossipContacts() (hosts []string) {
	for _, public := range c.contacts() {
		if host, port, err := splitAddress(public); err == nil {
			hosts = append(hosts, net.JoinHostPort(host, strconv.Itoa(port+gossipOffset)))
		}
	}
	return hosts
}

// dir returns the settings that concern the node's directory.
func (c *Config) dir(m *machine.Machine, log *slog.Logger) nodedir.Config {
	return nodedir.Config{Machine: m, Path: c.Dir, Roles: c.Roles, Join: c.Join, Bootstrap: c.Bootstrap, Secret: c.Secret, FormerSecret: c.FormerSecret,
		Mountpaths: c.allMountpaths(), Capacity: c.CapacityMountpaths, AllowSharedFilesystem: c.AllowSharedFilesystem, Log: log}
}

// allMountpaths returns those of both pools.
func (c *Config) allMountpaths() []string { return slices.Concat(c.Mountpaths, c.CapacityMountpaths) }

func (c *Config) validateContacts() error {
	if len(c.Join) > 0 && len(c.Bootstrap) > 0 {
		return ais.Errorf(ais.Invalid, "join and bootstrap are both set: keep one; a node also joins a running cluster through its bootstrap list")
	}
	for _, j := range c.Join {
		if _, _, err := splitAddress(j); err != nil {
			return ais.Errorf(ais.Invalid, "join: %w", err)
		}
	}
	for i, address := range c.Bootstrap {
		host, port, err := splitAddress(address)
		if ip, _ := netip.ParseAddr(host); err != nil || host == "" || port == 0 || ip.IsUnspecified() || strings.ContainsAny(host, "/ ") {
			return ais.Errorf(ais.Invalid, "bootstrap: entry %d, %q: give the public address of one node as HOST:PORT, such as node1:8080", i+1, address)
		}
		if slices.Contains(c.Bootstrap[:i], address) {
			return ais.Errorf(ais.Invalid, "bootstrap: %s is listed twice", address)
		}
	}
	return nil
}

// secretMin is the least length of a cluster's secret: who listens to a join may guess at it.
const secretMin = 16

// advertised is where other machines reach one of this node's addresses.
func (c *Config) advertised(address string) string {
	host, port, err := splitAddress(address)
	if err != nil {
		return address // Validate has seen it
	}
	if c.Advertise != "" {
		host = c.Advertise
	} else if ip, err := netip.ParseAddr(host); host == "" || err == nil && ip.IsUnspecified() {
		if name, err := os.Hostname(); err == nil {
			host = name
		}
	}
	return net.JoinHostPort(host, strconv.Itoa(port))
}

// advertisedToNodes is advertised for the cluster and gossip ports, which may be on a network of their own.
func (c *Config) advertisedToNodes(address string) string {
	host, port, _ := splitAddress(address) // Validate has seen both
	public, _, _ := splitAddress(c.Listen)
	switch {
	case c.ClusterAdvertise != "":
		return net.JoinHostPort(c.ClusterAdvertise, strconv.Itoa(port))
	case c.Advertise == public && host != "" && advertisable(host):
		return address // no address is translated, so the port answers only where it listens
	}
	return c.advertised(address)
}

// advertisable reports whether a setting is empty, or names one host.
func advertisable(host string) bool {
	if ip, err := netip.ParseAddr(host); err == nil {
		return !ip.IsUnspecified()
	}
	return !strings.ContainsAny(host, ":/ ")
}

func splitAddress(s string) (host string, port int, err error) {
	host, text, err := net.SplitHostPort(s)
	if err != nil {
		return "", 0, err
	}
	n, err := strconv.ParseUint(text, 10, 16)
	if err != nil {
		return "", 0, ais.Errorf(ais.Invalid, "%q: the port must be a number of at most 65535", s)
	}
	return host, int(n), nil
}

func (c *Config) validatePaths() error {
	var err error
	if c.Dir, err = filepath.Abs(c.Dir); err != nil {
		return ais.Errorf(ais.Invalid, "dir %q: %w", c.Dir, err)
	}
	if !c.Roles.Has(ais.RoleTarget) {
		if len(c.allMountpaths()) > 0 {
			return ais.Errorf(ais.Invalid, "mountpath: a node with the roles %s holds no objects; add the role target, or remove the mountpaths", c.Roles)
		}
		if c.IndexDir != "" {
			return ais.Errorf(ais.Invalid, "index-dir: a node with the roles %s has no index; add the role target, or remove the setting", c.Roles)
		}
		return nil
	}
	if c.IndexDir != "" {
		if c.IndexDir, err = filepath.Abs(c.IndexDir); err != nil {
			return ais.Errorf(ais.Invalid, "index-dir: %w", err)
		}
	}
	if len(c.Mountpaths) == 0 {
		c.Mountpaths = []string{filepath.Join(c.Dir, "mountpath")}
	}
	all := c.allMountpaths()
	for i, p := range all {
		if all[i], err = filepath.Abs(p); err != nil || p == "" {
			return ais.Errorf(ais.Invalid, "mountpath %q: not a path", p)
		}
		if slices.Contains(all[:i], all[i]) {
			return ais.Errorf(ais.Invalid, "mountpath %s is listed twice", all[i])
		}
	}
	main := len(c.Mountpaths)
	c.Mountpaths = slices.Clip(all[:main])
	c.CapacityMountpaths = append([]string(nil), all[main:]...)
	return nil
}
