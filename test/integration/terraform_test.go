package integration

import (
	"bufio"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/ais/ais/test/prereq"
)

// terraformLeftovers follows the guide's last command, and fails unless the cluster is as empty as a new one.
const terraformLeftovers = `ais export | tee left.yaml
test "$(grep -cxE '(policies|groups|users|buckets): \[\]' left.yaml)" = 4
`

// prepareTerraform gives a shell OpenTofu and the AWS provider. They reach nothing but the cluster in a directory.
func prepareTerraform(t *testing.T, shell *guideShell, cluster string) {
	tools, err := filepath.Abs("../../bin/_tools/terraform")
	importOK(t, err)
	mirror := filepath.Join(tools, "plugins")
	providers, err := filepath.Glob(mirror + "/*/hashicorp/aws/*/*/terraform-provider-aws*")
	importOK(t, err)
	if len(providers) == 0 {
		prereq.Missing(t, "OpenTofu with the AWS provider")
	}
	source := between(providers[0], mirror+"/", "/") + "/hashicorp/aws"
	required := fmt.Sprintf("terraform {\n required_providers {\n aws = { source = %q }\n }\n}\n", source)
	symlink(t, config(t, required), filepath.Join(shell.dir, "required.tf"))
	symlink(t, filepath.Join(shell.source, "docs/guides/terraform.tf"), filepath.Join(shell.dir, "more.tf"))
	symlink(t, filepath.Join(tools, "bin/tofu"), filepath.Join(shell.bin, "tofu"))

	endpoint := regexp.MustCompile(`http://[\w.]+:\d+`).FindString(sourceText(t, filepath.Join(cluster, "env")))
	settings := config(t, fmt.Sprintf("provider_installation {\n filesystem_mirror { path = %q }\n}\n", mirror))
	shell.env = append(shell.env, "AWS_ENDPOINT_URL="+endpoint, "TF_CLI_CONFIG_FILE="+settings, "CHECKPOINT_DISABLE=1", "TF_CLI_ARGS=-no-color")
	shell.script = config(t, sourceText(t, shell.script)+terraformLeftovers)
	shell.limit = 4 * hangMax // the provider computes for a minute, and polls for another
	if !full() {
		shell.env = append(shell.env, startProvider(t, providers[0], shell), "TF_CLI_ARGS_destroy=-refresh=false")
	}
}

// startProvider runs one provider for all commands, and returns the variable that tells OpenTofu of it. Each command
// would otherwise hash the provider's 1.3 GB and start it several times.
func startProvider(t *testing.T, provider string, shell *guideShell) string {
	cmd := exec.CommandContext(t.Context(), provider, "-debug")
	cmd.Env = append(environment(), shell.env...)
	cmd.Env = append(cmd.Env, "HOME="+shell.home, "AWS_ACCESS_KEY_ID="+rootKey, "AWS_SECRET_ACCESS_KEY="+rootSecret, "AWS_DEFAULT_REGION=us-east-1")
	for _, log := range []string{"SDK", "SDK_PROTO", "SDK_MUX", "SDK_FRAMEWORK", "SDK_HELPER_SCHEMA", "PROVIDER_AWS"} {
		cmd.Env = append(cmd.Env, "TF_LOG_"+log+"=off")
	}
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	out, err := cmd.StdoutPipe()
	importOK(t, err)
	importOK(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() }) // the end of the context kills it
	for lines := bufio.NewScanner(out); lines.Scan(); {
		if line := strings.TrimSpace(lines.Text()); strings.HasPrefix(line, "TF_REATTACH_PROVIDERS=") {
			return strings.ReplaceAll(line, "'", "")
		}
	}
	t.Fatal("the provider ended before it named its socket")
	return ""
}
