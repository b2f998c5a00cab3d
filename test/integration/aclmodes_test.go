package integration

import (
	"strings"
	"testing"
)

// testACLModes takes a writer's grant away in each mode. writer is the user "stranger", who has no policy.
func testACLModes(t *testing.T, owner, writer *raw) {
	const bucket, grant = "modes", `{"user":"stranger","write":true}`
	says := func(request, want string, wanted bool) {
		t.Helper()
		if got := string(owner.want(t, 200, bucket, request).body); strings.Contains(got, want) != wanted {
			t.Errorf("%s: got %s, want %q in it = %t", request, got, want, wanted)
		}
	}
	owner.want(t, 200, bucket, "PUT /@")
	owner.want(t, 200, bucket, "POST /v1/buckets/@/grants "+grant)
	owner.want(t, 200, bucket, "PUT /@/logo x", "X-Amz-Acl", "public-read")
	writer.want(t, 200, bucket, "PUT /@/first x")
	says("GET /v1/buckets/@", `"auto"`, true)
	says("POST /v1/buckets/@/grants/revoke "+grant, "still", false)
	writer.want(t, 200, bucket, "GET /v1/objects/@/logo")
	writer.want(t, 403, bucket, "GET /@/first")
	writer.want(t, 403, bucket, "PUT /@/first?acl", "X-Amz-Acl", "public-read")

	writer.want(t, 403, bucket, `PATCH /v1/buckets/@ {"acls":"enabled"}`)
	owner.want(t, 400, bucket, `PATCH /v1/buckets/@ {"acls":"sometimes"}`)
	says(`PATCH /v1/buckets/@ {"acls":"enabled"}`, "ObjectWriter", true)
	says("POST /v1/buckets/@/grants/revoke "+grant, "still", false)
	owner.want(t, 200, bucket, "POST /v1/buckets/@/grants "+grant)
	writer.want(t, 200, bucket, "PUT /@/second x")
	says("POST /v1/buckets/@/grants/revoke "+grant, "stranger still owns objects such as modes/second", true)
	writer.want(t, 200, bucket, "PUT /@/second?acl", "X-Amz-Acl", "public-read")

	owner.want(t, 200, bucket, "PUT /@?acl", "X-Amz-Acl", "public-read")
	owner.want(t, 400, bucket, `PATCH /v1/buckets/@ {"acls":"auto"}`)
	owner.want(t, 200, bucket, "PUT /@?acl", "X-Amz-Acl", "private")
	says(`PATCH /v1/buckets/@ {"acls":"auto"}`, "BucketOwnerEnforced", true)
	writer.want(t, 403, bucket, "GET /@/second")
	owner.want(t, 200, bucket, "GET /@/second")
}
