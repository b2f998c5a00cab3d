//go:build linux

package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/node"
	"github.com/ais/ais/cli/internal/minio/firststart"
	"github.com/ais/ais/cli/internal/minio/minioargs"
	"github.com/ais/ais/cli/internal/minio/minioserver"
)

func newServer(s Surroundings) *cobra.Command {
	c := &cobra.Command{
		Use:   "server [DIR... | URL...]",
		Short: "Run one disk, many disks or many hosts, as MinIO is started",
		Long: `Run one node in the foreground, with the drives, flags and MINIO_ variables of a MinIO server.

A single drive may be any directory. Each of several needs a filesystem of its own, unless
AIS_ALLOW_SHARED_FILESYSTEM is true. {1...4} stands for the numbers from 1 to 4. For several hosts,
name every drive by a URL, and run the same line with the same AIS_CLUSTER_SECRET on each host.

To grow, add drives or hosts to the line, and restart one host at a time. The line must still name
the old drives. A shorter line removes nothing.

The node keeps its state in .ais.sys on the first drive. Each empty folder there becomes a bucket.

If a single DIR is the drive of a stopped MinIO, the first start copies its buckets and users. It
changes none of MinIO's files, and the server is not ready until the copy ends. With AIS_TAKEOVER=move
it deletes each object from the drive once it is copied, so MinIO cannot be used on the drive again.

MINIO_ROOT_USER and MINIO_ROOT_PASSWORD set the root key. Without them, the first start generates
one, which it prints on a terminal, and otherwise writes to DIR/.ais.sys/root-key. A single host
applies its variables at every start. One of several applies those that differ from its last start.
The log names each variable that has no effect.

For nodes with special roles, use 'ais node'. Its AIS_ variables work here too.`,
		Example: `  ais server ./data
  MINIO_ROOT_USER=admin MINIO_ROOT_PASSWORD=change-me-now ais server /data --console-address :9001
  ais server /disk{1...4}
  AIS_CLUSTER_SECRET_FILE=/etc/ais/cluster-secret ais server http://node{1...4}/disk{1...2}`,
		Args: cobra.ArbitraryArgs,
		RunE: func(c *cobra.Command, args []string) error {
			if slices.Equal(args, []string{"help"}) { // as in MinIO; ./help names a directory
				return c.Help()
			}
			in := minioserver.Input{Args: args, Flags: map[string]string{}, Secrets: minioserver.DockerSecrets, Network: minioserver.SystemNetwork{}}
			c.Flags().Visit(func(f *pflag.Flag) { in.Flags[f.Name] = f.Value.String() })
			if s.Environ != nil {
				in.Environ = s.Environ()
			}
			return runServer(c.Context(), s, in)
		},
	}
	for _, f := range minioargs.Flags() {
		if f.Switch {
			c.Flags().BoolP(f.Name, f.Short, false, f.Usage)
		} else {
			c.Flags().StringP(f.Name, f.Short, "", f.Usage)
		}
		c.Flags().Lookup(f.Name).Hidden = f.Usage == ""
	}
	return c
}

func runServer(ctx context.Context, s Surroundings, in minioserver.Input) error {
	if err := minioserver.BecomeUser(s.Getenv("AIS_RUN_AS")); err != nil {
		return err
	}
	for {
		if err := runServerOnce(ctx, s, in); !errors.Is(err, errLateHome) {
			return err
		}
	}
}

// errLateHome says that the server has stopped, because the drive with its directory was mounted during its start.
var errLateHome = errors.New("the drive with the node's directory is mounted now")

func runServerOnce(ctx context.Context, s Surroundings, in minioserver.Input) error {
	server, err := minioserver.Translate(ctx, in)
	switch {
	case ctx.Err() != nil:
		return nil // an ordinary stop
	case ais.IsKind(err, ais.Unavailable): // a supervisor tries again
		return err
	case err != nil:
		return usageError{err}
	}
	cfg, err := configureServer(ctx, s, server)
	if err != nil {
		return err
	}
	// The node would create it for its own user alone, but others put folders there.
	if err := os.MkdirAll(server.Dir, 0o777); err != nil {
		return err
	}
	ignoreHangup()
	log := newServerLogger(s, cfg, in.Flags["anonymous"] == "true")
	for _, ignored := range server.Ignored {
		log.Warn("setting ignored", "setting", ignored)
	}
	if server.WideConsole {
		log.Warn("the console's address also serves S3, with its public buckets, on all interfaces; give --console-address a host to prevent that")
	}
	if len(server.Plan.Hosts) > 0 {
		log.Info("other hosts must reach these ports", "host", cfg.Advertise, "public", cfg.Listen, "cluster", cfg.Cluster, "gossip_tcp_and_udp", cfg.Gossip)
	}
	around, lock, err := node.Hold(cfg, node.Surroundings{Log: log, Announce: terminalOf(s), Version: thisBuild().Version, Plan: &server.Plan, ProbedOnPublicPort: true,
		Started: notifySystemd(ctx, s, log)})
	if err != nil {
		return err
	}
	defer func() { _ = lock.Close() }() // the end of the process releases it too
	if server.Plan.AccessKey != "" {
		around.Announce = io.Discard // the plan replaces the generated key before the port opens
	}
	onDrive := firststart.Server{Dir: server.Dir, Config: cfg, Around: around, Move: server.Move, Getenv: server.Getenv}
	ofMinIO, err := firststart.Run(ctx, onDrive)
	if ctx.Err() != nil {
		return nil // an ordinary stop
	}
	if err == nil && ofMinIO != nil { // a takeover may have lasted for hours, in which other programs have taken ports
		cfg, err = configureServer(ctx, s, server)
	}
	if err != nil {
		return err
	}
	server.Plan.Folders = minioserver.NewFolders(server.Dir, log, ofMinIO...)
	around.Greeter = greeting(sync.OnceFunc(func() {
		if in.Flags["quiet"] != "true" && cfg.LogFormat == "text" {
			greetServer(withPriority(s, s.Stdout, slog.LevelInfo), server, cfg)
		}
	}))
	running, stop := context.WithCancel(ctx)
	var watching sync.WaitGroup
	var lateHome string
	watching.Go(func() { firststart.Watch(running, onDrive) })
	watching.Go(func() {
		if lateHome = server.AwaitLateHome(running); lateHome != "" {
			stop()
		}
	})
	err = runNode(running, cfg, around)
	stop()
	watching.Wait()
	if lateHome == "" || ctx.Err() != nil {
		return err
	}
	log.Warn("the drive with the node's directory is mounted now: starting again from it", "drive", lateHome)
	return errLateHome
}

