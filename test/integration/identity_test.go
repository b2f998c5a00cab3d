package integration

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"github.com/coreos/go-oidc/v3/oidc/oidctest"
	"github.com/go-ldap/ldap/v3"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/ais/ais/api/client"
)

// teamPolicy lets a user create buckets, and use the prefix of its team in the bucket shared.
const teamPolicy = `{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":"s3:CreateBucket","Resource":"*"},
	{"Effect":"Allow","Action":"s3:*Object","Resource":"arn:aws:s3:::shared/${aws:PrincipalTag/team}/*"}]}`

// TestIdentityProviders signs in through a node without data. The sign-ins by browser are part of TestConsole.
func TestIdentityProviders(t *testing.T) {
	t.Parallel()
	directory := startSlapd(t)
	f := startFleet(t, 2)
	gateway := f.add("--roles", "proxy")
	admin := func(t *testing.T, stdin string, args ...string) string {
		t.Helper()
		out, err := runAIS(t.Context(), gateway, strings.NewReader(stdin), args...)
		if err != nil {
			t.Fatal(err)
		}
		return string(out)
	}
	admin(t, "", "bucket", "create", "shared")
	admin(t, "", "policy", "set", "team", config(t, teamPolicy))
	admin(t, "", "user", "group", "set", "teams", "team")
	addStaff := slices.Concat([]string{"identity", "add", "ldap", "staff", directory.ldaps, "--map", "groups=Analysts -> group:teams", "--variable", "team=ou", "--key-max", "7d", "--recheck", "1s", "--quota-objects", "2"}, directory.flags())
	if _, err := runAIS(t.Context(), gateway, strings.NewReader("wrong"), addStaff...); err == nil || !strings.Contains(err.Error(), "Invalid Credentials") {
		t.Errorf("a wrong bind password: got %v", err)
	}
	admin(t, ldapPassword, addStaff...)

	f.run(t, "passwords", func(t *testing.T) { testPasswords(t, gateway) })
	f.run(t, "every node and the audit log", func(t *testing.T) {
		alice := signInAs(t, gateway, "ALICE")
		for _, n := range f.nodes {
			if err := putAs(t, n, alice, "red/a"); err != nil {
				t.Error(err)
			}
			if err := putAs(t, n, alice, "blue/a"); err == nil {
				t.Error("alice wrote to the prefix of another team")
			}
		}
		records := auditRecords(t, gateway, `"staff:alice"`)
		if last := len(records) - 1; last < 0 || records[last].Operation != "AssumeRoleWithLDAPIdentity" || records[last].Person != "alice Example" {
			t.Errorf("got the audit records %+v", records)
		}
		if got := admin(t, "", "show", "log", "--audit"); !strings.Contains(got, "person=") {
			t.Errorf("ais show log does not name the person: %s", got)
		}
	})
	f.run(t, "ais login", func(t *testing.T) { testLoginCommand(t, gateway) })
	f.run(t, "the quota of a user", func(t *testing.T) { testProviderQuota(t, gateway, admin) })
	f.run(t, "the credentials of a user", func(t *testing.T) { testSignOnUser(t, gateway, admin) })
	f.run(t, "boto3", func(t *testing.T) { testWebIdentity(t, gateway, admin) })
	f.run(t, "changes in the directory", func(t *testing.T) {
		alice, bob, carol := signInAs(t, gateway, "alice"), signInAs(t, gateway, "bob"), signInAs(t, gateway, "carol")
		leave, move := ldap.NewModifyRequest("cn=analysts,ou=groups,"+ldapSuffix, nil), ldap.NewModifyRequest(personDN("alice"), nil)
		leave.Delete("member", []string{personDN("carol")})
		move.Replace("ou", []string{"blue"})
		if err := errors.Join(directory.Del(ldap.NewDelRequest(personDN("bob"), nil)), directory.Modify(leave), directory.Modify(move)); err != nil {
			t.Fatal(err)
		}
		f.everywhere(hangMax, "bob and carol are signed out, and alice has moved", func(n *node) error {
			return errors.Join(wantRevoked(t, n, bob), wantRevoked(t, n, carol), putAs(t, n, alice, "blue/a"))
		})
		admin(t, "", "identity", "revoke", "staff:alice")
		if err := wantRevoked(t, gateway, alice); err != nil {
			t.Error(err)
		}
	})
	f.run(t, "StartTLS", func(t *testing.T) {
		admin(t, ldapPassword, slices.Concat([]string{"identity", "add", "ldap", "second", directory.startTLS, "--map", "uid=eve -> policy:readonly"}, directory.flags())...)
		if status, body := askSTS(t, gateway, "eve", "eve-password"); status != 400 || !strings.Contains(body, "several ldap providers") {
			t.Errorf("no directory is named: got %d %s", status, body)
		}
		if status, body := askSTS(t, gateway, "second:eve", "eve-password"); status != 200 {
			t.Errorf("got %d %s", status, body)
		}
		admin(t, "", "identity", "rm", "second")
	})
	f.run(t, "a directory that is down", func(t *testing.T) {
		alice := signInAs(t, gateway, "alice")
		directory.stop()
		if status, body := askSTS(t, gateway, "alice", "alice-password"); status != 400 || !strings.Contains(body, "IDPCommunicationError") {
			t.Errorf("got %d %s", status, body)
		}
		admin(t, "", "ls", "shared")
		eventually(t, hangMax, "alice is signed out", func() error { return wantRevoked(t, gateway, alice) })
	})
	texts := auditFiles(t, gateway)
	if all := texts[0] + texts[1] + gateway.logText() + admin(t, "", "identity", "ls", "--json"); strings.Contains(all, "-password") {
		t.Error("a log or the list of providers shows a password")
	}
}

