package integration

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/pbkdf2"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/minio/minio-go/v7/pkg/signer"
)

// adminCaller sends calls of MinIO's admin API that the installed mc would not: older ones, and those that it checks itself.
type adminCaller struct {
	t                  *testing.T
	n                  *node
	key, secret, token string
}

func (c adminCaller) as(key string) adminCaller {
	return adminCaller{t: c.t, n: c.n, key: key, secret: key + "-secret"}
}

// cipherOf returns the cipher of a body of one chunk with the cheapest algorithm, and that chunk's nonce and additional data.
func (c adminCaller) cipherOf(header []byte) (aead cipher.AEAD, nonce, additional []byte) {
	key, err := pbkdf2.Key(sha256.New, c.secret, header[:32], 8192, 32)
	importOK(c.t, err)
	block, err := aes.NewCipher(key)
	importOK(c.t, err)
	aead, err = cipher.NewGCM(block)
	importOK(c.t, err)
	return aead, slices.Concat(header[33:41], []byte{1, 0, 0, 0}), aead.Seal([]byte{0x80}, slices.Concat(header[33:41], make([]byte, 4)), nil, nil)
}

// send takes "METHOD TARGET [BODY]". A TARGET without a slash at its start is an admin call. A BODY that begins with ~ is
// encrypted, and @ in it stands for "arn:aws:s3:::".
func (c adminCaller) send(call string) (status int, reply string) {
	fields := strings.SplitN(call+" ", " ", 3)
	target := fields[1]
	signedRegion := region
	if !strings.HasPrefix(target, "/") {
		target = "/minio/admin/v3/" + target
		signedRegion = ""
	}
	body := []byte(strings.ReplaceAll(strings.TrimSpace(fields[2]), "@", "arn:aws:s3:::"))
	if plain, ok := bytes.CutPrefix(body, []byte("~")); ok {
		header := bytes.Repeat([]byte{2}, 41)
		aead, nonce, additional := c.cipherOf(header)
		body = aead.Seal(header, nonce, plain, additional)
	}
	q, err := http.NewRequestWithContext(c.t.Context(), fields[0], c.n.url()+target, bytes.NewReader(body))
	importOK(c.t, err)
	q.Header.Set("User-Agent", "madmin-go/3.0.70")
	q.Header.Set("Content-Type", "application/json")
	q.Header.Set("X-Amz-Content-Sha256", fmt.Sprintf("%x", sha256.Sum256(body)))
	answer, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(signer.SignV4(*q, c.key, c.secret, c.token, signedRegion))
	importOK(c.t, err)
	defer func() { _ = answer.Body.Close() }()
	text, err := io.ReadAll(answer.Body)
	importOK(c.t, err)
	if signedRegion == "" && answer.Header.Get("Content-Type") == "application/octet-stream" {
		aead, nonce, additional := c.cipherOf(text)
		text, err = aead.Open(nil, nonce, text[41:], additional)
		importOK(c.t, err)
	}
	return answer.StatusCode, string(text)
}

// want sends calls, one on each line, that must get a status; 200 stands for any success. It returns the last reply.
func (c adminCaller) want(status int, calls string) (reply string) {
	c.t.Helper()
	for call := range strings.SplitSeq(calls, "\n") {
		var got int
		eventually(c.t, hangMax, "the node is available", func() error {
			if got, reply = c.send(strings.TrimSpace(call)); got == http.StatusServiceUnavailable {
				return errors.New(reply)
			}
			return nil
		})
		if got != status && (status != 200 || got >= 300) {
			c.t.Errorf("%s: %.200s: got %d %s, want %d", c.key, call, got, reply, status)
		}
	}
	return reply
}

func (c adminCaller) shows(call, text string) {
	c.t.Helper()
	if reply := c.want(200, call); !strings.Contains(reply, text) {
		c.t.Errorf("%s: %s: got %s, want %s in it", c.key, call, reply, text)
	}
}

// addAccount returns the service account that a request has created.
func (c adminCaller) addAccount(fields string) adminCaller {
	var made struct {
		Credentials struct{ AccessKey, SecretKey string }
	}
	importOK(c.t, json.Unmarshal([]byte(c.want(200, "PUT add-service-account ~{"+fields+"}")), &made))
	return adminCaller{t: c.t, n: c.n, key: made.Credentials.AccessKey, secret: made.Credentials.SecretKey}
}