func configureServer(ctx context.Context, s Surroundings, server *minioserver.Server) (node.Config, error) {
	if err := server.ChoosePorts(ctx); err != nil {
		return node.Config{}, err
	}
	cfg, err := readServerConfig(server)
	if err != nil {
		return cfg, usageError{err}
	}
	cfg.TLSFolders = server.Certificates
	cfg.Loopback = server.Loopback
	limitMemory(s, &cfg)
	return cfg, nil
}

func readServerConfig(server *minioserver.Server) (node.Config, error) {
	src := node.Sources{Flags: map[string][]string{}, Getenv: func(name string) string {
		if strings.HasPrefix(name, "AIS_ROOT_") { // the plan has the root key
			return ""
		}
		return server.Getenv(name)
	}}
	for name, value := range server.Node {
		src.Flags[name] = []string{value}
	}
	src.Flags["mountpath"] = server.Mountpaths
	if strings.TrimSpace(server.Getenv("AIS_JOIN")+server.Getenv("AIS_BOOTSTRAP")) != "" {
		return node.Config{}, fmt.Errorf("'ais server' takes its hosts from its line, as in http://node{1...4}/data: for AIS_JOIN and AIS_BOOTSTRAP, run 'ais node --dir %s'",
			shellWord(server.Node["dir"]))
	}
	return node.ReadConfig(src)
}

// privateFields are the fields of the log that --anonymous hides.
var privateFields = [...]string{"access_key", "bucket", "client", "delete_with", "folder", "key", "name", "object", "remote", "user"}

func newServerLogger(s Surroundings, cfg node.Config, anonymous bool) *slog.Logger {
	o := &slog.HandlerOptions{Level: cfg.LogLevel}
	if anonymous {
		o.ReplaceAttr = func(_ []string, a slog.Attr) slog.Attr {
			if slices.Contains(privateFields[:], a.Key) {
				return slog.String(a.Key, "hidden")
			}
			return a
		}
	}
	return newLoggerWith(s, cfg, o)
}

// greeting is a function as a node.Greeter.
type greeting func()

func (g greeting) Greet() { g() }

// greetServer prints the links and the next steps.
func greetServer(w io.Writer, server *minioserver.Server, cfg node.Config) {
	endpoint := localURL(cfg, cfg.Listen)
	console := endpoint + "/_console/"
	switch cfg.Console {
	case "":
	case node.ConsoleOff:
		console = "off"
	default:
		console = localURL(cfg, cfg.Console) + "/_console/"
	}
	rootKey := "as set in the environment"
	if server.Plan.AccessKey == "" {
		rootKey = "generated at the first start; MINIO_ROOT_USER and MINIO_ROOT_PASSWORD replace it"
	}
	data := strings.Join(server.Drives, " ")
	if hosts := server.Plan.Hosts; len(hosts) > 0 {
		data += fmt.Sprintf("\n  hosts         %s\n  between them  %s (TCP), %s (TCP and UDP)\n  admin port    %s", strings.Join(hosts, " "), cfg.Cluster, cfg.Gossip, cfg.Admin)
	}
	next := "Sign in to the console with the root key and create a bucket, or use a terminal:"
	if console == "off" {
		next = "In another terminal:"
	}
	_, _ = fmt.Fprintf(w, `ais is running.

  web console   %s
  S3 and REST   %s
  root key      %s
  data          %s

%s

  export AIS_ENDPOINT=%s AIS_ACCESS_KEY=... AIS_SECRET_KEY=...
  ais bucket create photos
  echo hello | ais put - photos/hello.txt

`, console, endpoint, rootKey, data, next, endpoint)
}

// localURL returns the URL at which this machine reaches an address that it listens on.
func localURL(cfg node.Config, address string) string {
	host, port, _ := net.SplitHostPort(address) // the configuration is valid
	if ip, err := netip.ParseAddr(host); host == "" || err == nil && ip.IsUnspecified() {
		host = "localhost"
	}
	if cfg.TLSCert != "" {
		return "https://" + net.JoinHostPort(host, port)
	}
	return "http://" + net.JoinHostPort(host, port)
}
