package integration

import (
	"fmt"
	"strings"
)

// storeACLModes uploads with an ACL in the modes that 0.4.0 lacks. It must still open the objects, and share nothing more.
func (d *releaseData) storeACLModes() {
	d.createUser("STRANGER", `"name": "stranger", "policies": []`)
	for _, mode := range []string{"auto", "ignored"} {
		bucket := "acls-" + mode
		d.configure("PUT /"+bucket, "")
		d.configure("PATCH /v1/buckets/"+bucket, fmt.Sprintf(`{"acls": %q}`, mode))
		shared, _ := d.put("/"+bucket+"/shared", 1000, "X-Amz-Acl", "public-read")
		private, _ := d.put("/"+bucket+"/private", 1000)
		d.expect(
			compatCall("GET "+shared.key, "").wantContent(shared),
			compatCall("GET "+shared.key+"?acl", "").wantStatus("200"),
			compatCall("GET "+private.key, "").as("STRANGER").wantStatus("403 AccessDenied"),
		)
	}
	d.expect(compatCall("GET /acls-ignored/shared", "").as("STRANGER").wantStatus("403 AccessDenied"))
}

func (d *releaseData) storeMFADelete() {
	d.configure("PUT /no-mfa", "")
	d.configure("PUT /no-mfa?versioning", "<VersioningConfiguration><Status>Enabled</Status><MfaDelete>Disabled</MfaDelete></VersioningConfiguration>")
	d.putVersion("/no-mfa/key")
	d.snapshot("GET /no-mfa?versioning", "Enabled")
}

// storeAWSNames gives a user one of AWS's policies, through a group with a name of the greatest length.
func (d *releaseData) storeAWSNames() {
	group := strings.Repeat("z", 128)
	d.configure("PUT /aws-names", "")
	v, _ := d.put("/aws-names/key", 1000)
	d.configure("PUT /v1/groups/"+group, `{"policies": ["aws:AmazonS3ReadOnlyAccess"]}`)
	d.createUser("ZREADER", fmt.Sprintf(`"name": "z-reader", "policies": [], "groups": [%q]`, group))
	d.expect(
		compatCall("GET "+v.key, "").as("ZREADER").wantContent(v),
		compatCall("DELETE "+v.key, "").as("ZREADER").wantStatus("403 AccessDenied"),
	)
}

// storeUntagGrant gives a user a grant to write, which includes the removal of tags.
func (d *releaseData) storeUntagGrant() {
	d.configure("PUT /untagged", "")
	v, _ := d.put("/untagged/key", 1000)
	d.createUser("ZWRITER", `"name": "z-writer", "policies": []`)
	d.configure("POST /v1/buckets/untagged/grants", `{"user": "z-writer", "write": true}`)
	d.expect(compatCall("DELETE "+v.key+"?tagging", "").as("ZWRITER").wantStatus("204"))
	d.snapshot("GET /v1/buckets/untagged/grants", `user = "z-writer"`)
}
