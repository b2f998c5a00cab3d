package integration

import (
	"strings"
	"testing"
)

// newMinIOContainer returns a container as a Compose file for MinIO describes it.
func (im *image) newMinIOContainer(t *testing.T) *container {
	c := im.newContainer(t, newLAN(t, 1), 0, "minio")
	c.env = append(c.env, "MINIO_ROOT_USER="+rootKey, "MINIO_ROOT_PASSWORD="+rootSecret, "MINIO_DEFAULT_BUCKETS=first")
	c.writeFile("/etc/hosts", "127.0.0.1 localhost minio\n", 0o644, 0)
	im.mountVolume(c, "/data")
	return c
}

func TestDeployMinIOImageTakesTheUsualCommands(t *testing.T) {
	t.Parallel()
	im := readTarget(t, "minio")
	if im.uid != 0 {
		t.Errorf("the image runs as %d, but MinIO's volumes belong to root", im.uid)
	}
	for name, form := range map[string]struct {
		entrypoint, command []string
		user                int
		bucket              string
	}{
		"no command":   {bucket: "first"},
		"server":       {command: []string{"server", "/data", "--console-address", ":9001"}, bucket: "first"},
		"minio server": {command: []string{"minio", "server", "/data"}, user: 1000, bucket: "first"},
		"shell":        {entrypoint: []string{"/bin/bash"}, command: []string{"-c", "mkdir -p /data/made && exec minio server /data"}, bucket: "made"},
	} {
		t.Run(name, func(t *testing.T) {
			c := im.newMinIOContainer(t)
			c.uid, c.gid = form.user, form.user
			c.command = im.commandLine(form.entrypoint, form.command)
			c.start()
			c.awaitCommand("timeout", "5", "mc", "ready", "local")
			c.mustRun("ls", form.bucket)
			c.stop() // the signal must reach the node
		})
	}
}

func TestDeployMinIOImagePassesTheUsualHealthChecks(t *testing.T) {
	t.Parallel()
	im := readTarget(t, "minio")
	c := im.newMinIOContainer(t)
	if _, err := c.exec("timeout", "1", "mc", "ready", "local"); err == nil {
		t.Error("mc ready passes before the server has started")
	}
	c.command = im.commandLine(nil, []string{"server", "--address", ":9100", "/data"})
	c.start()
	c.awaitCommand("curl", "-f", "http://localhost:9100/minio/health/ready")
	for _, check := range []string{
		"curl -f http://localhost:9100/minio/health/live",
		"wget -q --spider http://localhost:9100/minio/health/live",
		"bash -c ':> /dev/tcp/127.0.0.1/9100'",
		"MC_HOST_local='http://user:pass/w@rd@localhost:9100' mc ready local",
		"mc alias set my-store http://localhost:9100/ user password && http_proxy=http://127.0.0.1:3128 mc --quiet ready my-store --cluster-read",
		"mc config host add old http://localhost:9100 user password && mc ready old/",
	} {
		if _, err := c.exec("timeout", "120", "sh", "-c", check); err != nil {
			t.Error(err)
		}
	}
	for command, want := range map[string]string{
		"mc ready unknown":        "no alias 'unknown'",
		"mc ready ../x":           "invalid alias",
		"mc alias set a nonsense": "invalid URL",
		"mc mb local/second":      "knows only 'mc ready ALIAS'",
	} {
		if _, err := c.exec(strings.Fields(command)...); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want an error with %q", command, err, want)
		}
	}
}

func TestDeployMinIOImageHasItsFiles(t *testing.T) {
	t.Parallel()
	if !strings.Contains(sourceText(t, "../../.dockerignore"), "\ndeploy\n!deploy/minio\n") {
		t.Error(".dockerignore keeps deploy/minio from the build")
	}
}
