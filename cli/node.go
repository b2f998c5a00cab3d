//go:build linux

package cli

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"os/signal"
	"runtime/debug"
	"slices"
	"sync"
	"syscall"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ais/ais/ais/membership"
	"github.com/ais/ais/ais/node"
	"github.com/ais/ais/ais/nodedir"
	"github.com/ais/ais/cli/internal/minio/firststart"
	"github.com/ais/ais/cli/internal/minio/minioserver"
	"github.com/ais/ais/cli/internal/offline"
	"github.com/ais/ais/cli/internal/systemd"
	"github.com/ais/ais/internal/resources"
	"github.com/ais/ais/internal/userinput"
)

// newNode makes the flags from node's own table of settings, so that flag, variable and key of a
// setting cannot drift apart.
func newNode(s Surroundings) *cobra.Command {
	c := &cobra.Command{
		Use:   "node",
		Short: "Run one node in the foreground",
		Long: `Run one node in the foreground until it receives SIGINT or SIGTERM.

At its first start a node creates a cluster of its own, unless it has one of these flags:
  --bootstrap  form one cluster with the listed nodes, or join it if it exists
  --join       join the running cluster that has a member at this address
All nodes of a cluster need the same AIS_CLUSTER_SECRET.

Every flag is also a key in the TOML configuration file (listen = "0.0.0.0:8080") and an
environment variable (AIS_LISTEN=0.0.0.0:8080). A flag overrides a variable, and a variable
overrides the file.

Secrets have no flag, because other users of the machine can read command lines. Set
AIS_CLUSTER_SECRET, AIS_ROOT_ACCESS_KEY, AIS_ROOT_SECRET_KEY and AIS_METRICS_TOKEN, or name a file
for each, as in AIS_CLUSTER_SECRET_FILE. If no root key is set, the node that creates the cluster
generates one. It prints that key on a terminal, and otherwise writes it to DIR/root-key.

The index cache, the buffers and the Go runtime's limit all follow from --memory. GOMEMLIMIT overrides
the runtime's limit, and lowers a budget that is above it.`,
		Example: `  # A single node
  ais node --dir /var/lib/ais

  # Three nodes: run this on each, with its own name in --advertise
  ais node --dir /var/lib/ais --listen 0.0.0.0:8080 --advertise node1 \
    --bootstrap node1:8080,node2:8080,node3:8080 --cluster-secret-file /etc/ais/secret`,
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			cfg, err := readNodeConfig(c, s)
			if err != nil {
				return usageError{err}
			}
			if err := minioserver.RefuseHiddenStore(cfg.Dir, slices.Concat(cfg.Mountpaths, cfg.CapacityMountpaths)); err != nil {
				return usageError{err}
			}
			ignoreHangup()
			limitMemory(s, &cfg)
			log := newLogger(s, cfg)
			firststart.Warn(log, cfg)
			return runNode(c.Context(), cfg, node.Surroundings{
				Log: log, Announce: terminalOf(s), Version: thisBuild().Version, Started: notifySystemd(c.Context(), s, log)})
		},
	}
	nodeFlags(c)
	return c
}

// runNode runs a node. A service is not restarted after the errors that it marks, because a restart would not help.
func runNode(ctx context.Context, cfg node.Config, around node.Surroundings) error {
	err := node.Run(ctx, cfg, around)
	if removed, ok := errors.AsType[membership.RemovedError](err); ok {
		return usageError{removed}
	}
	if ahead, ok := errors.AsType[nodedir.AheadError](err); ok {
		return usageError{ahead}
	}
	return err
}

// terminalOf returns standard output if a person reads it, and nil if it goes to a log, where no secret belongs.
func terminalOf(s Surroundings) io.Writer {
	if !isTerminal(s.Stdout) {
		return nil
	}
	return s.Stdout
}

// ignoreHangup keeps SIGHUP from ending a node. Tools send it to have certificates reloaded, which a node does by itself.
func ignoreHangup() { signal.Ignore(syscall.SIGHUP) }

