package node

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/textfile"
	"github.com/ais/ais/internal/userinput"
)

// Setting is one thing that a node can be told: on the command line as --name, in the environment as
// AIS_NAME, in the configuration file as name.
type Setting struct {
	Name     string
	Usage    string
	Repeated bool // may have several values: the flag several times, the key an array, the variable a list with commas
	Switch   bool // true or false; the flag alone means true
	Secret   bool // not on the command line, which every user of the machine can read
	commas   bool // one value that is a list with commas; the key may be an array
	apply    func(*Config, []string) error
	fileOf   string // the secret setting whose value this one reads from a file
}

// Variable is the setting's name in the environment.
func (s *Setting) Variable() string {
	return "AIS_" + strings.ToUpper(strings.ReplaceAll(s.Name, "-", "_"))
}

// one makes an apply for a setting with a single value.
func one(set func(*Config, string) error) func(*Config, []string) error {
	return func(c *Config, values []string) error {
		if len(values) != 1 {
			return ais.Errorf(ais.Invalid, "%d values: want one", len(values))
		}
		return set(c, values[0])
	}
}

// text makes an apply for a setting that is taken as it is.
func text(field func(*Config) *string) func(*Config, []string) error {
	return one(func(c *Config, v string) error {
		*field(c) = v
		return nil
	})
}

// trimmed makes an apply for an address. Spaces around it, and the CR from an environment file with CRLF, are dropped.
func trimmed(field func(*Config) *string) func(*Config, []string) error {
	return one(func(c *Config, v string) error {
		*field(c) = strings.TrimSpace(v)
		return nil
	})
}

// keyword returns the canonical spelling of a value that comes from a fixed list.
func keyword(v string) string { return strings.ToLower(strings.TrimSpace(v)) }

// truth makes an apply for a switch.
func truth(field func(*Config) *bool) func(*Config, []string) error {
	return one(func(c *Config, v string) (err error) {
		*field(c), err = userinput.Bool(v)
		return err
	})
}

// addresses makes an apply for a list of addresses. Each value may hold several, separated by commas.
func addresses(field func(*Config) *[]string) func(*Config, []string) error {
	return func(c *Config, values []string) error {
		list := strings.Split(strings.Join(values, ","), ",")
		for i := range list {
			list[i] = strings.TrimSpace(list[i])
		}
		*field(c) = list
		return nil
	}
}

// Settings is the table of all settings. Each secret is followed by the setting that reads it from a file.
func Settings() (all []Setting) {
	for _, s := range slices.Concat(directSettings(), vaultSettings()) {
		if all = append(all, s); s.Secret {
			all = append(all, fromFile(s))
		}
	}
	return all
}

// fromFile returns the setting NAME-file for the secret NAME.
func fromFile(secret Setting) Setting {
	return Setting{Name: secret.Name + "-file", Usage: "file that holds the value of " + secret.Variable(), fileOf: secret.Name,
		apply: one(func(c *Config, path string) error {
			value, err := textfile.ReadSecret(path)
			if err != nil {
				return err
			}
			return secret.apply(c, []string{value})
		})}
}

