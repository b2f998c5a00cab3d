package integration

import (
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
)

// ownNetworkVariable is set in the process that rerunInOwnNetwork starts.
const ownNetworkVariable = "AIS_TEST_OWN_NETWORK"

// networkMayChange reports whether other tests can add and remove interfaces beside this one, as newLAN does.
func networkMayChange() bool {
	return os.Geteuid() == 0 && os.Getenv(ownNetworkVariable) == ""
}

// rerunInOwnNetwork runs a top-level test in another process, whose network has only the loopback interface.
func rerunInOwnNetwork(t *testing.T) {
	self, err := os.Executable()
	importOK(t, err)
	const script = `"$0" link set lo up && exec "$@"`
	cmd := exec.CommandContext(t.Context(), "sh", "-c", script, requireProgram(t, "ip"), self, "-test.v", "-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), ownNetworkVariable+"=1", "AIS_BIN="+realProgram, "AIS_MINIATURE_BIN="+program)
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET, Pdeathsig: syscall.SIGKILL}
	runWithoutTurn(t, cmd)
}

// runWithoutTurn runs a long command beside the other tests, and logs its output. The command does not wait for the
// test's turn among the parallel ones.
func runWithoutTurn(t *testing.T, cmd *exec.Cmd) {
	var output strings.Builder
	cmd.Stdout = &output
	cmd.Stderr = &output
	importOK(t, cmd.Start())
	aloneIfFull(t)
	err := cmd.Wait()
	t.Log(&output)
	if err != nil {
		t.Error(err)
	}
}