// nodeFlags gives a command a flag for each setting of a node, and one for the file.
func nodeFlags(c *cobra.Command) { someNodeFlags(c, func(string) bool { return true }) }

func someNodeFlags(c *cobra.Command, wanted func(name string) bool) {
	for _, set := range node.Settings() {
		switch {
		case set.Secret || !wanted(set.Name):
		case set.Switch:
			c.Flags().Bool(set.Name, false, set.Usage)
		case set.Repeated:
			c.Flags().StringArray(set.Name, nil, set.Usage)
		default:
			c.Flags().String(set.Name, "", set.Usage)
		}
	}
	c.Flags().String("config", "", "TOML configuration file (default: the value of AIS_CONFIG)")
}

// readNodeConfig gathers the sources of a node's configuration. The directory may be the one that 'ais server' was given.
func readNodeConfig(c *cobra.Command, s Surroundings) (node.Config, error) {
	src := nodeSources(c, s)
	cfg, err := node.ReadConfig(src)
	if dir := offline.NodeDir(cfg.Dir); cfg.Dir != "" && dir != cfg.Dir {
		src.Flags["dir"] = []string{dir}
		cfg, err = node.ReadConfig(src)
	}
	cfg.Mountpaths = minioserver.MountpathsOf(cfg.Dir, cfg.Mountpaths)
	return cfg, err
}

func nodeSources(c *cobra.Command, s Surroundings) node.Sources {
	src := node.Sources{Flags: map[string][]string{}, Getenv: s.Getenv, File: userinput.Variable(s.Getenv("AIS_CONFIG"))}
	c.Flags().Visit(func(f *pflag.Flag) { // those that were given, the global ones too
		if v, ok := f.Value.(pflag.SliceValue); ok {
			src.Flags[f.Name] = v.GetSlice()
		} else {
			src.Flags[f.Name] = []string{f.Value.String()}
		}
	})
	if file, ok := src.Flags["config"]; ok {
		src.File = file[0]
	}
	return src
}

func newLogger(s Surroundings, cfg node.Config) *slog.Logger {
	return newLoggerWith(s, cfg, &slog.HandlerOptions{Level: cfg.LogLevel})
}

func newLoggerWith(s Surroundings, cfg node.Config, o *slog.HandlerOptions) *slog.Logger {
	handler := func(w io.Writer) slog.Handler {
		if cfg.LogFormat == "json" {
			return slog.NewJSONHandler(w, o)
		}
		return slog.NewTextHandler(w, o)
	}
	if systemd.IsJournal(s.Stderr, s.Getenv) {
		return slog.New(systemd.NewHandler(s.Stderr, handler))
	}
	return slog.New(handler(s.Stderr))
}

// withPriority returns w, with a level for its lines if it leads to the journal.
func withPriority(s Surroundings, w io.Writer, level slog.Level) io.Writer {
	if systemd.IsJournal(w, s.Getenv) {
		return systemd.WithPriority(w, level)
	}
	return w
}

// notifySystemd returns a node.Surroundings.Started.
func notifySystemd(ctx context.Context, s Surroundings, log *slog.Logger) func() {
	return sync.OnceFunc(func() {
		if err := systemd.NotifyReady(ctx, s.Getenv); err != nil {
			log.Warn("cannot tell systemd that the node has started", "err", err)
		}
	})
}

// limitMemory sets the Go runtime's limit from the node's budget. GOMEMLIMIT overrides that limit. It then bounds the
// budget, because with caches above the limit the process would do little but collect garbage.
func limitMemory(s Surroundings, cfg *node.Config) {
	total := resources.NodeMemory(cfg.Memory)
	if s.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(resources.Divide(total).Runtime)
	} else if limit := debug.SetMemoryLimit(-1); limit < total {
		cfg.Memory = max(limit, resources.MemoryMin)
	}
}
