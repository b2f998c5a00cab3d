//go:build linux

package minioserver

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/provision"
	"github.com/ais/ais/cli/internal/minio/minioargs"
)

// Input is how the server was started.
type Input struct {
	Args    []string          // those that are no flags
	Flags   map[string]string // those that were given, by long name
	Environ []string          // NAME=VALUE
	Secrets string            // the directory of files that are named without one, such as /run/secrets
	Network Network           // only a line of URLs needs it
	Root    string            // a directory on the filesystem that has the mount points; "" is /
}

// Server is the translation of an Input.
type Server struct {
	Dir        string            // the drive that has the node's directory; absolute
	Drives     []string          // all of this node
	Mountpaths []string          // the node setting; none leaves it to the node
	Node       map[string]string // node settings that override the AIS_ variables
	Plan       provision.Plan    // without Folders
	Ignored    []string          // the flags, variables and files that have no effect
	// Loopback is a further address for the public port, or "". Certificates are the folders of further certificates.
	Loopback     string
	Certificates []string
	Move         bool // a takeover deletes what it has copied
	// WideConsole says that the console's address, which serves S3 too, is open to more machines than the public one.
	WideConsole bool

	env   *environment
	line  line
	self  endpoint   // zero if the line has no URLs
	local []endpoint // the nodes of this machine
	empty []string   // the drives that showed nothing of the store, although others did
}

// Getenv returns a variable of the process or of its file of variables.
func (s *Server) Getenv(name string) string { return s.env.values[name] }

// Translate checks an input and translates it. Its errors say what to change. They are Unavailable if a later attempt may
// succeed without a change of the input.
func Translate(ctx context.Context, in Input) (*Server, error) {
	env, err := readEnvironment(in.Environ, in.Secrets)
	if err != nil {
		return nil, err
	}
	s := &Server{Node: map[string]string{}, env: env}
	readAddresses := func(in *Input) error { return s.readAddresses(ctx, in) }
	readDrives := func(in *Input) error { return s.readDrives(ctx, in.Root) }
	for _, step := range []func(*Input) error{s.readLine, s.readFlags, readAddresses, s.readCertificates, readDrives} {
		if err := step(&in); err != nil {
			return nil, err
		}
	}
	for _, step := range []func() error{s.checkScheme, s.readRootKey, s.readSettings, s.readDomains, s.readWebhooks, s.readBuckets, s.readTakeover, s.refuseWeakening} {
		if err := step(); err != nil {
			return nil, err
		}
	}
	s.Ignored = append(s.Ignored, env.unused()...)
	return s, nil
}

func (s *Server) readFlags(in *Input) error {
	if _, ok := in.Flags["config"]; ok {
		return ais.Errorf(ais.Invalid, "--config is not supported, because the file may name drives, keys and certificates: use flags and MINIO_ variables instead")
	}
	for _, f := range minioargs.Flags() {
		if _, given := in.Flags[f.Name]; given && f.Usage == "" {
			s.Ignored = append(s.Ignored, "--"+f.Name)
		}
	}
	if in.Flags["json"] == "true" {
		s.Node["log-format"] = "json"
	}
	if in.Flags["quiet"] == "true" {
		s.Node["log-level"] = "warn"
	}
	return nil
}

func (s *Server) readAddresses(ctx context.Context, in *Input) error {
	address := s.flagOrVariable(in, "address", "MINIO_ADDRESS")
	if s.line.scheme != "" {
		if err := s.readHosts(ctx, in.Network, address); err != nil {
			return err
		}
	}
	address = cmp.Or(address, fmt.Sprint(":", cmp.Or(s.self.port, defaultPort)))
	port, err := portOf("--address", address)
	if err != nil {
		return err
	}
	if port == 0 {
		return ais.Errorf(ais.Invalid, "--address %q: choose a port, such as :9000", address)
	}
	s.Node["listen"] = address
	sharesPort := slices.ContainsFunc(s.local, func(e endpoint) bool { return e != s.self && e.port == s.self.port })
	if host, _, _ := net.SplitHostPort(address); !listensEverywhere(address) && host != "localhost" && host != "127.0.0.1" && !sharesPort {
		s.Loopback = fmt.Sprint("127.0.0.1:", port) // for health checks, as in MinIO
	}
	browser, err := s.env.onOff("MINIO_BROWSER", true)
	if err != nil {
		return err
	}
	console := s.flagOrVariable(in, "console-address", "MINIO_CONSOLE_ADDRESS")
	if !browser {
		s.Node["console"] = "off"
	}
	if !browser || console == "" {
		return nil
	}
	consolePort, err := portOf("--console-address", console)
	if err != nil {
		return err
	}
	if consolePort != 0 && consolePort != port { // the public port serves the console anyway
		s.Node["console"] = console
		s.WideConsole = listensEverywhere(console) && !listensEverywhere(address)
	}
	return nil
}

func listensEverywhere(address string) bool {
	host, _, _ := net.SplitHostPort(address)
	return host == "" || net.ParseIP(host).IsUnspecified()
}

func (s *Server) readTakeover() error {
	mode := strings.TrimSpace(s.Getenv("AIS_TAKEOVER"))
	if mode != "" && mode != "copy" && mode != "move" {
		return ais.Errorf(ais.Invalid, "AIS_TAKEOVER is %q: write copy or move", mode)
	}
	s.Move = mode == "move"
	return nil
}

func (s *Server) flagOrVariable(in *Input, flag, variable string) string {
	if value := strings.TrimSpace(in.Flags[flag]); value != "" {
		return value
	}
	return strings.TrimSpace(s.env.take(variable))
}

func portOf(flag, address string) (uint64, error) {
	_, text, err := net.SplitHostPort(address)
	port, portErr := strconv.ParseUint(text, 10, 16)
	if err != nil || portErr != nil {
		return 0, ais.Errorf(ais.Invalid, "%s %q: write HOST:PORT or :PORT, such as :9000", flag, address)
	}
	return port, nil
}

func isDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}
