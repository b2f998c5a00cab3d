package node

import (
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"

	"github.com/ais/ais"
	"github.com/ais/ais/api/client"
)

const iamDocument = `{"Statement": {"Effect":"Allow","Action":"s3:GetObject","Resource":"arn:aws:s3:::a+b/*"}}`

// iamClient sends IAM requests as AWS's SDKs do.
type iamClient struct {
	*running
	keys map[string]aws.Credentials
}

// ask returns the status, the body and the warnings. In the form, DOC stands for iamDocument, and ARN/ begins the ARN of a policy.
func (c iamClient) ask(who, form string) string {
	form = "Version=2010-05-08&Action=" + strings.NewReplacer("Document=DOC", "Document="+url.QueryEscape(iamDocument), "ARN/", "arn:aws:iam::000000000000:policy/").Replace(form)
	r, err := http.NewRequestWithContext(c.t.Context(), http.MethodPost, "http://"+c.cfg.Listen+"/", strings.NewReader(form))
	if key, ok := c.keys[who]; ok && err == nil {
		err = v4.NewSigner().SignHTTP(c.t.Context(), key, r, fmt.Sprintf("%x", sha256.Sum256([]byte(form))), "iam", "us-east-1", time.Now())
	}
	if err != nil {
		return err.Error()
	}
	reply, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(r)
	if err != nil {
		return err.Error()
	}
	defer func() { _ = reply.Body.Close() }() // it is only read
	body, err := io.ReadAll(reply.Body)
	if err != nil {
		return err.Error()
	}
	return fmt.Sprintf("%d %s %s", reply.StatusCode, body, reply.Header.Values("Ais-Warning"))
}

// play runs lines of the form "WHO FORM STATUS TEXT...". The reply must have each text, and none that begins with "!".
func (c iamClient) play(script string) {
	c.t.Helper()
	for line := range strings.Lines(strings.TrimSpace(script)) {
		words := strings.Fields(line)
		got := c.ask(words[0], words[1])
		ok := strings.HasPrefix(got, words[2])
		for _, word := range words[3:] {
			text, absent := strings.CutPrefix(word, "!")
			ok = ok && strings.Contains(got, text) != absent
		}
		if !ok {
			c.t.Errorf("%s: got %s", strings.TrimSpace(line), got)
		}
	}
}

func (c iamClient) addKey(user string) aws.Credentials {
	reply := c.ask("root", "CreateAccessKey&UserName="+user)
	field := func(name string) string {
		_, rest, _ := strings.Cut(reply, "<"+name+">")
		value, _, _ := strings.Cut(rest, "<")
		return value
	}
	c.keys[user] = aws.Credentials{AccessKeyID: field("AccessKeyId"), SecretAccessKey: field("SecretAccessKey")}
	return c.keys[user]
}

func TestIAM(t *testing.T) {
	cfg := testConfig(t, t.TempDir())
	cfg.AuditLogDir = t.TempDir()
	c := iamClient{start(t, cfg), map[string]aws.Credentials{
		"root":     {AccessKeyID: testKey, SecretAccessKey: testSecret},
		"mistyped": {AccessKeyID: testKey, SecretAccessKey: "wrong"},
	}}
	c.awaitTakeover()
	c.cluster("at the newest command level", func(*client.Cluster) bool {
		return !strings.HasPrefix(c.ask("root", "CreateGroup&GroupName=team&Path=/g/"), "503")
	})
	c.checkRecords()
	c.checkBadInput()
	c.checkLabelsOutliveREST()
	c.checkConcurrentAttachments()
	c.checkPermissions()
	c.checkDenials()
	c.checkRemoval()
	c.stop()
	c.checkAuditLog()
}