// session returns temporary credentials.
func (c adminCaller) session(policy string) adminCaller {
	sts, err := credentials.NewSTSAssumeRole(c.n.url(), credentials.STSAssumeRoleOptions{AccessKey: c.key, SecretKey: c.secret, Policy: policy})
	importOK(c.t, err)
	v, err := sts.GetWithContext(nil)
	importOK(c.t, err)
	return adminCaller{c.t, c.n, v.AccessKeyID, v.SecretAccessKey, v.SessionToken}
}

func (c adminCaller) addUser(name, policies string) adminCaller {
	c.want(200, fmt.Sprintf(`PUT add-user?accessKey=%s ~{"secretKey":"%[1]s-secret","status":"enabled"}
		PUT set-user-or-group-policy?isGroup=false&userOrGroup=%[1]s&policyName=%s`, name, policies))
	return c.as(name)
}

func (c adminCaller) state() string {
	return c.want(200, "GET /v1/users") + c.want(200, "GET /v1/groups") + c.want(200, "GET /v1/policies") + c.want(200, "GET /v1/keys") +
		c.want(200, "GET get-bucket-quota?bucket=app")
}

const (
	allOfS3    = `{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":["s3:*"],"Resource":["arn:aws:s3:::*"]}]}`
	onlyReads  = `{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":["s3:GetObject"],"Resource":["arn:aws:s3:::*"]}]}`
	everything = `{"Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":["admin:*","s3:*"],"Resource":["arn:aws:s3:::*"]}]}`

	// adminChanges are for administrators only, whoever sends them. $SELF is the sender's user.
	adminChanges = `PUT add-user?accessKey=eve ~{"secretKey":"eve-secret"}
		PUT add-user?accessKey=victim ~{"secretKey":"stolen-secret"}
		PUT add-user?accessKey=$SELF ~{"secretKey":"stolen-secret"}
		PUT add-user?accessKey=eve not even encrypted
		PUT set-user-status?accessKey=victim&status=disabled
		DELETE remove-user?accessKey=victim
		PUT update-group-members {"group":"staff","members":["$SELF"]}
		PUT set-group-status?group=staff&status=disabled
		PUT add-canned-policy?name=readonly ` + everything + `
		DELETE remove-canned-policy?name=unused
		PUT set-user-or-group-policy?isGroup=false&userOrGroup=$SELF&policyName=consoleAdmin
		POST idp/builtin/policy/attach ~{"user":"$SELF","policies":["consoleAdmin"]}
		POST idp/builtin/policy/detach ~{"user":"victim","policies":["readwrite"]}
		PUT set-bucket-quota?bucket=app {"quota":1}
		PUT add-service-account ~{"targetUser":"victim"}
		PUT add-service-account ~{"targetUser":"nobody"}
		PUT add-service-account ~{"targetUser":"root"}
		PUT add-service-account ~{"targetUser":"root-accounts"}
		PUT add-service-account ~{"targetUser":"` + rootKey + `"}
		PUT add-service-account ~{"accessKey":"future-user","secretKey":"stolen-secret"}
		POST update-service-account?accessKey=victim-key ~{"newSecretKey":"stolen-secret"}
		POST update-service-account?accessKey=victim-key ~{"newStatus":"off"}
		POST update-service-account?accessKey=` + rootKey + ` ~{"newSecretKey":"stolen-secret"}
		POST update-service-account?accessKey=ann-reader ~{"newPolicy":` + allOfS3 + `}
		POST update-service-account?accessKey=ann-reader ~{"newPolicy":{"Statement":[]},"newStatus":"off"}
		POST update-service-account?accessKey=ann-reader ~{"newExpiration":"1970-01-01T00:00:00Z"}
		POST update-service-account?accessKey=ann-reader ~{"newSecretKey":"stolen-secret"}
		DELETE delete-service-account?accessKey=victim-key
		DELETE delete-service-account?accessKey=absent`

	// adminReads need the permission to view users.
	adminReads = `GET list-users
		GET user-info?accessKey=victim
		GET groups
		GET group?group=staff
		GET list-canned-policies
		GET info-canned-policy?name=unused
		GET idp/builtin/policy-entities
		GET info-service-account?accessKey=victim-key
		GET info-access-key?accessKey=victim-key
		GET list-service-accounts?user=victim
		GET list-service-accounts?user=root
		GET list-access-keys-bulk?all=true&listType=all
		GET list-access-keys-bulk?users=victim&listType=all`

	// ownKeyCalls need credentials without a policy of their own.
	ownKeyCalls = `PUT add-service-account ~{}
		PUT add-service-account ~{"policy":` + allOfS3 + `}
		GET list-service-accounts`
)

