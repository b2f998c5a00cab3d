package minioserver

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/textfile"
	"github.com/ais/ais/internal/userinput"
)

// environment is the variables of the server. It remembers which of them have had an effect.
type environment struct {
	values map[string]string
	used   map[string]bool
}

// fileVariables are those that can also be read from the file that NAME_FILE names. A later file overrides an earlier one.
var fileVariables = [...]string{"MINIO_ACCESS_KEY", "MINIO_SECRET_KEY", "MINIO_ROOT_USER", "MINIO_ROOT_PASSWORD",
	"MINIO_KMS_SECRET_KEY", "MINIO_KMS_MASTER_KEY", "AIS_ROOT_ACCESS_KEY", "AIS_ROOT_SECRET_KEY"}

// newerNames are the variables that the file of an older name sets too, as in MinIO.
var newerNames = map[string]string{"MINIO_ACCESS_KEY": "MINIO_ROOT_USER", "MINIO_SECRET_KEY": "MINIO_ROOT_PASSWORD"}

// optionalFiles are the names that MinIO's image sets in every container. They need not exist.
var optionalFiles = [...]string{"access_key", "secret_key", "kms_master_key", "config.env"}

// readEnvironment reads the variables. As in MinIO, NAME_FILE overrides NAME, and MINIO_CONFIG_ENV_FILE overrides both.
func readEnvironment(environ []string, secrets string) (*environment, error) {
	e := &environment{values: map[string]string{}, used: map[string]bool{}}
	for _, pair := range environ {
		name, value, _ := strings.Cut(pair, "=")
		e.values[name] = value
		if strings.HasPrefix(name, "MINIO_") {
			e.values[name] = userinput.Variable(value)
		}
	}
	fromFile, err := e.readVariablesFile()
	if err != nil {
		return nil, err
	}
	maps.Copy(e.values, fromFile)
	for _, name := range fileVariables {
		if fromFile[name]+fromFile[newerNames[name]] != "" {
			continue
		}
		if err := e.readSecretFile(name, secrets); err != nil {
			return nil, err
		}
	}
	return e, nil
}

func (e *environment) readSecretFile(name, secrets string) error {
	path := e.take(name + "_FILE")
	if secret := defaultSecret(name); path == "" && e.values[name] == "" && secret != "" && isFile(filepath.Join(secrets, secret)) {
		path = secret
	}
	if path == "" {
		return nil
	}
	optional := slices.Contains(optionalFiles[:], path)
	if secret := filepath.Join(secrets, path); !filepath.IsAbs(path) && exists(secret) {
		path = secret
	}
	if !exists(path) && (optional || e.values[name]+e.values[newerNames[name]] != "") {
		e.used[name+"_FILE"] = optional
		return nil
	}
	value, err := textfile.ReadSecret(path)
	if err != nil {
		return ais.Errorf(ais.Invalid, "%s_FILE: %w", name, err)
	}
	e.values[name] = value
	if newer := newerNames[name]; newer != "" {
		e.values[newer] = value
		e.used[name] = true
	}
	return nil
}

// defaultSecret returns the Docker secret that MinIO's image reads into a variable without being told, or "".
func defaultSecret(name string) string {
	return map[string]string{"MINIO_ROOT_USER": "access_key", "MINIO_ROOT_PASSWORD": "secret_key", "MINIO_KMS_SECRET_KEY": "kms_master_key"}[name]
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && !info.IsDir()
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

func (e *environment) readVariablesFile() (map[string]string, error) {
	path := e.take("MINIO_CONFIG_ENV_FILE")
	if path == "" || slices.Contains(optionalFiles[:], path) && !exists(path) {
		return nil, nil
	}
	text, err := textfile.Read(path)
	if err != nil {
		return nil, ais.Errorf(ais.Invalid, "MINIO_CONFIG_ENV_FILE: %w", err)
	}
	values := map[string]string{}
	for i, line := range strings.Split(string(text), "\n") {
		line = strings.TrimSpace(line)
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		parts := assignment.FindStringSubmatch(line)
		if parts == nil { // the line is not quoted, because it may hold a secret
			return nil, ais.Errorf(ais.Invalid, "MINIO_CONFIG_ENV_FILE %s: line %d: write NAME=VALUE", path, i+1)
		}
		values[parts[1]] = unquote(parts[2])
	}
	return values, nil
}

var assignment = regexp.MustCompile(`^(?:export\s+)?([\w.-]+)\s*=\s*(.*)$`)

// unquote removes one pair of quotes. Nothing is escaped or expanded, and # does not begin a comment.
func unquote(value string) string {
	if last := len(value) - 1; last > 0 && value[0] == value[last] && (value[0] == '"' || value[0] == '\'') {
		return value[1:last]
	}
	return value
}

// take returns a variable, and notes that it has had an effect.
func (e *environment) take(name string) string {
	e.used[name] = true
	return e.values[name]
}

// takeFirst takes the first of the variables that is set, and returns its name and value.
func (e *environment) takeFirst(names ...string) (name, value string) {
	for _, name := range names {
		if e.values[name] != "" {
			return name, e.take(name)
		}
	}
	return "", ""
}

func (e *environment) onOff(name string, unset bool) (bool, error) {
	value := e.take(name)
	if value == "" {
		return unset, nil
	}
	on, err := parseSwitch(value)
	if err != nil {
		return false, ais.Errorf(ais.Invalid, "%s is %q: write on or off", name, value)
	}
	return on, nil
}

func parseSwitch(value string) (bool, error) {
	switch strings.ToLower(strings.TrimSpace(value)) {
	case "enabled", "t":
		return true, nil
	case "disabled", "f":
		return false, nil
	}
	return userinput.Bool(value)
}

// unused returns the names of MinIO's variables that are set and have had no effect.
func (e *environment) unused() (names []string) {
	for _, name := range slices.Sorted(maps.Keys(e.values)) {
		if strings.HasPrefix(name, "MINIO_") && e.values[name] != "" && !e.used[name] {
			names = append(names, name)
		}
	}
	return names
}
