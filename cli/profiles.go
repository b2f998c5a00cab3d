package cli

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/pelletier/go-toml/v2"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/textfile"
	"github.com/ais/ais/internal/userinput"
)

// profile is a saved endpoint with the keys for it.
type profile struct {
	Endpoint  string `toml:"endpoint"`
	AccessKey string `toml:"access-key"`
	SecretKey string `toml:"secret-key"`
	CACert    string `toml:"ca-cert,omitempty"` // a relative path starts at the directory of the profile file

	// Set by 'ais login'.
	SessionToken string `toml:"session-token,omitempty"`
	Expires      string `toml:"expires,omitempty"` // RFC 3339
	Provider     string `toml:"provider,omitempty"`
}

// profileFile is the content of profiles.toml.
type profileFile struct {
	Default  string             `toml:"default,omitempty"`
	Profiles map[string]profile `toml:"profiles,omitempty"`

	path    string
	exposed bool // other users may read the file
}

var profileName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$`)

// profilePath returns the location of the profile file, or "" if the environment names no configuration directory.
// It follows os.UserConfigDir, which cannot be given an environment, but honours XDG_CONFIG_HOME on every system.
func profilePath(system string, getenv func(string) string) string {
	dir, home := getenv("XDG_CONFIG_HOME"), getenv("HOME")
	switch {
	case filepath.IsAbs(dir):
	case system == "windows":
		dir = getenv("AppData")
	case home == "":
		dir = ""
	case system == "darwin":
		dir = filepath.Join(home, "Library", "Application Support")
	default:
		dir = filepath.Join(home, ".config")
	}
	if dir == "" {
		return ""
	}
	return filepath.Join(dir, "ais", "profiles.toml")
}

// readProfiles reads the profile file. A missing file has no profiles.
func readProfiles(path string) (*profileFile, error) {
	f := &profileFile{path: path, Profiles: map[string]profile{}}
	text, err := textfile.Read(path)
	if errors.Is(err, fs.ErrNotExist) {
		return f, nil
	}
	if err != nil {
		return nil, ais.Errorf(ais.Invalid, "read the profiles: %w", err)
	}
	if info, err := os.Stat(path); err == nil {
		f.exposed = runtime.GOOS != "windows" && info.Mode().Perm()&0o077 != 0
	}
	if err := toml.NewDecoder(bytes.NewReader(text)).DisallowUnknownFields().Decode(f); err != nil {
		return nil, profileSyntaxError(path, err)
	}
	return f, nil
}

// profileSyntaxError gives only the position of a mistake: the parser's own message can quote a secret.
func profileSyntaxError(path string, err error) error {
	if unknown, ok := errors.AsType[*toml.StrictMissingError](err); ok && len(unknown.Errors) > 0 {
		line, _ := unknown.Errors[0].Position()
		return ais.Errorf(ais.Invalid, "%s: line %d: unknown key or section; the file takes default, then [profiles.NAME] "+
			"sections with endpoint, access-key, secret-key and ca-cert", path, line)
	}
	const advice = `write each setting once, as key = "value" with straight quotes, or 'value' if it has backslashes`
	if syntax, ok := errors.AsType[*toml.DecodeError](err); ok {
		line, column := syntax.Position()
		return ais.Errorf(ais.Invalid, "%s: line %d, column %d: invalid TOML; %s", path, line, column, advice)
	}
	return ais.Errorf(ais.Invalid, "%s: invalid TOML; %s", path, advice)
}

func (f *profileFile) names() []string { return slices.Sorted(maps.Keys(f.Profiles)) }

// has returns an error of kind NotFound unless the profile exists.
func (f *profileFile) has(name string) error {
	if _, ok := f.Profiles[name]; ok {
		return nil
	}
	next := "'ais profile ls' lists the profiles"
	if len(f.Profiles) == 0 {
		next = "create it with 'ais profile add'"
	}
	return ais.Errorf(ais.NotFound, "there is no profile %q%s", name, userinput.Suggest(name, f.names(), next))
}

// get returns a profile that is ready for use.
func (f *profileFile) get(name string) (profile, error) {
	if err := f.has(name); err != nil {
		return profile{}, err
	}
	p := f.Profiles[name]
	for _, field := range []struct {
		key   string
		value *string
	}{{"endpoint", &p.Endpoint}, {"access-key", &p.AccessKey}, {"secret-key", &p.SecretKey}} {
		if *field.value = strings.TrimSpace(*field.value); *field.value == "" {
			return profile{}, ais.Errorf(ais.Invalid, "%s: profile %q has no %s; save it again with 'ais profile add --force'", f.path, name, field.key)
		}
	}
	if p.CACert != "" && !filepath.IsAbs(p.CACert) {
		p.CACert = filepath.Join(filepath.Dir(f.path), p.CACert)
	}
	return p, nil
}

// updateProfiles applies a change to the profile file and replaces the file atomically, readable by its owner only.
func updateProfiles(ctx context.Context, path string, change func(*profileFile) error) error {
	if path == "" {
		return ais.Errorf(ais.Invalid, "there is no directory for the profiles: set HOME or XDG_CONFIG_HOME")
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	if target, err := filepath.EvalSymlinks(path); err == nil {
		path = target // keep a link to the file intact
	}
	lock := path + ".lock"
	if err := createLock(ctx, lock); err != nil {
		return err
	}
	defer func() { _ = os.Remove(lock) }() // the next change reports a lock that is left behind
	f, err := readProfiles(path)
	if err != nil {
		return err
	}
	if err := change(f); err != nil {
		return err
	}
	text, err := toml.Marshal(f)
	if err != nil {
		return err
	}
	return replaceFile(path, text, 0o600)
}

// createLock waits until it can create a file that did not exist, so that concurrent changes do not undo each other.
func createLock(ctx context.Context, path string) error {
	deadline := time.NewTimer(30 * time.Second)
	defer deadline.Stop()
	retry := time.NewTicker(20 * time.Millisecond)
	defer retry.Stop()
	for {
		file, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
		if err == nil {
			return file.Close()
		}
		if !errors.Is(err, fs.ErrExist) {
			return err
		}
		select {
		case <-retry.C:
		case <-ctx.Done():
			return ctx.Err()
		case <-deadline.C:
			return ais.Errorf(ais.Unavailable, "the profiles are locked; if no other 'ais profile' command is running, remove %s", path)
		}
	}
}