func askSTS(t *testing.T, n *node, name, password string) (status int, body string) {
	t.Helper()
	reply, err := plain.PostForm(n.url(), url.Values{"Action": {"AssumeRoleWithLDAPIdentity"}, "LDAPUsername": {name}, "LDAPPassword": {password}})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = reply.Body.Close() }()
	text, err := io.ReadAll(reply.Body)
	if err != nil {
		t.Fatal(err)
	}
	return reply.StatusCode, string(text)
}

func testPasswords(t *testing.T, n *node) {
	const wrong = "the user name or the password is wrong"
	for _, c := range [][3]string{
		{"alice", "", wrong}, {"alice", "bob-password", wrong}, {"nobody", "alice-password", wrong}, {"", "", wrong},
		{"ali*", "alice-password", wrong}, {"*", "alice-password", wrong}, {"alice)(uid=*", "alice-password", wrong}, {`\61lice`, "alice-password", wrong},
		{"eve", "eve-password", "no rule of identity provider"},
	} {
		if status, body := askSTS(t, n, c[0], c[1]); status != http.StatusForbidden || !strings.Contains(body, c[2]) {
			t.Errorf("%q: got %d %s", c, status, body)
		}
	}
	signInAs(t, n, "o(d*d)")
	reply, err := plain.Post(n.url()+"/?Action=AssumeRoleWithLDAPIdentity&LDAPUsername=alice&LDAPPassword=alice-password", "", nil)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := readReply(reply); err != nil || !strings.Contains(string(got.body), "<SessionToken>") {
		t.Errorf("parameters in the query: got %v, %v", got, err)
	}
}

// testProviderQuota gives two buckets to a user who is not signed in, through a file.
func testProviderQuota(t *testing.T, n *node, admin func(*testing.T, string, ...string) string) {
	admin(t, "", "apply", "-f", config(t, "buckets: [{name: first, owner: 'staff:dave'}, {name: second, owner: 'staff:dave'}]"))
	admin(t, "x", "put", "-", "first/a")
	admin(t, "x", "put", "-", "second/a")
	if _, err := runAIS(t.Context(), n, strings.NewReader("x"), "put", "-", "second/b"); err == nil || !strings.Contains(err.Error(), `quota of user "staff:dave"`) {
		t.Errorf("a third object: got %v", err)
	}
	for command, want := range map[string]string{"export": "owner: staff:dave", "user show staff:dave": "2 objects", "show cluster": "user staff:dave is over quota"} {
		if got := admin(t, "", strings.Fields(command)...); !strings.Contains(got, want) {
			t.Errorf("ais %s: got %s, want %q", command, got, want)
		}
	}
}

// signInAs uses MinIO's client library.
func signInAs(t *testing.T, n *node, name string) (v credentials.Value) {
	t.Helper()
	provider, err := credentials.NewLDAPIdentity(n.url(), name, strings.ToLower(name)+"-password")
	if err != nil {
		t.Fatal(err)
	}
	eventually(t, hangMax, name+" signs in", func() (err error) {
		v, err = provider.GetWithContext(&credentials.CredContext{Client: plain})
		return err
	})
	return v
}

func putAs(t *testing.T, n *node, v credentials.Value, key string) error {
	c, err := client.New(client.Options{Endpoint: n.url(), AccessKey: v.AccessKeyID, Secret: v.SecretAccessKey, SessionToken: v.SessionToken})
	if err != nil {
		return err
	}
	defer c.Close()
	_, err = c.Put(t.Context(), "shared", key, strings.NewReader("x"), 1, nil)
	return err
}

func wantRevoked(t *testing.T, n *node, v credentials.Value) error {
	if err := putAs(t, n, v, "red/a"); err == nil || !strings.Contains(err.Error(), "revoked") {
		return errors.Join(errors.New("the credentials are not revoked"), err)
	}
	return nil
}