func (c iamClient) checkRecords() {
	c.play(`
		root CreateUser&UserName=ann&Path=/u/&Tags.member.1.Key=a&Tags.member.1.Value=%3C 200 :user/ann< >/u/< <Value>&lt;<
		root CreateUser&UserName=bob 200
		root ListAttachedUserPolicies&UserName=ann 200 !<member>
		root ListAccessKeys&UserName=ann 200 !<member>
		root GetUser 200 :root<
		root ListUsers&MaxItems=1 200 >ann< !>bob< <Marker>User/ann<
		root ListUsers&MaxItems=1&Marker=User/ann 200 >bob< !>ann< <IsTruncated>false
		root ListUsers&PathPrefix=/u 200 >ann< !>bob<
		root TagUser&UserName=ann&Tags.member.1.Key=b&Tags.member.1.Value= 200
		root UntagUser&UserName=ann&TagKeys.member.1=a 200
		root ListUserTags&UserName=ann 200 >b< !>a<
		root UpdateUser&UserName=ann&NewUserName=ann&NewPath=/moved/ 200
		root AddUserToGroup&UserName=ann&GroupName=team 200
		root GetGroup&GroupName=team 200 >ann< !>bob<
		root ListGroupsForUser&UserName=ann 200 >team<
		root CreatePolicy&PolicyName=p&PolicyDocument=DOC&Description=why 200 >v1<
		root CreatePolicyVersion&PolicyArn=ARN/p&PolicyDocument=DOC&SetAsDefault=true 200 >v2<
		root GetPolicyVersion&PolicyArn=ARN/p&VersionId=v2 200 %3A%20%7B a%2Bb
		root GetPolicyVersion&PolicyArn=ARN/p&VersionId=v1 404 NoSuchEntity
		root AttachGroupPolicy&GroupName=team&PolicyArn=ARN/p 200
		root AttachGroupPolicy&GroupName=team&PolicyArn=ARN/p 200
		root ListEntitiesForPolicy&PolicyArn=ARN/p 200 <PolicyGroups><member><GroupName>team<
		root ListEntitiesForPolicy&PolicyArn=ARN/p&EntityFilter=User 200 !team
		root ListPolicies&OnlyAttached=true 200 <AttachmentCount>1< !readonly
		root ListPolicies&Scope=AWS 200 >readonly< >admin< !>p<
		root PutGroupPolicy&GroupName=team&PolicyName=own&PolicyDocument=DOC 200
		root ListGroupPolicies&GroupName=team 200 <member>own<`)
	long := strings.Repeat("n", 128)
	const ofAWS = "arn:aws:iam::aws:policy/AmazonS3ReadOnlyAccess"
	c.play(`
		root CreateUser&UserName=` + long[:65] + ` 400 64
		root CreateGroup&GroupName=n` + long + ` 400 128
		root CreateGroup&GroupName=` + long + ` 200
		root CreatePolicy&PolicyDocument=DOC&PolicyName=` + long + ` 200
		root PutGroupPolicy&PolicyDocument=DOC&GroupName=` + long + `&PolicyName=` + long + ` 200
		root AttachGroupPolicy&GroupName=` + long + `&PolicyArn=` + ofAWS + ` 200
		root ListAttachedGroupPolicies&GroupName=` + long + ` 200 >AmazonS3ReadOnlyAccess< >` + ofAWS + `<
		root GetPolicyVersion&VersionId=v1&PolicyArn=` + ofAWS + ` 200 Get%2A`)
}

func (c iamClient) checkBadInput() {
	indented := func(spaces int) string {
		return "CreatePolicy&PolicyName=indented&PolicyDocument=DOC" + strings.Repeat("%20", spaces)
	}
	if got := c.ask("root", indented(75<<10)); !strings.HasPrefix(got, "200") {
		c.t.Errorf("a policy of 75 KiB with its white space: got %.300s", got)
	}
	if got := c.ask("root", indented(86<<10)); !strings.HasPrefix(got, "400 <ErrorResponse") {
		c.t.Errorf("a request over the limit: got %.300s", got)
	}
	c.play(`
		root PutUserPolicy&UserName=bob&PolicyName=x&PolicyDocument={"Statement":{"Effect":"Deny","Action":"iam:Typo","Resource":"*"}} 200 iam:typo
		root DeleteUserPolicy&UserName=bob&PolicyName=x 200
		root CreateRole&RoleName=r 400 InvalidAction CreateRole
		root CreateLoginProfile&UserName=ann&Password=hunter2 400 InvalidAction
		root CreateUser 400 required
		root CreateUser&UserName=ann 409 EntityAlreadyExists
		root CreateUser&UserName=root 409 EntityAlreadyExists
		root CreateUser&UserName=a/b 400 ValidationError
		root CreateUser&UserName=x&UserName=y 400 twice
		root CreateUser&UserName=x&Path=nowhere 400 slash
		root CreateUser&UserName=x&PermissionsBoundary=ARN/p 400 PermissionsBoundary
		root GetUser&UserName=x 404 NoSuchEntity
		root CreateAccessKey&UserName= 400 empty
		root ListAccessKeys&UserName=x 404 NoSuchEntity
		root ListUsers&MaxItems=0 400 MaxItems
		root UpdateUser&UserName=ann&NewUserName=x 400 renamed
		root AddUserToGroup&UserName=ann&GroupName=x 404 NoSuchEntity
		root AttachUserPolicy&UserName=root&PolicyArn=ARN/p 404 NoSuchEntity
		root AttachUserPolicy&UserName=ann&PolicyArn=arn:aws:iam::aws:policy/AdministratorAccess 404 AmazonS3FullAccess
		root CreatePolicy&PolicyName=admin&PolicyDocument=DOC 409 built
		root CreatePolicy&PolicyName=p&PolicyDocument=DOC 409 EntityAlreadyExists
		root CreatePolicy&PolicyName=x&PolicyDocument={} 400 MalformedPolicyDocument
		root PutUserPolicy&UserName=ann&PolicyName=x&PolicyDocument=null 400 MalformedPolicyDocument
		root CreatePolicyVersion&PolicyArn=ARN/p&PolicyDocument=DOC 400 SetAsDefault
		root CreatePolicyVersion&PolicyArn=ARN/readonly&PolicyDocument=DOC&SetAsDefault=true 400 UnmodifiableEntity`)
}