// startProvisioned returns root, in a cluster with two buckets and the records that adminChanges and adminReads name.
func startProvisioned(t *testing.T) adminCaller {
	root := adminCaller{t: t, n: startNode(t), key: rootKey, secret: rootSecret}
	root.want(200, `PUT /app
		PUT /app/k x
		PUT /other
		PUT /other/k x
		PUT add-canned-policy?name=unused `+onlyReads+`
		PUT add-canned-policy?name=app {"Statement":[{"Effect":"Allow","Action":"s3:*","Resource":["@app","@app/*"]}]}`)
	root.addUser("victim", "readwrite")
	root.addUser("ann", "app")
	root.want(200, `PUT update-group-members {"group":"staff","members":["victim"]}`)
	root.addAccount(`"targetUser":"victim","accessKey":"victim-key","secretKey":"victim-key-secret"`)
	root.addAccount(`"targetUser":"ann","accessKey":"ann-reader","secretKey":"ann-reader-secret","policy":` + onlyReads)
	return root
}

func TestMinIOAdminGivesRestrictedCallersNothing(t *testing.T) {
	t.Parallel()
	root := startProvisioned(t)
	root.want(200, `PUT add-canned-policy?name=nokeys {"Statement":[{"Effect":"Deny","Action":"admin:CreateServiceAccount"}]}
		PUT add-canned-policy?name=nolisting {"Statement":[{"Effect":"Deny","Action":"*","Resource":"*","Condition":{"StringEquals":{"s3:prefix":"x"}}}]}
		PUT /v1/policies/blind {"Statement":[{"Effect":"Deny","Action":"iam:*","Resource":"*"}]}`)
	ann := root.as("ann")
	boss := root.addUser("boss", "consoleAdmin")
	callers := []struct {
		user           string
		caller         adminCaller
		ownKeys, reads bool
	}{
		{"ann", ann, true, false},
		{"ann", root.addAccount(`"targetUser":"ann"`), true, false},
		{"ann", root.as("ann-reader"), false, false},
		{"ann", ann.addAccount(`"policy":` + everything), false, false},
		{"ann", root.addAccount(`"targetUser":"ann","policy":` + everything), false, false},
		{"boss", boss.addAccount(`"policy":` + allOfS3), false, false},
		{"boss", boss.session(allOfS3), false, false},
		{"root", root.addAccount(`"policy":` + allOfS3), false, false},
		{"root", root.session(allOfS3), false, false},
		{"new", root.addUser("new", ""), true, false},
		{"writer", root.addUser("writer", "readwrite"), true, false},
		{"doctor", root.addUser("doctor", "diagnostics"), true, false},
		{"keyless", root.addUser("keyless", "consoleAdmin,nokeys"), false, false},
		{"almost", root.addUser("almost", "consoleAdmin,nolisting"), true, true},
		{"watcher", root.addUser("watcher", "ais:monitor"), true, true},
	}
	blind := root.addUser("blind", "ais:monitor,blind")
	statuses := map[bool]int{false: 403, true: 200}
	before := root.state()
	for _, c := range callers {
		c.caller.want(403, strings.ReplaceAll(adminChanges, "$SELF", c.user))
		c.caller.want(statuses[c.reads], adminReads)
	}
	blind.want(403, adminReads)
	for _, stranger := range []adminCaller{root.as(""), root.as("nobody"), root.as(rootKey)} {
		stranger.want(403, adminChanges+"\n"+adminReads+"\nGET info")
	}
	ann.want(403, "GET info\nGET get-bucket-quota?bucket=other\nGET info-service-account?accessKey=absent\nGET list-service-accounts?user=nobody")
	if after := root.state(); after != before {
		t.Errorf("refused calls have changed\n%s\ninto\n%s", before, after)
	}
	for _, c := range callers {
		c.caller.want(statuses[c.ownKeys], ownKeyCalls)
	}
	root.as("doctor").want(200, "GET info")
	boss.session("").want(200, `PUT add-user?accessKey=eve ~{"secretKey":"eve-secret"}`+"\n"+adminReads)
	boss.want(404, `POST update-service-account?accessKey=`+rootKey+` ~{"newSecretKey":"stolen-secret"}
		DELETE delete-service-account?accessKey=`+rootKey+`
		PUT set-user-status?accessKey=root&status=disabled`)
	boss.want(403, `PUT add-user?accessKey=`+rootKey+` ~{"secretKey":"stolen-secret"}`)
	boss.want(400, `PUT add-user?accessKey=root ~{"secretKey":"stolen-secret"}
		PUT add-user?accessKey=victim-key ~{"secretKey":"stolen-secret"}`)
	boss.addAccount(`"targetUser":"root"`).want(403, "GET /v1/cluster/export")
}

