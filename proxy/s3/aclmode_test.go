package s3

import (
	"strings"
	"testing"

	"github.com/ais/ais/internal/access"
)

// newSharedTown has a bucket of alice in the mode auto, to which bob may only write.
func newSharedTown(t *testing.T) *town {
	w := newTown(t, func(c *setup) { c.Judge = access.NewJudge(access.UntilACL) })
	w.tell(`
		alice PUT /shared = 200
		alice PUT /shared?policy <<{"Statement":{"Effect":"Allow","Principal":{"AWS":"bob"},"Action":"s3:PutObject","Resource":"arn:aws:s3:::shared/*"}} = 204
		alice PUT /shared/old <<x = 200`)
	return w
}

func TestIgnoreACLsDropsTheOwnershipOfANewBucket(t *testing.T) {
	w := newTown(t, func(c *setup) { c.IgnoreACLs = true })
	w.tell(`
		alice PUT /site X-Amz-Acl:public-read X-Amz-Object-Ownership:ObjectWriter = 200
		nobody GET /site = 403 AccessDenied`)
}

func TestAPublicObjectLeavesItsBucketAlone(t *testing.T) {
	for name, publish := range map[string]func(*town){
		"upload": func(w *town) { w.tell("alice PUT /shared/logo X-Amz-Acl:public-read <<x = 200") },
		"copy": func(w *town) {
			w.tell("alice PUT /shared/logo X-Amz-Acl:public-read X-Amz-Copy-Source:shared/old = 200")
		},
		"PutObjectAcl": func(w *town) {
			w.tell("alice PUT /shared/logo <<x = 200\nalice PUT /shared/logo?acl X-Amz-Acl:public-read = 200")
		},
		"multipart": func(w *town) {
			_, id, _ := strings.Cut(w.as("alice", "POST", "/shared/logo?uploads", "", headerACL, "public-read").body, "<UploadId>")
			id, _, _ = strings.Cut(id, "<")
			tag := w.as("alice", "PUT", "/shared/logo?partNumber=1&uploadId="+id, "x").header.Get("ETag")
			w.tell("alice POST /shared/logo?uploadId=" + id + " <<<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>" + tag +
				"</ETag></Part></CompleteMultipartUpload> = 200")
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newSharedTown(t)
			publish(w)
			acl := w.as("alice", "GET", "/shared/logo?acl", "").body
			if strings.Count(acl, "<Grant>") != 2 || strings.Count(acl, "<ID>a1</ID>") != 2 || !strings.Contains(acl, "AllUsers") {
				t.Errorf("got %s, want grants to alice and to all users", acl)
			}
			w.tell(`
				nobody GET /shared/logo = 200
				nobody GET /shared/old = 403 AccessDenied
				nobody GET /shared/missing = 403 AccessDenied
				bob PUT /shared/report <<x = 200
				alice GET /shared/report = 200
				bob GET /shared/report = 403 AccessDenied
				bob PUT /shared/report?acl X-Amz-Acl:public-read = 403 AccessDenied
				bob PUT /shared/report X-Amz-Acl:public-read <<x = 403 AccessDenied
				bob PUT /shared/report X-Amz-Grant-Full-Control:id=b2 <<x = 403 AccessDenied
				bob PUT /shared/report X-Amz-Grant-Full-Control:id=a1 <<x = 200
				alice PUT /shared/report?acl X-Amz-Grant-Read:id=b2 = 200
				bob GET /shared/report = 200
				alice PUT /shared/logo?acl X-Amz-Acl:private = 200
				nobody GET /shared/logo = 403 AccessDenied`)
		})
	}
}

func TestThePublicAccessBlockCoversTheACLsOfObjects(t *testing.T) {
	newSharedTown(t).tell(`
		alice PUT /shared/logo X-Amz-Acl:public-read <<x = 200
		alice PUT /shared?publicAccessBlock <<<PublicAccessBlockConfiguration><BlockPublicAcls>true</BlockPublicAcls><IgnorePublicAcls>true</IgnorePublicAcls></PublicAccessBlockConfiguration> = 200
		nobody GET /shared/logo = 403 AccessDenied
		alice PUT /shared/new X-Amz-Acl:public-read <<x = 403 AccessDenied
		alice PUT /shared/old?acl X-Amz-Acl:public-read = 403 AccessDenied`)
}

func TestABucketThatIgnoresACLs(t *testing.T) {
	w := newSharedTown(t)
	old, err := w.buckets.Bucket("shared")
	if err != nil {
		t.Fatal(err)
	}
	b := *old
	access.SetACLMode(&b, access.ACLsIgnored)
	if _, err := w.buckets.UpdateBucket(t.Context(), b); err != nil {
		t.Fatal(err)
	}
	w.tell(`
		alice PUT /shared/wide X-Amz-Acl:public-read <<x = 200
		bob PUT /shared/narrow X-Amz-Acl:public-read <<x = 200
		bob PUT /shared/granted X-Amz-Grant-Read:id=unknown <<x = 200
		bob PUT /shared/private X-Amz-Acl:private <<x = 200
		bob POST /shared/parts?uploads X-Amz-Acl:public-read = 200
		nobody GET /shared/wide = 403 AccessDenied
		bob GET /shared/narrow = 403 AccessDenied
		alice PUT /shared/wide?acl X-Amz-Acl:private = 200
		alice PUT /shared/wide?acl X-Amz-Acl:public-read = 501 NotImplemented
		alice PUT /shared?acl X-Amz-Acl:public-read = 501 NotImplemented
		alice DELETE /shared?ownershipControls = 204
		nobody GET /shared/wide = 403 AccessDenied`)
}
