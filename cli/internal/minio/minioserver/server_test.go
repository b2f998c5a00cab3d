//go:build linux

package minioserver

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/policy"
)

// start is a way to start the server, in a directory that has the given files.
type start struct {
	args  string // "" is "data"
	flags map[string]string
	env   string            // pairs, separated by white space
	files map[string]string // a name that ends in a slash is a folder
}

func (s start) translate(t *testing.T) (*Server, error) {
	t.Chdir(t.TempDir())
	writeFiles(t, s.files)
	args := strings.Fields(s.args)
	if s.args == "" {
		args = []string{"data"}
	}
	return Translate(t.Context(), Input{Args: args, Flags: s.flags, Environ: append(strings.Fields(s.env), "HOME=home"), Secrets: "secrets", Network: testNetwork{}, Root: "."})
}

func writeFiles(t *testing.T, files map[string]string) {
	for name, text := range files {
		err := os.MkdirAll(filepath.Dir(name), 0o755)
		if err == nil && !strings.HasSuffix(name, "/") {
			err = os.WriteFile(name, []byte(text), 0o644)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// describe lists all that differs from a start without flags and variables.
func describe(s *Server) string {
	var parts []string
	add := func(value any, usual string) {
		if text := fmt.Sprint(value); text != usual {
			parts = append(parts, strings.TrimPrefix(text, "map"))
		}
	}
	delete(s.Node, "dir")
	add(filepath.Base(s.Dir), "data")
	add(s.Node, "map[listen::9000]")
	add(s.Plan.AccessKey+":"+s.Plan.SecretKey, ":")
	add(s.Plan.Settings, "map[]")
	add(s.Loopback, "")
	add(s.Certificates, "[]")
	for _, b := range s.Plan.Buckets {
		add(fmt.Sprint(b.Name, " ", b.Policy != ""), "")
	}
	add(fmt.Sprint("ignored ", s.Ignored), "ignored []")
	return strings.Join(parts, "; ")
}

func TestTranslate(t *testing.T) {
	const root = "MINIO_ROOT_USER=admin MINIO_ROOT_PASSWORD=password "
	pair := func(dir string) map[string]string {
		return map[string]string{dir + "/public.crt": "", dir + "/private.key": "", dir + "/CAs/": ""}
	}
	for name, c := range map[string]struct {
		start
		want string
	}{
		"nothing":         {start{}, ""},
		"root":            {start{env: root}, "admin:password"},
		"old names":       {start{env: "MINIO_ACCESS_KEY=old MINIO_SECRET_KEY=password"}, "old:password"},
		"names of ais":    {start{env: "AIS_ROOT_ACCESS_KEY=own AIS_ROOT_SECRET_KEY=password"}, "own:password"},
		"a client's keys": {start{env: root + "MINIO_ACCESS_KEY=app MINIO_SECRET_KEY=x"}, "admin:password; ignored [MINIO_ACCESS_KEY MINIO_SECRET_KEY]"},
		"secret files": {start{env: root + "MINIO_ROOT_USER_FILE=user MINIO_ROOT_PASSWORD_FILE=./pw",
			files: map[string]string{"secrets/user": "docker\r\n", "pw": "from a file\n"}}, "docker:from a file"},
		"the variables of MinIO's image": {start{env: root + "MINIO_ROOT_USER_FILE=access_key MINIO_SECRET_KEY_FILE=secret_key " +
			"MINIO_KMS_SECRET_KEY_FILE=kms_master_key MINIO_CONFIG_ENV_FILE=config.env"}, "admin:password"},
		"Docker secrets without variables": {start{files: map[string]string{"secrets/access_key": "docker", "secrets/secret_key": "password"}}, "docker:password"},
		"a missing file beside its value":  {start{env: root + "MINIO_ROOT_USER_FILE=gone"}, "admin:password; ignored [MINIO_ROOT_USER_FILE]"},
		"a file of variables": {start{args: " ", env: root + "MINIO_CONFIG_ENV_FILE=env", files: map[string]string{
			"env": "\ufeff# keys\r\nexport MINIO_ROOT_PASSWORD='a#b $c \"d'\r\n\r\nMINIO_VOLUMES = \"/mnt/disk\"\r\nMINIO_OPTS=x"}},
			`disk; admin:a#b $c "d; ignored [MINIO_OPTS]`},
		"volumes and an argument": {start{env: "MINIO_VOLUMES=other"}, "other; ignored [the argument data, because MINIO_VOLUMES is set]"},
		"addresses":               {start{env: "MINIO_ADDRESS=[::1]:1 MINIO_CONSOLE_ADDRESS=:2"}, "[console::2 listen:[::1]:1]; 127.0.0.1:1"},
		"a flag wins":             {start{env: "MINIO_ADDRESS=:1", flags: map[string]string{"address": ":3"}}, "[listen::3]; ignored [MINIO_ADDRESS]"},
		"one port for both":       {start{flags: map[string]string{"console-address": ":9000"}}, ""},
		"no browser":              {start{env: "MINIO_BROWSER=Off", flags: map[string]string{"console-address": ":9001"}}, "[console:off listen::9000]"},
		"logging":                 {start{flags: map[string]string{"json": "true", "quiet": "true", "ftp": "x"}}, "[listen::9000 log-format:json log-level:warn]; ignored [--ftp]"},
		"default certificates": {start{files: pair("home/.minio/certs")},
			"[listen::9000 tls-cert:home/.minio/certs/public.crt tls-key:home/.minio/certs/private.key]"},
		"config-dir":             {start{flags: map[string]string{"config-dir": "c"}, files: pair("c/certs")}, "[listen::9000 tls-cert:c/certs/public.crt tls-key:c/certs/private.key]"},
		"only a CA":              {start{flags: map[string]string{"certs-dir": "c"}, files: map[string]string{"c/CAs/ca.crt": ""}}, "ignored [c/CAs]"},
		"region":                 {start{env: "MINIO_REGION_NAME=a MINIO_SITE_REGION=eu-west-1"}, "[s3.region:eu-west-1]; ignored [MINIO_REGION_NAME]"},
		"lists":                  {start{env: "MINIO_DOMAIN=S3.example,minio MINIO_API_CORS_ALLOW_ORIGIN=http://a,*"}, "[s3.cors_origins:http://a * s3.domain:s3.example minio]"},
		"compression":            {start{env: "MINIO_COMPRESSION_ENABLE=On MINIO_COMPRESSION_EXTENSIONS=.log"}, "[bucket.compression:zstd]; ignored [MINIO_COMPRESSION_EXTENSIONS]"},
		"no compression":         {start{env: "MINIO_COMPRESSION_ENABLE=off"}, "[bucket.compression:off]"},
		"public metrics":         {start{env: "MINIO_PROMETHEUS_AUTH_TYPE=public"}, "[listen::9000 public-metrics:true]"},
		"metrics by jwt":         {start{env: "MINIO_PROMETHEUS_AUTH_TYPE=jwt"}, ""},
		"files of the old names": {start{env: root + "MINIO_ACCESS_KEY_FILE=./u MINIO_SECRET_KEY_FILE=./p", files: map[string]string{"u": "real", "p": "real-secret"}}, "real:real-secret"},
		"absent certificates":    {start{flags: map[string]string{"certs-dir": "gone"}}, "ignored [--certs-dir gone, which does not exist, so the server uses plain HTTP]"},
		"Silo's certificates":    {start{files: pair("home/.silo/certs")}, "[listen::9000 tls-cert:home/.silo/certs/public.crt tls-key:home/.silo/certs/private.key]"},
		"a second certificate": {start{flags: map[string]string{"certs-dir": "c"}, files: map[string]string{"c/public.crt": "", "c/private.key": "", "c/b/public.crt": ""}},
			"[listen::9000 tls-cert:c/public.crt tls-key:c/private.key]; [c/b]"},
		"impossible domains": {start{env: "MINIO_DOMAIN=http://x,s3.example,localhost:9000,127.0.0.1"}, "[s3.domain:s3.example]; ignored [http://x in MINIO_DOMAIN, which is not a domain name " +
			"localhost:9000 in MINIO_DOMAIN, which is not a domain name 127.0.0.1 in MINIO_DOMAIN, which is not a domain name]"},
		"harmless names": {start{env: "MINIO_POLICY_NAME=a MINIO_IAM_USER=b MINIO_IDENTITY_OPENID_SCOPES=c MINIO_KMS_MASTER_KEY_FILE=kms_master_key"},
			"ignored [MINIO_IAM_USER MINIO_IDENTITY_OPENID_SCOPES MINIO_POLICY_NAME]"},
		"default buckets": {start{env: "MINIO_DEFAULT_BUCKETS=one,two:public;three:none,"}, "one false; two true; three false"},
		"impossible buckets": {start{env: "MINIO_DEFAULT_BUCKETS=my_bucket,one:readonly,two"},
			"two false; ignored [my_bucket in MINIO_DEFAULT_BUCKETS, which is not a bucket name one:readonly in MINIO_DEFAULT_BUCKETS, whose access is not none, download, upload or public]"},
		"webhooks": {start{env: "MINIO_NOTIFY_WEBHOOK_ENABLE=on MINIO_NOTIFY_WEBHOOK_ENDPOINT=http://a MINIO_NOTIFY_WEBHOOK_ENABLE_B=on MINIO_NOTIFY_WEBHOOK_ENDPOINT_B=http://b " +
			"MINIO_NOTIFY_WEBHOOK_AUTH_TOKEN_B=t MINIO_NOTIFY_WEBHOOK_ENDPOINT_C=http://c"},
			"[notify.webhook_tokens:B=t notify.webhooks:_=http://a B=http://b]; ignored [MINIO_NOTIFY_WEBHOOK_ENDPOINT_C]"},
		"protections that are off": {start{env: "MINIO_KMS_AUTO_ENCRYPTION=off MINIO_KMS_SECRET_KEY= MINIO_API_ROOT_ACCESS=on MINIO_IDENTITY_LDAP_ENABLE=off"},
			"ignored [MINIO_API_ROOT_ACCESS MINIO_IDENTITY_LDAP_ENABLE MINIO_KMS_AUTO_ENCRYPTION]"},
	} {
		t.Run(name, func(t *testing.T) {
			s, err := c.translate(t)
			if err != nil {
				t.Fatal(err)
			}
			if got := describe(s); got != c.want {
				t.Errorf("got  %s\nwant %s", got, c.want)
			}
		})
	}
}

func TestRefusals(t *testing.T) {
	for _, c := range []struct {
		start
		want string
	}{
		{start{args: " "}, "no directory"},
		{start{env: "MINIO_KMS_SECRET_KEY=k:dg==", files: map[string]string{"data/.minio.sys/format.json": "{}"}}, "ais import REMOTE"},
		{start{files: map[string]string{"data/node.json": "", "data/control/": ""}}, "ais node --dir"},
		{start{files: map[string]string{"data/node.json": "", "data/control/": "", "data/.minio.sys/": ""}}, "ais import --drive"},
		{start{args: "/"}, "is a mount point"}, // at least /proc is one
		{start{files: map[string]string{"data": ""}}, "not a directory"},
		{start{env: "MINIO_ROOT_USER=admin"}, "only one of MINIO_ROOT_USER and MINIO_ROOT_PASSWORD"},
		{start{env: "MINIO_ROOT_USER=admin MINIO_ROOT_PASSWORD=short"}, "MINIO_ROOT_PASSWORD has 5 characters"},
		{start{env: "MINIO_ROOT_USER=a/b MINIO_ROOT_PASSWORD=password"}, "MINIO_ROOT_USER: "},
		{start{env: "MINIO_ROOT_USER=admin MINIO_ROOT_PASSWORD_FILE=gone"}, "MINIO_ROOT_PASSWORD_FILE: "},
		{start{env: "MINIO_CONFIG_ENV_FILE=gone"}, "MINIO_CONFIG_ENV_FILE: "},
		{start{env: "MINIO_CONFIG_ENV_FILE=env", files: map[string]string{"env": "A=1\nhunter2\n"}}, "line 2"},
		{start{env: "MINIO_ADDRESS=9000"}, "HOST:PORT"},
		{start{env: "MINIO_BROWSER=maybe"}, "on or off"},
		{start{env: "AIS_TAKEOVER=yes"}, "copy or move"},
		{start{args: strings.Repeat("{1...999}", 450)}, "more than 16384 drives"},
		{start{args: strings.Repeat("{1...999}", 2000)}, "more than 4096 bytes"},
		{start{env: "MINIO_CONFIG_ENV_FILE=/dev/zero"}, "larger than 4 MiB"},
		{start{env: "MINIO_NOTIFY_WEBHOOK_ENABLE_A=on"}, "MINIO_NOTIFY_WEBHOOK_ENDPOINT_A is not set"},
		{start{flags: map[string]string{"config": "c.yaml"}}, "--config is not supported"},
		{start{flags: map[string]string{"certs-dir": "file"}, files: map[string]string{"file": ""}}, "cannot read the certificates"},
		{start{files: map[string]string{"home/.minio/certs/public.crt": ""}}, "lacks private.key"},
		{start{files: map[string]string{"home/.minio/certs/a.example/public.crt": ""}}, "plain HTTP"},
		{start{env: "MINIO_KMS_SECRET_KEY=k:hunter2"}, "MINIO_KMS_SECRET_KEY is not supported"},
		{start{env: "MINIO_KMS_SECRET_KEY_FILE=kms_master_key", files: map[string]string{"secrets/kms_master_key": "k:hunter2"}}, "MINIO_KMS_SECRET_KEY is not supported"},
		{start{env: "MINIO_KMS_AUTO_ENCRYPTION=on"}, "unencrypted"},
		{start{env: "MINIO_IDENTITY_LDAP_SERVER_ADDR=ldap:636"}, "ais identity add"},
		{start{env: "MINIO_API_ROOT_ACCESS=true"}, "the root key would work"},
		{start{env: "MINIO_POLICY_PLUGIN_URL=http://opa"}, "data/.ais.sys --listen :9000"},
		{start{env: "MINIO_API_ROOT_ACCESS=off"}, "the root key would work"},
	} {
		t.Run(c.want, func(t *testing.T) {
			_, err := c.translate(t)
			if err == nil || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "hunter2") {
				t.Errorf("%+v: got %.300v, want %q and no secret", c.start, err, c.want)
			}
			if _, err := os.Stat(filepath.Join("data", StateFolder)); err == nil {
				t.Error("the refused start has written to the directory")
			}
		})
	}
}

func TestStoredSettingsLieBelowTheEnvironment(t *testing.T) {
	stored := map[string]string{"MINIO_API_CORS_ALLOW_ORIGIN": "https://a", "MINIO_API_STALE_UPLOADS_EXPIRY": "soon",
		"MINIO_NOTIFY_WEBHOOK_ENABLE_a": "on", "MINIO_NOTIFY_WEBHOOK_ENDPOINT_a": "http://a"}
	for env, want := range map[string][2]string{ // the webhooks among the defaults and the settings
		"":                                  {"a=http://a", ""},
		"MINIO_NOTIFY_WEBHOOK_ENABLE_a=off": {"", ""},
		"MINIO_NOTIFY_WEBHOOK_ENABLE_B=on MINIO_NOTIFY_WEBHOOK_ENDPOINT_B=http://b": {"", "B=http://b a=http://a"},
	} {
		s, err := start{env: env}.translate(t)
		if err != nil {
			t.Fatal(err)
		}
		leftOut, err := Inherit(&s.Plan, stored, s.Getenv)
		got := [2]string{s.Plan.Defaults[control.NotifyWebhooks], s.Plan.Settings[control.NotifyWebhooks]}
		if err != nil || len(leftOut) != 1 || got != want || s.Plan.Defaults[control.S3CORSOrigins] != "https://a" {
			t.Errorf("%s: got %+v without %v, error %v", env, s.Plan, leftOut, err)
		}
	}
}

func TestTheCLIFindsTheServersRootKey(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFiles(t, map[string]string{"secrets/pw": "password"})
	env := map[string]string{"MINIO_ACCESS_KEY": "old", "MINIO_SECRET_KEY_FILE": "pw"}
	if key, err := ReadRootKey(func(name string) string { return env[name] }, "secrets"); err != nil || key.User != "old" || key.Password != "password" {
		t.Errorf("got %+v, error %v", key, err)
	}
}

func TestAnonymousPolicies(t *testing.T) {
	for access, want := range map[string][2]bool{"download": {true, false}, "upload": {false, true}, "public": {true, true}} {
		document, _ := anonymousPolicy("site", access)
		_, err := policy.ParseBucket([]byte(document), "site", func(string) bool { return true })
		if got := [2]bool{strings.Contains(document, "s3:GetObject"), strings.Contains(document, "s3:PutObject")}; err != nil || got != want {
			t.Errorf("%s: got %s, error %v, want reads and writes %v", access, document, err, want)
		}
	}
}

func TestScanNamesEachFolderThatItSkipsOnce(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFiles(t, map[string]string{"empty/": "", "nested/a/b/": "", "kept/.gitkeep": "", "full/a/file": "", "No_Bucket/": "",
		".ais.sys/lock": "", "lost+found/": "", "file": ""})
	var log strings.Builder
	folders := NewFolders(".", slog.New(slog.NewTextHandler(&log, nil)))
	for range 2 {
		all, empty, err := folders.Scan()
		if got, want := fmt.Sprint(all, empty, err), "[empty full kept nested] [empty kept nested] <nil>"; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	if got := log.String(); strings.Count(got, "\n") != 2 || !strings.Contains(got, "folder=full") || !strings.Contains(got, "folder=No_Bucket") {
		t.Errorf("got log %q", got)
	}
}