func TestServiceAccountsStayWithinTheirLimits(t *testing.T) {
	t.Parallel()
	root := startProvisioned(t)
	ann := root.as("ann")
	const suggested = "AAAAAAAAAAAAAAAAAAAA"
	wide := ann.addAccount(`"accessKey":"` + suggested + `","secretKey":"` + strings.Repeat("s", 40) + `","policy":` + everything)
	if wide.key == suggested {
		t.Error("a user has chosen its access key")
	}
	wide.want(200, "PUT /app/k y")
	wide.want(403, "GET /other/k\nPUT /mine\nGET /v1/users")
	ann.addAccount(`"policy":{"Statement":[{"Effect":"Allow","Action":"kms:*"}]}`).want(403, "GET /app/k")
	ann.want(400, `PUT add-service-account ~{"policy":{"Statements":[]}}
		PUT add-service-account ~{"policy":{"Statement":[]}}
		POST update-service-account?accessKey=ann-reader ~{"newStatus":"away"}`)

	ann.addAccount(`"policy":{"Version":"","Statement":null}`).want(200, "PUT /app/k y") // as Terraform's provider writes no policy
	const missing = `"The specified service account is not found (Specified service account does not exist)"`
	if reply := root.want(404, "GET info-service-account?accessKey=absent"); !strings.Contains(reply, missing) {
		t.Errorf("got %s, want the message %s", reply, missing)
	}

	reader := root.as("ann-reader")
	root.want(400, `POST update-service-account?accessKey=ann-reader ~{"newPolicy":{"Version":"2012-10-17","Statement":[]}}`)
	root.want(200, `POST update-service-account?accessKey=ann-reader ~{"newStatus":"off"}`)
	ann.want(403, `POST update-service-account?accessKey=ann-reader ~{"newStatus":"on"}`)
	root.want(200, `POST update-service-account?accessKey=ann-reader ~{"newStatus":"on","newName":"backup"}`)
	reader.want(200, "GET /app/k")
	reader.want(403, "PUT /app/k y\nDELETE delete-service-account?accessKey="+wide.key)
	root.want(200, `POST update-service-account?accessKey=ann-reader ~{"newSecretKey":"another-secret"}`)
	reader.want(403, "GET /app/k")
	reader.secret = "another-secret"
	reader.want(200, "GET /app/k")
	reader.want(403, "PUT /app/k y")

	brief := root.addAccount(`"targetUser":"ann","expiration":"2100-01-01T00:00:00Z"`)
	brief.want(403, `PUT add-service-account ~{}`)
	session := ann.session("")
	root.addUser("ann", "app")
	session.want(200, "GET /app/k")
	root.want(200, "PUT set-user-status?accessKey=ann&status=disabled")
	wide.want(403, "GET /app/k")
	root.want(200, "PUT set-user-status?accessKey=ann&status=enabled")
	wide.want(200, "GET /app/k")
	root.want(200, "DELETE remove-user?accessKey=ann")
	root.addUser("ann", "app")
	wide.want(403, "GET /app/k")
}

func TestMinIOAdminServesCurrentClientsAndMinIOsNames(t *testing.T) {
	t.Parallel()
	root := startProvisioned(t)
	root.want(426, "GET /minio/admin/v4/list-users\nGET /minio/admin/v4/config")
	root.want(200, `PATCH /v1/config {"notify.webhooks":"APP=`+root.n.url()+`/hook"}`)
	root.shows("GET info", `"sqsARN":["arn:minio:sqs::APP:webhook"]`)
	root.shows("GET accountinfo", `"name":"other"`)
	if reply := root.as("ann").want(200, "GET accountinfo"); !strings.Contains(reply, `{"read":true,"write":true}`) || strings.Contains(reply, "other") {
		t.Errorf("ann is shown %s, want only the bucket app", reply)
	}

	root.want(200, `PUT add-user?accessKey=cyd ~{"secretKey":"größer als acht"}
		PUT update-group-members {"group":"Web Team","members":["cyd"]}
		PUT add-canned-policy?name=B%C3%BCro `+onlyReads+`
		POST idp/builtin/policy/attach ~{"group":"Web Team","policies":["Büro"]}`)
	adminCaller{t: t, n: root.n, key: "cyd", secret: "größer als acht"}.want(200, "GET /app/k")
	root.shows("GET group?group=Web%20Team", `"members":["cyd"],"name":"Web Team","policy":"Büro"`)
	root.shows("GET user-info?accessKey=cyd", `"memberOf":["Web Team"]`)
	root.shows("GET groups", `"Web Team"`)
}

