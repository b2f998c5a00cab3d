package s3

import (
	"strings"
	"testing"

	"github.com/ais/ais/internal/access"
)

// asked notes what the policy is asked for.
type asked struct {
	*access.Judge
	actions *[]string
}

func (a asked) Allow(r *access.Request) error {
	name := ""
	if r.Bucket != nil {
		name = r.Bucket.Name
	}
	*a.actions = append(*a.actions, r.Action+" "+name+"/"+r.Key)
	return nil
}

// TestActions: what a policy is asked for, once for each thing that is done.
func TestActions(t *testing.T) {
	for _, op := range newRouter().keyed {
		if op.action == "" && op.name != "DeleteObjects" && op.name != "AssumeRole" {
			t.Errorf("%s asks for no action", op.name)
		}
	}
	var actions []string
	w := newWorld(t, func(c *setup) { c.Judge = asked{access.NewJudge(access.BucketOwnerEnforced), &actions} })
	w.bucket("bucket")
	w.put("bucket", "key", "value")
	for _, c := range []struct {
		method, path, body string
		headers            []string
		want               string
	}{
		{"GET", "/", "", nil, "s3:ListAllMyBuckets /, s3:ListAllMyBuckets -/"}, // the second asks whether it is for any name
		{"GET", "/bucket", "", nil, "s3:ListBucket bucket/"},
		{"PUT", "/bucket-2", "", nil, "s3:CreateBucket bucket-2/"},
		{"HEAD", "/bucket/key", "", nil, "s3:GetObject bucket/key"},
		{"GET", "/bucket/key?versionId=null", "", nil, "s3:GetObjectVersion bucket/key"},
		{"PUT", "/bucket/copy", "", []string{"X-Amz-Copy-Source", "bucket/key"}, "s3:PutObject bucket/copy, s3:GetObject bucket/key"},
		{"PUT", "/bucket/copy", "", []string{"X-Amz-Copy-Source", "bucket/key?versionId=null"}, "s3:PutObject bucket/copy, s3:GetObjectVersion bucket/key"},
		{"POST", "/bucket?delete", "<Delete><Object><Key>a</Key></Object><Object><Key>b</Key><VersionId>null</VersionId></Object></Delete>",
			[]string{"X-Amz-Checksum-Algorithm", "CRC32", "X-Amz-Checksum-Crc32", "tDtPnw=="}, "s3:DeleteObject bucket/a, s3:DeleteObjectVersion bucket/b"},
	} {
		actions = nil
		answer := w.do(c.method, c.path, c.body, c.headers...)
		if got := strings.Join(actions, ", "); got != c.want {
			t.Errorf("%s %s: asked for %s, want %s (%d %s)", c.method, c.path, got, c.want, answer.status, answer.body)
		}
	}
}