func (c iamClient) checkLabelsOutliveREST() {
	if _, err := c.client.ChangeUser(c.t.Context(), "ann", client.UserChange{DisplayName: new("Ann")}); err != nil {
		c.t.Error(err)
	}
	if _, err := c.client.PutGroup(c.t.Context(), "team", []string{"p"}); err != nil {
		c.t.Error(err)
	}
	if _, err := c.client.PutPolicy(c.t.Context(), "p", []byte(strings.ReplaceAll(iamDocument, "Get", "Put"))); err != nil {
		c.t.Error(err)
	}
	c.play(`
		root GetUser&UserName=ann 200 >/moved/< >b<
		root ListGroups 200 >/g/<
		root GetGroupPolicy&GroupName=team&PolicyName=own 200 GetObject
		root GetPolicy&PolicyArn=ARN/p 200 >why<
		root GetPolicyVersion&PolicyArn=ARN/p&VersionId=v2 200 PutObject`)
}

func (c iamClient) checkConcurrentAttachments() {
	var all sync.WaitGroup
	for _, name := range []string{"readonly", "writeonly", "ownbuckets", "admin"} {
		all.Go(func() { c.play("root AttachUserPolicy&UserName=bob&PolicyArn=ARN/" + name + " 200") })
	}
	all.Wait()
	c.play("root ListAttachedUserPolicies&UserName=bob 200 >readonly< >writeonly< >ownbuckets< >admin<")
}

// checkPermissions has ann as an ordinary user, and bob as an administrator.
func (c iamClient) checkPermissions() {
	ann := c.addKey("ann").AccessKeyID
	bob := c.addKey("bob").AccessKeyID
	c.play(`
		nobody ListUsers 403 AccessDenied
		mistyped UpdateGroup&GroupName=team 403 SignatureDoesNotMatch
		ann ListUsers 403 AccessDenied
		ann AttachUserPolicy&UserName=ann&PolicyArn=ARN/admin 403 AccessDenied
		ann CreateAccessKey&UserName=bob 403 AccessDenied
		ann ListAccessKeys&UserName=x 403 AccessDenied
		ann DeleteAccessKey&AccessKeyId=` + bob + ` 404 NoSuchEntity
		ann DeleteAccessKey&AccessKeyId=hunter2 404 NoSuchEntity
		ann ListAccessKeys 200 !Secret ` + ann + `
		ann CreateAccessKey 200 >Active<
		bob CreateAccessKey&UserName=root 403 AccessDenied
		bob CreateUser&UserName=` + testKey + ` 403 AccessDenied
		bob AttachGroupPolicy&GroupName=team&PolicyArn=ARN/monitor 200
		ann ListUsers 200
		ann CreateGroup&GroupName=x 403 AccessDenied
		ann DeleteAccessKey&UserName=bob&AccessKeyId=` + bob + ` 403 AccessDenied
		bob DetachGroupPolicy&GroupName=team&PolicyArn=ARN/monitor 200
		bob UpdateAccessKey&UserName=ann&Status=off&AccessKeyId=` + ann + ` 400 Inactive
		bob UpdateAccessKey&UserName=ann&Status=Inactive&AccessKeyId=` + ann + ` 200
		ann ListAccessKeys 403
		bob ListAccessKeys&UserName=ann 200 >Inactive< !>Active<
		root DetachUserPolicy&UserName=bob&PolicyArn=ARN/admin 200
		bob CreateAccessKey 200 >bob<`)
}

