package integration

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/ais/ais/test/miniotest"
)

// provisioningFiles are the files that provisioning reads. @ stands for "arn:aws:s3:::".
var provisioningFiles = map[string]string{
	"app.json":      `{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Principal":{"AWS":["*"]},"Action":["s3:*"],"Resource":["@app","@app/*"]}]}`,
	"read.json":     `{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":["s3:GetObject","s3:GetBucketLocation"],"Resource":["@*"]}]}`,
	"useless.json":  `{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":["admin:Heal"]}]}`,
	"nousers.json":  `{"Version":"2012-10-17","Statement":[{"Effect":"Deny","Action":["admin:CreateUser"]}]}`,
	"misspelt.json": `{"Version":"2012-10-17","Statement":[{"Effect":"Deny","Action":["s3:GetObjekt"],"Resource":["@*"]}]}`,
	"empty.json":    `{"Version":"2012-10-17","Statement":[]}`,
}

// provisioning are the arguments of mc, each with a text that its output must have. ! marks a failure. The alias s is root,
// whose access key is $ROOT. Any other alias is an access key, whose secret is the alias and "-secret".
const provisioning = `mb s/app s/other
cp app.json s/app/k
cp app.json s/other/k
admin user add s ann short-lived-secret
admin user add s ann ann-secret
! admin user add s bob short
! admin user add s $ROOT another-secret
! cat ann/app/k
! mb ann/mine
admin policy ls s | consoleAdmin
admin policy attach s readonly --user ann
admin policy attach s readonly --user ann
cat ann/other/k
! ls ann/other
admin policy create s admin app.json
admin policy create s admin app.json
admin policy info s admin | arn:aws:s3:::app/*
! admin policy create s bad misspelt.json
! admin policy create s bad empty.json
! admin policy attach s bad --user ann | does not exist
! admin policy rm s readonly
admin group add s staff ann
! admin group add s staff nobody | does not exist
admin policy attach s admin --group staff
admin policy detach s readonly --user ann
admin group info s staff | Policy: admin
admin policy entities s --user ann | staff
cp app.json ann/app/new
! cat ann/other/k
! admin user ls ann
! admin policy rm s admin
! admin group rm s staff
admin group disable s staff
! cat ann/app/k
admin group enable s staff
admin user svcacct add s ann --access-key reader --secret-key reader-secret --policy read.json --name backup
! admin user svcacct add s ann --access-key reader --secret-key reader-secret
admin user svcacct info s reader | Name: backup
admin user svcacct info s reader --policy | s3:GetObject
cat reader/app/k
! cat reader/other/k
! cp app.json reader/app/new
admin user svcacct edit s reader --policy app.json
cp app.json reader/app/new
admin accesskey disable s reader
! cat reader/app/k
admin accesskey enable s reader
admin user disable s ann
admin user ls s | disabled
! cat ann/app/k
admin user enable s ann
admin accesskey create ann | Secret Key
admin accesskey ls ann | reader
admin user svcacct rm s reader
! cat reader/app/k
admin user svcacct add s $ROOT --access-key job --secret-key job-secret --policy read.json
admin user svcacct ls s $ROOT | job
cat job/other/k
! rm job/other/k
admin accesskey create s --access-key full --secret-key full-secret --expiry-duration 1h
admin user add full bob bob-secret
admin policy attach full consoleAdmin --user bob
admin user info bob bob | PolicyName: consoleAdmin
admin user policy bob bob | admin:*
quota set bob/app --size 1GiB
quota info s/app | hard quota of 1.0 GiB
quota clear s/app
quota info s/app | 0 B
! quota info s/absent
admin info bob | 1 drive online, 0 drives offline
admin policy create s nousers nousers.json
admin policy attach s nousers --user bob
! admin user add bob eve eve-secret
admin group rm s staff ann
admin group rm s staff
admin policy rm s admin
admin user rm s ann
! admin user info s ann | does not exist`

func TestProvisioningWithMCEndsAsOnMinIO(t *testing.T) {
	t.Parallel()
	t.Run("minio", func(t *testing.T) {
		t.Parallel()
		s := miniotest.Start(t)
		newMCShell(t, s.Client.EndpointURL().Host, s.AccessKey, s.SecretKey).play(provisioning)
	})
	t.Run("ais", func(t *testing.T) {
		t.Parallel()
		shell := newMCShell(t, startNode(t).address(), rootKey, rootSecret)
		shell.play(provisioning)
		shell.play(`admin accesskey info s job | embedded
admin user svcacct add s $ROOT --access-key idle --secret-key idle-secret --policy useless.json
! cat idle/app/k
! admin config get s region | ais show config`)
	})
}

// mcShell runs mc against one server.
type mcShell struct {
	t         *testing.T
	dir, root string
	env       []string
}

func newMCShell(t *testing.T, address, rootKey, rootSecret string) *mcShell {
	s := &mcShell{t: t, dir: t.TempDir(), root: rootKey}
	s.env = []string{"HOME=" + s.dir, "MC_CONFIG_DIR=" + s.dir + "/mc", fmt.Sprintf("MC_HOST_s=http://%s:%s@%s", rootKey, rootSecret, address)}
	for key := range strings.FieldsSeq("ann bob reader job full idle") {
		s.env = append(s.env, fmt.Sprintf("MC_HOST_%s=http://%[1]s:%[1]s-secret@%s", key, address))
	}
	for name, text := range provisioningFiles {
		importOK(t, os.WriteFile(filepath.Join(s.dir, name), []byte(strings.ReplaceAll(text, "@", "arn:aws:s3:::")), 0o644))
	}
	return s
}

var mcStep = regexp.MustCompile(`^(! )?([^|]+)(?:\| (.*))?$`)

func (s *mcShell) play(script string) {
	for line := range strings.SplitSeq(strings.ReplaceAll(script, "$ROOT", s.root), "\n") {
		step := mcStep.FindStringSubmatch(line)
		cmd := exec.CommandContext(s.t.Context(), miniotest.Program(s.t, "mc"), strings.Fields(step[2])...)
		cmd.Dir = s.dir
		cmd.Env = s.env
		out, err := cmd.CombinedOutput()
		if fails := step[1] != ""; (err != nil) != fails || !strings.Contains(string(out), step[3]) {
			s.t.Errorf("%s: got %v\n%s", line, err, out)
		}
	}
}
