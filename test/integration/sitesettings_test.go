package integration

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
)

func TestSiteSettings(t *testing.T) {
	t.Parallel()
	const bucket, secret = "orders", "secret-of-alice"
	open := func() (rig *importRig, root, alice *raw) {
		f := startFleet(t, 1)
		root, alice = newRaw(f.nodes[0]), newRaw(f.nodes[0])
		alice.key, alice.secret = "alice-key", secret
		return newImportRig(t, f, f.nodes[0]), root, alice
	}
	first, root1, alice1 := open()
	second, root2, alice2 := open()
	fails := func(r *importRig, remote, why string) {
		t.Helper()
		if out, err := r.try("", "remote", "settings", remote, "on"); err == nil || !strings.Contains(out, why) {
			t.Fatalf("got %q, %v, want a failure with %q", out, err, why)
		}
	}
	await := func(c *raw, status int, request string) {
		t.Helper()
		eventually(t, hangMax, request, func() error {
			if got := c.ask(t, bucket, request); got.status != status {
				return fmt.Errorf("got %v, want %d", got, status)
			}
			return nil
		})
	}
	const allow = `PUT /v1/policies/work {"Statement":{"Effect":"Allow","Action":"%s","Resource":"*"}}`
	root1.want(t, 200, "", fmt.Sprintf(allow, "s3:*"))
	root1.want(t, 200, "", `PUT /v1/groups/staff {"policies":["work"]}`)
	root1.want(t, 201, "", `POST /v1/users {"name":"alice","groups":["staff"],"policies":[],"access_key":"alice-key","secret_key":"`+secret+`"}`)
	alice1.want(t, 200, bucket, "PUT /@", "X-Amz-Bucket-Object-Lock-Enabled", "true", "X-Amz-Object-Ownership", "ObjectWriter")
	alice1.want(t, 200, bucket, "PUT /@?acl", "X-Amz-Acl", "authenticated-read")
	documents := map[string]string{
		"acl": "", "versioning": "", "ownershipControls": "",
		"policy":            `{"Statement":{"Effect":"Deny","Principal":{"AWS":"alice"},"Action":"s3:PutObject","Resource":"arn:aws:s3:::@/closed"}}`,
		"object-lock":       `<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention><Mode>GOVERNANCE</Mode><Days>1</Days></DefaultRetention></Rule></ObjectLockConfiguration>`,
		"cors":              `<CORSConfiguration><CORSRule><AllowedMethod>GET</AllowedMethod><AllowedOrigin>*</AllowedOrigin></CORSRule></CORSConfiguration>`,
		"lifecycle":         `<LifecycleConfiguration><Rule><ID>r</ID><Status>Enabled</Status><Filter/><Expiration><Days>9</Days></Expiration></Rule></LifecycleConfiguration>`,
		"tagging":           `<Tagging><TagSet><Tag><Key>größe</Key><Value>1</Value></Tag></TagSet></Tagging>`,
		"encryption":        `<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>AES256</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>`,
		"website":           `<WebsiteConfiguration><IndexDocument><Suffix>index.html</Suffix></IndexDocument></WebsiteConfiguration>`,
		"publicAccessBlock": `<PublicAccessBlockConfiguration><IgnorePublicAcls>true</IgnorePublicAcls></PublicAccessBlockConfiguration>`,
	}
	for name, text := range documents {
		if text == "" {
			continue
		}
		if got := alice1.ask(t, bucket, "PUT /@?"+name+" "+text); got.status/100 != 2 {
			t.Fatalf("%s: %v", name, got)
		}
	}
	first.addRemote("second", second.asked.url(), rootKey, rootSecret)
	second.addRemote("first", first.asked.url(), "alice-key", secret)
	root2.want(t, 200, "", "PUT /v1/remotes/first/settings {}") // it is repeated until the command level has risen
	fails(second, "first", "root key")
	root1.want(t, 200, "", "PUT /v1/remotes/second/settings {}")
	fails(first, "second", "sends site settings itself")
	first.ais("remote", "settings", "second", "off")
	second.ais("remote", "settings", "first", "off")

	root2.want(t, 200, bucket, "PUT /@")
	root1.want(t, 200, bucket, `PATCH /v1/buckets/@ {"replicate":"second/@","quota_objects":7654321}`)
	alice1.want(t, 200, "fresh", "PUT /@")
	root1.want(t, 200, "fresh", `PATCH /v1/buckets/@ {"replicate":"second/@","force":true}`)
	root2.want(t, 200, "", fmt.Sprintf(allow, "s3:Get*"))
	fails(first, "second", "the remote has its own")
	if got := first.ais("show", "cluster", "--json"); !strings.Contains(got, "do not reach remote second") || first.asked.counter("ais_site_settings_failing") != 1 {
		t.Errorf("the status or the metric lacks the failure: %s", got)
	}
	root1.want(t, 400, "", `PUT /v1/remotes/second/settings {"overwrite":["policy/typo"]}`)
	first.ais("remote", "settings", "second", "on", "--overwrite", "policy/work")
	for name := range documents {
		if got, want := alice2.want(t, 200, bucket, "GET /@?"+name), alice1.want(t, 200, bucket, "GET /@?"+name); !bytes.Equal(got.body, want.body) {
			t.Errorf("%s: got %s, want %s", name, got.body, want.body)
		}
	}
	if got := string(root2.want(t, 200, bucket, "GET /v1/buckets/@").body); !strings.Contains(got, "7654321") || strings.Contains(got, "second/") {
		t.Errorf("got %s, want the quota and no replication", got)
	}
	alice2.want(t, 200, bucket, "PUT /@/open x")
	alice2.want(t, 200, "fresh", "PUT /@/key x")
	alice2.want(t, 403, bucket, "PUT /@/closed x")
	alice2.want(t, 200, "", "GET /")

	// trim_slashes waits while it would hide a key.
	root2.want(t, 200, "fresh", "PUT /@//hidden x")
	root1.want(t, 200, "fresh", `PATCH /v1/buckets/@ {"trim_slashes":true,"acls":"ignored"}`)
	fails(first, "second", "would hide")
	root2.want(t, 204, "fresh", "DELETE /@//hidden")
	first.ais("remote", "settings", "second", "on")
	alice2.want(t, 200, "fresh", "GET /@//key")
	if got := string(root2.want(t, 200, "fresh", "GET /v1/buckets/@").body); !strings.Contains(got, `"ignored"`) {
		t.Errorf("got %s, want a bucket that ignores ACLs", got)
	}

	root1.want(t, 200, "", fmt.Sprintf(allow, "s3:GetObject"))
	await(alice2, 403, "GET /")

	// A revocation outlasts an outage of both sites.
	second.asked.kill()
	first.ais("key", "disable", "alice-key")
	fails(first, "second", "unreachable")
	first.asked.kill()
	second.asked.start()
	alice2.want(t, 200, bucket, "GET /@/open")
	first.asked.start()
	await(alice2, 403, "GET /@/open")

	// Failback.
	second.ais("user", "rm", "alice")
	root2.want(t, 201, "", `POST /v1/users {"name":"bob","access_key":"bob-key","secret_key":"`+secret+`"}`)
	first.ais("remote", "settings", "second", "off")
	second.addRemote("first", first.asked.url(), rootKey, rootSecret)
	second.ais("remote", "settings", "first", "on")
	root1.want(t, 404, "", "GET /v1/users/alice")
	bob := *alice1
	bob.key = "bob-key"
	bob.want(t, 200, "", "GET /")
	if _, err := second.try("", "remote", "rm", "first"); err == nil || !strings.Contains(err.Error(), "site settings") {
		t.Errorf("removing a remote in use: got %v", err)
	}
	eventually(t, hangMax, "the audit log names the key without its secret", func() error {
		if log := auditFiles(t, first.asked)[0]; !strings.Contains(log, "key/bob-key") || strings.Contains(log, secret) {
			return fmt.Errorf("got %s", log)
		}
		return nil
	})
}