func testLoginCommand(t *testing.T, n *node) {
	home := t.TempDir()
	run := func(stdin, want string, args ...string) string {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), program, args...)
		cmd.Env, cmd.Stdin = append(environment(), "XDG_CONFIG_HOME="+home), strings.NewReader(stdin)
		out, err := cmd.CombinedOutput()
		if !strings.Contains(string(out), want) {
			t.Fatalf("ais %q: got %v: %s, want %q", args, err, out, want)
		}
		return strings.TrimSpace(string(out))
	}
	run("alice\nwrong\n", "the password is wrong", "login", "--endpoint", n.url())
	run("alice\nalice-password\n", "signed in as alice Example (staff:alice)", "login", "--endpoint", n.url())
	run("", "alices", "bucket", "create", "alices")
	run("mine", "", "put", "-", "alices/a")
	run("", "requires a root key", "identity", "ls")
	run("", "the key expires at", "key", "create")
	run("", "key_max", "key", "create", "--expires", "30d")
	run("", "ends with your credentials", "presign", "--expires", "7d", "alices/a")
	run("", "staff:alice", "whoami")
	link := run("", "X-Amz-Security-Token", "presign", "alices/a")
	reply, err := plain.Get(link)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := readReply(reply); err != nil || string(got.body) != "mine" {
		t.Errorf("a presigned URL: got %v, %v", got, err)
	}
	if records := auditRecords(t, n, `"bucket":"alices"`); len(records) == 0 || records[0].User != "staff:alice" || records[0].Person != "alice Example" {
		t.Errorf("got the audit records %+v", records)
	}
	run("bob-password\n", "staff:bob", "login", "--user", "bob")
	run("", "access denied", "cat", "alices/a")
	run("alice-password\n", "staff:alice", "login", "--user", "alice")
	run("", "mine", "cat", "alices/a")
	run("", "alices", "bucket", "rm", "--force", "alices") // a job that acts as alice
	run("", "does not exist", "ls", "alices")
	run("A\nB\n", "saved", "profile", "add", "keys", n.url())
	run("", "holds an access key", "login", "--profile", "keys")
}

// testWebIdentity runs a job that has nothing but a token in a file, as a pod has.
func testWebIdentity(t *testing.T, n *node, admin func(*testing.T, string, ...string) string) {
	python := requireProgram(t, "../../bin/_tools/clients/bin/python") // Debian's boto3 ignores AWS_ENDPOINT_URL
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	keys := &oidctest.Server{Algorithms: []string{oidc.ES256}, PublicKeys: []oidctest.PublicKey{{PublicKey: key.Public(), KeyID: "k", Algorithm: oidc.ES256}}}
	issuer := httptest.NewUnstartedServer(keys)
	keys.SetIssuer("http://" + issuer.Listener.Addr().String())
	issuer.Start()
	defer issuer.Close()
	admin(t, "", "identity", "add", "oidc", "pods", issuer.URL, "--audience", "ais", "--map", "sub=system:serviceaccount:* -> policy:team", "--variable", "team=kubernetes.io.namespace")
	token := func(audience string, life time.Duration) string {
		text, err := json.Marshal(map[string]any{"iss": issuer.URL, "aud": []string{audience}, "sub": "system:serviceaccount:green:job",
			"exp": time.Now().Add(life).Unix(), "kubernetes.io": map[string]string{"namespace": "green"}})
		if err != nil {
			t.Fatal(err)
		}
		return oidctest.SignIDToken(key, "k", oidc.ES256, string(text))
	}
	const script = `
import boto3, botocore.exceptions, os, sys
def code(call, **arguments):
    try:
        call(**arguments)
    except botocore.exceptions.ClientError as e:
        print(e.response["Error"]["Code"])
s3, sts = boto3.client("s3"), boto3.client("sts")
assert s3.meta.endpoint_url == sts.meta.endpoint_url == os.environ["AWS_ENDPOINT_URL"]
s3.put_object(Bucket="shared", Key="green/a", Body=b"stored")
print(s3.get_object(Bucket="shared", Key="green/a")["Body"].read().decode())
print(sts.get_caller_identity()["UserId"])
code(s3.get_object, Bucket="shared", Key="red/a")
code(sts.get_session_token)
for token in sys.argv[1:]:
    code(sts.assume_role_with_web_identity, RoleArn=os.environ["AWS_ROLE_ARN"], RoleSessionName="job", WebIdentityToken=token)
`
	cmd := exec.CommandContext(t.Context(), python, "-c", script, token("other", time.Hour), token("ais", -time.Minute))
	cmd.Env = append(environment(), "AWS_ENDPOINT_URL="+n.url(), "AWS_DEFAULT_REGION="+region, "AWS_ROLE_ARN=arn:aws:iam::000000000000:role/pods",
		"AWS_WEB_IDENTITY_TOKEN_FILE="+config(t, token("ais", time.Hour)+"\n"))
	out, err := cmd.CombinedOutput()
	const want = "stored pods:system:serviceaccount:green:job AccessDenied AccessDenied InvalidIdentityToken ExpiredTokenException"
	if got := strings.Join(strings.Fields(string(out)), " "); err != nil || got != want {
		t.Errorf("got %s (%v), want %s", out, err, want)
	}
}
