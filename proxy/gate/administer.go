package gate

import (
	"slices"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auth"
)

// A request with administerHeader treats the settings of a bucket as those of the cluster, which the bucket's policy
// cannot withhold. Without the header, a Deny holds for administrators too, as in AWS.
const (
	administerHeader = "X-Ais-Administer"
	administerFact   = "ais:administer"
)

// readsSetting has the actions that read a setting of a bucket.
var readsSetting = map[string]bool{
	"s3:GetBucketAcl": true, "s3:GetBucketCORS": true, "s3:GetBucketNotification": true, "s3:GetBucketOwnershipControls": true,
	"s3:GetBucketPolicy": true, "s3:GetBucketPublicAccessBlock": true, "s3:GetBucketRequestPayment": true, "s3:GetBucketTagging": true,
	"s3:GetBucketWebsite": true, "s3:GetEncryptionConfiguration": true, "s3:GetLifecycleConfiguration": true,
	"s3:GetBucketVersioning": true, "s3:GetBucketObjectLockConfiguration": true, "s3:GetAccelerateConfiguration": true,
}

// changesSetting also covers the removal of an empty bucket.
func changesSetting(action string) bool {
	for _, pair := range propertyActions {
		if action != "" && slices.Contains(pair[:], action) {
			return true
		}
	}
	return action == ChangeBucket || action == PutVersioning || action == deleteBucket
}

// administerValue ignores the header on a link or a form, whose sender need not be who signed it.
func administerValue(header *fasthttp.RequestHeader, id *auth.Identity) []string {
	if id.Kind != auth.Header && id.Kind != auth.Bearer {
		return nil
	}
	return One(string(header.Peek(administerHeader)))
}

// administers reports whether the caller asks for an action as administration, and may have it as such.
func (c *Caller) administers(action string, b *ais.Bucket) bool {
	if b == nil || c.facts == nil || !slices.Contains(c.facts.Fact(administerFact), "true") {
		return false
	}
	if readsSetting[action] {
		return c.oversees(action, b)
	}
	if !changesSetting(action) || !c.unrestricted() {
		return false
	}
	// This gives nothing new: an owner can replace the policy, and an administrator can become any user but root.
	owner, known := c.gate.config.Users.User(c.gate.bucketOwner(b))
	return c.identity.Root || known && !owner.Root
}

// oversees reports whether the caller may read a setting of a bucket, whatever the bucket's policy says.
func (c *Caller) oversees(action string, b *ais.Bucket) bool {
	judge := func(action string, b *ais.Bucket) error {
		return c.gate.config.Judge.Allow(&access.Request{User: c.request.User, Session: c.request.Session, Action: action, Bucket: b, Value: c.request.Value})
	}
	ownDeny := ais.NounOf(judge(action, &ais.Bucket{Name: b.Name})) == ais.NounPolicy
	return !ownDeny && judge(ViewCluster, nil) == nil && judge(ViewUsers, nil) == nil
}

// administration is the reason for what administers allows.
func (c *Caller) administration() access.Reason {
	if c.identity.Root {
		return access.Reason{Source: access.ByRoot}
	}
	return access.Reason{Source: access.ByUserPolicy}
}
