//go:build linux

package cli

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
)

// greet is the page that a newcomer sees.
func (d *dev) greet() {
	w := d.surroundings.Stdout
	what, where := "one node", d.env.Endpoint
	if len(d.nodes) > 1 {
		what, where = fmt.Sprintf("%d nodes", len(d.nodes)), d.env.Endpoint+", or any other node"
	}
	fmt.Fprintf(w, `ais is running on this machine: %s.

  S3 and REST   %s
  web console   %s/_console/
  access key    %s
  secret key    %s

`, what, where, d.env.Endpoint, d.env.AccessKey, d.env.SecretKey)
	t := table{headers: []string{"  NODE", "ENDPOINT", "METRICS", "PROCESS", "DATA", "LOG"}}
	var pids []string
	for _, n := range d.nodes {
		pids = append(pids, strconv.Itoa(n.PID))
		t.add("  "+n.ID, d.tls.scheme()+n.address(), fmt.Sprintf("http://127.0.0.1:%d/metrics", n.Ports.Admin), strconv.Itoa(n.PID),
			near(n.Dir), near(n.log))
	}
	_ = t.print(w, true) // nobody reads a page that cannot be written
	for _, n := range d.nodes {
		if n.planned != "" {
			fmt.Fprintf(w, "\nThe node at %s is in %s, and serves no objects. To end that: ais cluster maintenance stop %s\n", n.address(), n.planned, n.ID)
		}
	}
	fmt.Fprint(w, "\nIn another terminal, set up the shell:\n\n")
	if program, err := os.Executable(); err == nil {
		fmt.Fprint(w, putOnPath(program))
	}
	aws, s3cmd, rclone := "", "--no-ssl", ""
	bench := "  ais bench --op put --pids " + strings.Join(pids, ",") + "\n"
	if d.env.CACert != "" {
		// Not AWS_CA_BUNDLE: rclone fails when that is set.
		aws, s3cmd, rclone = ` --ca-bundle "$AIS_CA_CERT"`, `--ssl --ca-certs="$AIS_CA_CERT"`, ` --ca-cert "$AIS_CA_CERT"`
		bench = "" // it speaks only plain HTTP
	}
	fmt.Fprintf(w, `  source %s
  export AWS_ACCESS_KEY_ID="$AIS_ACCESS_KEY" AWS_SECRET_ACCESS_KEY="$AIS_SECRET_KEY"

Then try:

  ais show cluster
  ais bucket create photos
  echo hello | ais put - photos/hello.txt
  ais ls photos
%s
Or use an S3 client, if you have it installed:

  aws --endpoint-url $AIS_ENDPOINT%s s3 ls s3://photos
  s3cmd --host=${AIS_ENDPOINT#*://} --host-bucket= %s ls s3://photos
  rclone ls :s3,provider=Other,env_auth=true,endpoint="'$AIS_ENDPOINT'":photos%s

Ctrl-C stops the cluster. Run 'ais dev' with the same directory to continue with the same data.
`, shellWord(filepath.Join(d.dir, "env")), bench, aws, s3cmd, rclone)
}

// putOnPath returns the indented shell line after which the command ais runs program, or "" if it does already.
func putOnPath(program string) string {
	if found, err := exec.LookPath("ais"); err == nil {
		if found, err = filepath.EvalSymlinks(found); err == nil && found == program {
			return ""
		}
	}
	if filepath.Base(program) != "ais" {
		return "  ais() { " + shellWord(program) + " \"$@\"; }\n"
	}
	return "  export PATH=" + shellWord(filepath.Dir(program)) + ":\"$PATH\"\n"
}

// shellWord quotes s for a POSIX shell, if it needs that.
func shellWord(s string) string {
	if strings.Trim(s, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._-") == "" {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}

// near is a path as seen from the working directory, where it lies below that.
func near(path string) string {
	if wd, err := os.Getwd(); err == nil {
		if rel, err := filepath.Rel(wd, path); err == nil && !strings.HasPrefix(rel, "..") {
			return rel
		}
	}
	return path
}