func directSettings() []Setting {
	return []Setting{
		{Name: "dir", Usage: "directory for the node's identity and control state; created if it does not exist (required)", apply: text(func(c *Config) *string { return &c.Dir })},
		{Name: "roles", Usage: "comma-separated roles out of proxy, target and worker (default: proxy,target)", commas: true, apply: one(func(c *Config, v string) (err error) {
			c.Roles, err = ais.ParseRoles(keyword(v))
			return err
		})},
		{Name: "listen", Usage: "public address, for S3 and REST (default: 127.0.0.1:8080)", apply: trimmed(func(c *Config) *string { return &c.Listen })},
		{Name: "console", Usage: "further public address, which opens the web console, or off for no console (default: only /_console/ of --listen)",
			apply: trimmed(func(c *Config) *string { return &c.Console })},
		{Name: "tls-cert", Usage: "PEM certificate that turns on HTTPS on the public port; reloaded when the file changes (default: plain HTTP)",
			apply: text(func(c *Config) *string { return &c.TLSCert })},
		{Name: "tls-key", Usage: "PEM private key of --tls-cert", apply: text(func(c *Config) *string { return &c.TLSKey })},
		{Name: "bootstrap", Usage: "public addresses of the nodes that form the cluster, as HOST:PORT,HOST:PORT,...; the same list on all nodes", Repeated: true,
			apply: addresses(func(c *Config) *[]string { return &c.Bootstrap })},
		{Name: "join", Usage: "public address of a member of the cluster to join; may be repeated", Repeated: true,
			apply: addresses(func(c *Config) *[]string { return &c.Join })},
		{Name: "advertise", Usage: "DNS name or IP address at which other nodes and clients reach this node (default: the host of --listen, or the machine's host name for 0.0.0.0)",
			apply: trimmed(func(c *Config) *string { return &c.Advertise })},
		{Name: "cluster-advertise", Usage: "DNS name or IP address of this node on a separate network for traffic between nodes (default: as --advertise)",
			apply: trimmed(func(c *Config) *string { return &c.ClusterAdvertise })},
		{Name: "cluster", Usage: "address for traffic between nodes (default: the port of --listen + 1)",
			apply: trimmed(func(c *Config) *string { return &c.Cluster })},
		{Name: "gossip", Usage: "address for gossip, TCP and UDP (default: the port of --listen + 2)",
			apply: trimmed(func(c *Config) *string { return &c.Gossip })},
		{Name: "iscsi", Usage: "serve block devices over iSCSI: run an access listener, and on a proxy a portal", Switch: true,
			apply: truth(func(c *Config) *bool { return &c.ISCSI })},
		{Name: "iscsi-portal", Usage: "address of the iSCSI portal, for discovery and login (default: none; with --iscsi the port of --listen + 4)",
			apply: trimmed(func(c *Config) *string { return &c.ISCSIPortal })},
		{Name: "iscsi-access", Usage: "address at which this node serves the devices that it owns (default: none; with --iscsi the port of --listen + 5)",
			apply: trimmed(func(c *Config) *string { return &c.ISCSIAccess })},
		{Name: "iscsi-advertise", Usage: "HOST:PORT at which initiators reach this node's portal, such as a Kubernetes Service; block.portal overrides it",
			apply: trimmed(func(c *Config) *string { return &c.ISCSIAdvertise })},
		{Name: "zone", Usage: "failure domain of this node, such as a rack; replicas go to different zones",
			apply: text(func(c *Config) *string { return &c.Zone })},
		{Name: "cluster-secret", Usage: "secret that all nodes of the cluster share, at least 16 characters (default: the contents of DIR/secret)", Secret: true,
			apply: text(func(c *Config) *string { return &c.Secret })},
		{Name: "former-cluster-secret", Usage: "the previous cluster secret, while the cluster changes it", Secret: true,
			apply: text(func(c *Config) *string { return &c.FormerSecret })},
		{Name: "admin", Usage: "address for metrics, health checks and profiles (default: the port of --listen + 3)",
			apply: trimmed(func(c *Config) *string { return &c.Admin })},
		{Name: "mountpath", Usage: "directory for objects, one per disk; may be repeated (default: DIR/mountpath)", Repeated: true,
			apply: func(c *Config, v []string) error {
				c.Mountpaths = v
				return nil
			}},
		{Name: "capacity-mountpath", Usage: "directory on a disk of the capacity pool, which holds only erasure-coded shards; may be repeated", Repeated: true,
			apply: func(c *Config, v []string) error {
				c.CapacityMountpaths = v
				return nil
			}},
		{Name: "index-dir", Usage: "existing directory on a fast device for the indexes of all mountpaths (default: each index is on its mountpath)",
			apply: text(func(c *Config) *string { return &c.IndexDir })},
		{Name: "memory", Usage: "memory budget of the node, such as 4GiB (default: 3/4 of the cgroup's limit, or else half of the machine's memory)",
			apply: one(func(c *Config, v string) (err error) {
				c.Memory, err = userinput.Size(v)
				return err
			})},
		{Name: "allow-shared-filesystem", Usage: "accept several mountpaths on one filesystem; for trials only", Switch: true,
			apply: truth(func(c *Config) *bool { return &c.AllowSharedFilesystem })},
		{Name: "root-access-key", Usage: "access key of the root key; used only when the cluster is created", Secret: true,
			apply: text(func(c *Config) *string { return &c.RootAccessKey })},
		{Name: "root-secret-key", Usage: "secret key of the root key; used only when the cluster is created", Secret: true,
			apply: text(func(c *Config) *string { return &c.RootSecretKey })},
		{Name: "metrics-token", Usage: "bearer token with which Prometheus reads /metrics from another machine (at least 16 characters)", Secret: true,
			apply: text(func(c *Config) *string { return &c.MetricsToken })},
		{Name: "public-metrics", Usage: "serve the metrics to anyone at /minio/v2/metrics/cluster on the public port", Switch: true,
			apply: truth(func(c *Config) *bool { return &c.PublicMetrics })},
		{Name: "audit-log-dir", Usage: "directory of this node's audit log and request log (default: DIR/audit-log)",
			apply: text(func(c *Config) *string { return &c.AuditLogDir })},
		{Name: "log-format", Usage: "text or json (default: text)", apply: one(func(c *Config, v string) error {
			c.LogFormat = keyword(v)
			return nil
		})},
		{Name: "log-level", Usage: "debug, info, warn or error (default: info)", apply: one(func(c *Config, v string) error {
			if c.LogLevel.UnmarshalText([]byte(strings.Replace(keyword(v), "warning", "warn", 1))) != nil {
				return ais.Errorf(ais.Invalid, "%q is not a log level: use debug, info, warn or error", v)
			}
			return nil
		})},
	}
}

