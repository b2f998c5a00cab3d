package integration

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/ais/ais/test/prereq"
)

// TestConsole runs the browser tests in proxy/console/ui/test against a three-node cluster.
func TestConsole(t *testing.T) {
	if networkMayChange() { // Chromium then aborts the connections that it is opening, also on loopback
		rerunInOwnNetwork(t)
		return
	}
	const sources = "../../proxy/console/ui"
	chromium := requireProgram(t, "chromium-headless-shell")
	requireProgram(t, "curl")
	nodejs, err := filepath.Abs("../../bin/_tools/node/bin/node") // .ci/console installs it if the machine's is too old
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(nodejs); err != nil {
		if nodejs, err = exec.LookPath("node"); err != nil {
			prereq.Missing(t, describeProgram("node"))
		}
	}
	if _, err := os.Stat(sources + "/node_modules/playwright-core"); err != nil {
		prereq.Missing(t, "the console's npm packages")
	}

	directory := startSlapd(t)
	ldap, err := json.Marshal(map[string]any{"args": append(directory.flags(), directory.ldaps), "password": ldapPassword})
	if err != nil {
		t.Fatal(err)
	}

	cmd := exec.CommandContext(t.Context(), nodejs, "--test-reporter=spec", "test/console.test.js")
	cmd.Dir = sources
	cmd.Env = append(environment(), "HOME="+t.TempDir(), "PATH=/usr/bin:/bin:"+os.Getenv("PATH"),
		"AIS_SLAPD="+string(ldap), "CHROMIUM="+chromium, "AIS_SCREENSHOTS="+os.Getenv("AIS_SCREENSHOTS"),
		"AIS_BIN="+program, "AIS_DEV_DIR="+startDevCluster(t, program, "--iscsi"))
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	runWithoutTurn(t, cmd)
}