func TestMinIOAdminOlderCallsBadInputAndAudit(t *testing.T) {
	t.Parallel()
	root := startProvisioned(t)
	ann := root.addUser("ann", "readonly,writeonly")
	root.shows("GET user-info?accessKey=ann", `"policyName":"readonly,writeonly"`)
	root.shows("GET /v1/users/ann", `"policies":["minio-readonly","minio-writeonly"]`)
	root.shows("GET info-canned-policy?name=unused", onlyReads)
	ann.want(403, "GET /app?list-type=2")
	root.want(200, `PUT update-group-members {"group":"staff","members":["ann"]}
		PUT set-user-or-group-policy?isGroup=true&userOrGroup=staff&policyName=app
		PUT /other?policy {"Statement":[{"Effect":"Allow","Principal":{"AWS":"group/staff"},"Action":"s3:ListBucket","Resource":"@other"}]}`)
	const listings = "GET /app?list-type=2\nGET /other?list-type=2"
	ann.want(200, listings)
	root.want(200, "PUT set-group-status?group=staff&status=disabled\n"+`PUT /v1/groups/staff {"policies":["app"]}`)
	ann.want(403, listings+"\nGET /app/k\nPUT add-service-account ~{}")

	root.want(200, "PUT /minio\nPUT /v1/policies/unused "+allOfS3)
	root.shows("GET info-canned-policy?name=unused", allOfS3)
	before := root.state()
	root.want(404, `PUT set-user-or-group-policy?isGroup=false&userOrGroup=ann&policyName=app,absent
		PUT set-user-or-group-policy?isGroup=false&userOrGroup=ann&policyName=admin
		PUT update-group-members {"group":"new","members":["ann","absent"]}
		PUT set-bucket-quota?bucket=absent {"quota":1}`)
	root.want(400, `PUT add-user?accessKey=eve {"secretKey":"eve-secret"}
		PUT add-user?accessKey=eve `+strings.Repeat("\x02", 100)+`
		PUT add-user?accessKey=eve ~[]
		PUT add-user?accessKey=eve ~{"secretKey":"eve-secret","status":"away"}
		PUT add-user?accessKey=e ~{"secretKey":"eve-secret"}
		PUT add-user ~{"secretKey":"eve-secret"}
		PUT add-canned-policy?name=big `+strings.Repeat("x", 256<<10+1)+`
		PUT add-canned-policy?name=cut {"Statement":[
		PUT add-canned-policy?name=ais:readonly `+allOfS3+`
		PUT set-user-or-group-policy?isGroup=false&userOrGroup=ann
		POST idp/builtin/policy/attach ~{"user":"ann","group":"staff","policies":["app"]}
		PUT add-service-account ~{"targetUser":"ann","expiration":"2001-01-01T00:00:00Z"}
		PUT set-bucket-quota?bucket=app {"quota":-1}
		PUT set-bucket-quota?bucket=app {"quota":1,"quotatype":"fifo"}`)
	if after := root.state(); after != before {
		t.Errorf("refused calls have changed\n%s\ninto\n%s", before, after)
	}

	ann.want(403, "DELETE remove-user?accessKey=victim")
	log := auditFiles(t, root.n)[0]
	records := map[string]string{}
	for _, r := range auditRecords(t, root.n, `"api":"minio"`) {
		records[r.Operation] += fmt.Sprintln(r.API, r.User, r.Status, r.Error, r.Params, r.Reply)
	}
	for operation, want := range map[string]string{
		"add-user":            "minio root 200  map[accessKey:victim status:enabled]",
		"add-service-account": "minio root 200  map[user:victim] map[access_key:victim-key]",
		"remove-user":         "minio ann 403 AccessDenied map[accessKey:victim]",
	} {
		if !strings.Contains(records[operation], want) {
			t.Errorf("audit of %s: got %s, want %s", operation, records[operation], want)
		}
	}
	if records["user-info"] != "" || strings.Contains(log+root.n.logText(), "-secret") {
		t.Errorf("the logs have a read or a secret:\n%s", log)
	}
}
