//go:build linux

package minioserver

import (
	"cmp"
	"maps"
	"net"
	"os"
	"path/filepath"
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
}

// Server is the translation of an Input.
type Server struct {
	Dir     string            // absolute
	Node    map[string]string // node settings that override the AIS_ variables
	Plan    provision.Plan    // without Folders
	Ignored []string          // the flags, variables and files that have no effect

	env *environment
}

// Getenv returns a variable of the process or of its file of variables.
func (s *Server) Getenv(name string) string { return s.env.values[name] }

// Translate checks an input and translates it. Its errors say what to change.
func Translate(in Input) (*Server, error) {
	env, err := readEnvironment(in.Environ, in.Secrets)
	if err != nil {
		return nil, err
	}
	s := &Server{Node: map[string]string{}, env: env}
	for _, step := range []func(*Input) error{s.readDrive, s.readFlags, s.readAddresses, s.readCertificates} {
		if err := step(&in); err != nil {
			return nil, err
		}
	}
	for _, step := range []func() error{s.readRootKey, s.readSettings, s.readWebhooks, s.readBuckets, s.refuseWeakening} {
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

func (s *Server) readAddresses(in *Input) error {
	address := cmp.Or(s.flagOrVariable(in, "address", "MINIO_ADDRESS"), ":9000")
	port, err := portOf("--address", address)
	if err != nil {
		return err
	}
	if port == 0 {
		return ais.Errorf(ais.Invalid, "--address %q: choose a port, such as :9000", address)
	}
	s.Node["listen"] = address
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
	}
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

func (s *Server) readCertificates(in *Input) error {
	dir := in.Flags["certs-dir"]
	named := dir != ""
	if !named {
		dir = filepath.Join(cmp.Or(in.Flags["config-dir"], filepath.Join(cmp.Or(s.Getenv("HOME"), "/root"), ".minio")), "certs")
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		if named || isDir(dir) {
			return ais.Errorf(ais.Invalid, "cannot read the certificates: %w", err)
		}
		return nil
	}
	files := map[string]string{"public.crt": "tls-cert", "private.key": "tls-key"}
	var further []string
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		if setting, ok := files[e.Name()]; ok {
			s.Node[setting] = path
			delete(files, e.Name())
		} else if _, err := os.Stat(filepath.Join(path, "public.crt")); err == nil && !strings.HasPrefix(e.Name(), "..") {
			further = append(further, path)
		} else if inside, _ := os.ReadDir(path); e.Name() == "CAs" && len(inside) > 0 {
			s.Ignored = append(s.Ignored, path)
		}
	}
	if len(files) == 1 || len(files) == 2 && len(further) > 0 {
		return ais.Errorf(ais.Invalid, "%s lacks %s, so the server would use plain HTTP: put public.crt and private.key there",
			dir, strings.Join(slices.Sorted(maps.Keys(files)), " and "))
	}
	s.Ignored = append(s.Ignored, further...)
	return nil
}

func isDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}