// checkDenials has a monitor whose policy denies some actions, which the REST API must refuse too.
func (c iamClient) checkDenials() {
	deny := func(statement string) {
		c.play("root PutUserPolicy&UserName=eve&PolicyName=no&PolicyDocument=" + url.QueryEscape(`{"Statement":{"Effect":"Deny","Resource":"*",`+statement+`}}`) + " 200")
	}
	c.play(`
		root CreateUser&UserName=eve&Path=/guests/&Tags.member.1.Key=kind&Tags.member.1.Value=external 200
		root AttachUserPolicy&UserName=eve&PolicyArn=ARN/monitor 200`)
	key := c.addKey("eve")
	rest, err := client.New(client.Options{Endpoint: "http://" + c.cfg.Listen, AccessKey: key.AccessKeyID, Secret: key.SecretAccessKey,
		Transport: &http.Transport{DisableKeepAlives: true}})
	if err != nil {
		c.t.Fatal(err)
	}
	ctx := c.t.Context()
	refused := func(_ any, err error) {
		c.t.Helper()
		if !ais.IsKind(err, ais.Denied) {
			c.t.Errorf("got %v, want kind Denied", err)
		}
	}
	deny(`"Action":["iam:CreateAccessKey","iam:ListAccessKeys","iam:GetGroup"],"Condition":{"StringEquals":{"aws:PrincipalTag/kind":"external"}}`)
	c.play(`
		eve CreateAccessKey 403 explicit
		eve ListAccessKeys 403 explicit
		eve GetGroup&GroupName=team 403 explicit
		eve ListUsers 200
		eve UpdateAccessKey&Status=Active&AccessKeyId=` + key.AccessKeyID + ` 200`)
	refused(rest.CreateAccessKey(ctx, client.AccessKeyCreate{}))
	refused(rest.RotateAccessKey(ctx, key.AccessKeyID, client.AccessKeyRotation{}))
	refused(rest.AccessKeys(ctx, ""))
	refused(rest.Groups(ctx))
	if _, err := rest.Policies(ctx); err != nil {
		c.t.Errorf("policies, which nothing denies: %v", err)
	}
	deny(`"Action":"iam:*","Condition":{"ArnLike":{"aws:PrincipalArn":"arn:aws:iam::*:user/guests/*"}}`)
	refused(rest.SwitchAccessKey(ctx, key.AccessKeyID, true))
	refused(nil, rest.DeleteAccessKey(ctx, key.AccessKeyID))
	refused(rest.Users(ctx))
	refused(rest.User(ctx, "bob"))
	refused(rest.Policies(ctx))
	refused(rest.Policy(ctx, "p"))
}

func (c iamClient) checkRemoval() {
	c.play(`
		root DeletePolicy&PolicyArn=ARN/p 409 DeleteConflict
		root DetachGroupPolicy&GroupName=team&PolicyArn=ARN/p 200
		root DetachGroupPolicy&GroupName=team&PolicyArn=ARN/p 404 NoSuchEntity
		root DeletePolicy&PolicyArn=ARN/p 200
		root DeleteGroup&GroupName=team 409 inline
		root DeleteGroupPolicy&GroupName=team&PolicyName=own 200
		root DeleteGroup&GroupName=team 409 DeleteConflict ann
		root RemoveUserFromGroup&UserName=ann&GroupName=team 200
		root DeleteGroup&GroupName=team 200
		root DeleteUser&UserName=ann 409 keys
		root DeleteAccessKey&UserName=ann&AccessKeyId=` + c.keys["ann"].AccessKeyID + ` 200
		root DeleteUser&UserName=ann 200
		root ListUsers 200 !>ann<`)
}

func (c iamClient) checkAuditLog() {
	log, err := os.ReadFile(filepath.Join(c.cfg.AuditLogDir, "audit.jsonl"))
	if err != nil {
		c.t.Fatal(err)
	}
	for text, want := range map[string]bool{
		`"api":"iam","operation":"UpdateGroup"`: true,
		`"user":"bob"`:                          true,
		`"UserName":"ann"`:                      true,
		`"error":"DeleteConflict"`:              true,
		"s3:GetObject":                          true,
		`"reply":{"access_key":"` + c.keys["ann"].AccessKeyID: true,
		c.keys["ann"].SecretAccessKey:                         false,
		`"AccessKeyId":"` + c.keys["ann"].AccessKeyID:         true,
		"hunter2":      false,
		"ListUserTags": false,
	} {
		if got := strings.Contains(string(log), text); got != want {
			c.t.Errorf("%s in the audit log: got %t, want %t", text, got, want)
		}
	}
}
