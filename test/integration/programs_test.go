package integration

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ais/ais/test/prereq"
)

// findProgram returns the path of an installed program. It prefers the builds that CI tests to one on PATH.
// A python3 counts only if it has boto3.
func findProgram(name string) (string, error) {
	for _, candidate := range []string{"/usr/bin/" + name, "/usr/sbin/" + name, "/sbin/" + name, "../../bin/_tools/conda/bin/" + name, "../../bin/_tools/clients/bin/" + name, "../../bin/_tools/vault/bin/" + name,
		"../../bin/_tools/rabbitmq/bin/" + name, name} {
		path, err := exec.LookPath(candidate)
		if err == nil && (name != "python3" || hasBoto3(path)) {
			return path, nil
		}
	}
	return "", fmt.Errorf("%s is not installed", describeProgram(name))
}

func hasBoto3(python string) bool {
	cmd := exec.Command(python, "-c", "import importlib.util; assert importlib.util.find_spec('boto3')")
	cmd.Env = programEnvironment(python)
	return cmd.Run() == nil
}

func describeProgram(name string) string {
	if name == "python3" {
		return "the program python3 with boto3"
	}
	return "the program " + name
}

// programEnvironment returns the environment for an installed program. One that the user installed may need the
// user's interpreter and Python packages. HOME stays hidden, and with it the user's client configuration.
func programEnvironment(path string) []string {
	if strings.HasPrefix(path, "/usr/bin/") {
		return environment()
	}
	return append(environment(), "PATH="+os.Getenv("PATH"), "PYTHONUSERBASE="+filepath.Join(os.Getenv("HOME"), ".local"))
}

// requireProgram returns the path of a program, or ends the test if it is not installed.
func requireProgram(t testing.TB, name string) string {
	t.Helper()
	path, err := findProgram(name)
	if err != nil {
		prereq.Missing(t, describeProgram(name))
	}
	return path
}

// requireFUSE ends the test unless it can mount and unmount FUSE file systems.
func requireFUSE(t testing.TB) {
	t.Helper()
	prereq.Root(t, "to mount a FUSE file system")
	if _, err := os.Stat("/dev/fuse"); err != nil {
		prereq.Missing(t, "the device /dev/fuse")
	}
}