// Sources is where a configuration comes from, the first over the later: flags that were given, the
// environment, the file.
type Sources struct {
	Flags  map[string][]string // by name of the setting
	Getenv func(string) string
	File   string // path of a TOML file; "" is none
}

// ReadConfig lays the sources over Default, and validates the result.
func ReadConfig(src Sources) (Config, error) {
	c := Default()
	file, where, err := readFile(src.File)
	if err != nil {
		return c, err
	}
	given := map[string]string{} // where each setting came from
	for _, s := range Settings() {
		values, from := src.Flags[s.Name], "--"+s.Name
		if values == nil {
			values, from = variable(&s, src.Getenv(s.Variable())), s.Variable()
		}
		if v, ok := file[s.Name]; ok && values == nil {
			values, from = v, where(s.Name)+": "+s.Name
		}
		if values == nil {
			continue
		}
		if blank := slices.Equal(values, []string{""}); blank && (s.Secret || s.fileOf != "") {
			continue
		}
		if direct, ok := given[s.fileOf]; ok {
			return c, ais.Errorf(ais.Invalid, "%s and %s are both set: remove one of them", direct, from)
		}
		given[s.Name] = from
		if err := s.apply(&c, values); err != nil {
			return c, ais.Errorf(ais.Invalid, "%s: %w", from, err)
		}
	}
	return c, c.Validate()
}

// variable gives the value of an environment variable as the texts of a setting; nil if it is empty.
func variable(s *Setting, v string) []string {
	switch {
	case userinput.Variable(v) == "":
		return nil
	case s.Repeated:
		return userinput.List(v)
	case s.Name == "cluster-secret": // its exact spelling may have wrapped a key; see keyring.Secret
		return []string{v}
	}
	return []string{userinput.Variable(v)}
}

// texts gives a TOML value as the texts of a setting. An empty array of a repeated setting is nil, like a missing key.
func texts(v any, s *Setting) (all []string, err error) {
	switch v := v.(type) {
	case string:
		return []string{v}, nil
	case int64, bool:
		return []string{fmt.Sprint(v)}, nil
	case []any:
		for _, e := range v {
			if text, ok := e.(string); ok {
				all = append(all, text)
			}
		}
		if len(all) == len(v) && s.Repeated {
			return all, nil
		} else if len(all) == len(v) && s.commas {
			return []string{strings.Join(all, ",")}, nil
		}
	}
	if s.Repeated || s.commas {
		return nil, ais.Errorf(ais.Invalid, "want a string or an array of strings")
	}
	return nil, ais.Errorf(ais.Invalid, "want a string")
}
