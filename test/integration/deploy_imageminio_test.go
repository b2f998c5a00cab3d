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
		"mc ping old --count 1 && mc ping -x old",
		"mc alias set job http://localhost:9100 " + rootKey + " " + rootSecret + " --api S3v4 && mc ls job && mc admin info job",
		"mc mb job/second && mc mb --ignore-existing job/second job/third && ! mc mb job/second",
		"mkdir /tmp/seed && echo hello > /tmp/seed/a && mc cp -r /tmp/seed job/second && mc cp /tmp/seed/a job/third/b && mc ls job/second/seed/",
		"! curl -f http://localhost:9100/second/seed/a && mc anonymous set download job/second && curl -f http://localhost:9100/second/seed/a",
		"mc anonymous set public job/third && mc anonymous set public job/third && curl -f -T /tmp/seed/a http://localhost:9100/third/c",
	} {
		if _, err := c.exec("timeout", "120", "sh", "-c", check); err != nil {
			t.Error(err)
		}
	}
	for command, want := range map[string]string{
		"mc ready unknown":                   "no alias 'unknown'",
		"mc ready ../x":                      "invalid alias",
		"mc alias set a nonsense":            "invalid URL",
		"mc mirror a job/second":             "does not know 'mirror'",
		"mc mb --with-lock job/locked":       "does not know 'mb --with-lock'",
		"mc anonymous set public job/second": "has another policy",
		"mc ping -c 1 local":                 "9000",
	} {
		if _, err := c.exec(strings.Fields(command)...); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want an error with %q", command, err, want)
		}
	}
}

func TestDeployMinIOImageDropsToTheNamedUser(t *testing.T) {
	t.Parallel()
	im := readTarget(t, "minio")
	c := im.newMinIOContainer(t)
	c.env = append(c.env, "MINIO_USERNAME=store", "MINIO_GROUPNAME=store", "MINIO_UID=1234", "MINIO_GID=1235")
	c.command = im.commandLine(nil, nil)
	c.mkdir("/data/.ais.sys", 0o700, 0, 0)
	if _, err := c.exec(c.command...); err == nil || !strings.Contains(err.Error(), "chown -R 1234:1235 /data/.ais.sys") {
		t.Fatalf("with root's files: got %v, want the command that repairs them", err)
	}
	if _, err := c.exec("busybox", "chown", "1234:1235", "/data/.ais.sys"); err != nil {
		t.Fatal(err)
	}
	c.start()
	c.awaitCommand("timeout", "5", "mc", "ready", "local")
	if owner, err := c.exec("busybox", "stat", "-c", "%u:%g", "/data/.ais.sys/node.json"); err != nil || strings.TrimSpace(owner) != "1234:1235" {
		t.Errorf("got the owner %q, error %v", owner, err)
	}
	c.stop()
}

func TestDeployMinIOImageHasItsFiles(t *testing.T) {
	t.Parallel()
	if !strings.Contains(sourceText(t, "../../.dockerignore"), "\ndeploy\n!deploy/minio\n") {
		t.Error(".dockerignore keeps deploy/minio from the build")
	}
}
