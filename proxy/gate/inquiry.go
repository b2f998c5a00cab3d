package gate

import (
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/policy"
	"github.com/ais/ais/internal/userinput"
)

// Inquiry decides requests that nobody has sent, by the code that decides real ones. The front end authorizes the asker.
type Inquiry struct {
	Asker *Caller
	User  *access.User        // nil: anonymous
	Given map[string][]string // values of lower-case condition keys

	session *auth.Session // of an asker who asks about itself, whose policy then applies too
}

// Verdict is the answer to an Inquiry.
type Verdict struct {
	Allowed    bool
	Reason     access.Reason
	Refusal    error       // what the request would be told
	Conditions []Condition // the keys that the evaluation has read
}

// Condition is the value that a condition key had in an Inquiry.
type Condition struct {
	Key    string
	Values []string
	// Assumed is set if the user's own request may have another value.
	Assumed bool
}

// Resolve checks an action, which may lack "s3:" and have any case, and finds what it applies to.
func (q Inquiry) Resolve(written, bucket, key string) (action string, on Resource, err error) {
	onCluster := append(adminActions(), "s3:ListAllMyBuckets", manageOwnKeys)
	onObject := policy.ObjectActions()
	all := slices.Concat(onCluster, onObject, policy.BucketActions(), []string{ChangeBucket, emptyBucket})
	if !strings.Contains(written, ":") {
		written = "s3:" + written
	}
	i := slices.IndexFunc(all, func(known string) bool { return strings.EqualFold(known, written) })
	if i < 0 {
		return "", on, ais.Errorf(ais.Invalid, "unknown action %.100q%s", written, userinput.Suggest(written, all, "name one action, such as s3:GetObject, s3:PutObject or s3:ListBucket"))
	}
	action = all[i]
	needsKey := slices.Contains(onObject, action)
	switch {
	case slices.Contains(onCluster, action):
		if bucket+key != "" {
			err = ais.Errorf(ais.Invalid, "%s applies to the cluster: name no bucket", action)
		}
	case needsKey && (bucket == "" || key == ""):
		err = ais.Errorf(ais.Invalid, "%s applies to an object: name BUCKET/KEY", action)
	case bucket == "", key != "" && !needsKey && !isListing(action):
		err = ais.Errorf(ais.Invalid, "%s applies to a bucket: name BUCKET, without a key", action)
	case action == createBucket:
		on.Bucket = &ais.Bucket{Name: bucket}
		err = ais.CheckBucketName(bucket)
	default:
		on.Bucket, err = q.Asker.gate.Readable(bucket)
	}
	if err == nil && key != "" {
		on.Key = key
		err = ais.CheckName(key)
	}
	return action, on, err
}

func isListing(action string) bool { return strings.HasPrefix(action, ListBucket) }

// Decide answers for what Resolve has returned. The key of a listing is its prefix.
func (q Inquiry) Decide(action string, on Resource) (Verdict, error) {
	on.Remote = true
	c := q.caller()
	v := q.decide(c, action, on)
	if v.Refusal != nil && !ais.IsKind(v.Refusal, ais.Denied) {
		return Verdict{}, v.Refusal
	}
	if c.usedObject && !q.isPlainRefusal(on.Bucket, v) && q.Asker.Admin() != nil && q.Asker.Allow(GetTagging, on) != nil {
		return Verdict{}, ais.NounErrorf(ais.Denied, ais.NounKey, "the answer depends on the tags or the ACL of the object, so you need %s for it", GetTagging)
	}
	if v.Reason.Source == access.ByBucketPolicy && v.Reason.Statement != nil && !q.seesPolicy(on.Bucket) {
		v.Reason.Statement = &policy.Statement{Number: v.Reason.Statement.Number}
	}
	return v, nil
}

// isPlainRefusal reports whether a verdict shows only that an object is not shared, as is the rule under access.ACLsAuto.
func (q Inquiry) isPlainRefusal(b *ais.Bucket, v Verdict) bool {
	rules, err := q.Asker.gate.Rules(b)
	if err != nil || rules.ACLMode() != access.ACLsAuto || v.Reason.Source != access.ByDefault {
		return false
	}
	return !slices.ContainsFunc(v.Conditions, func(read Condition) bool { return strings.HasPrefix(read.Key, "s3:existingobjecttag/") })
}

// seesPolicy reports whether the asker may read the policy of a bucket. Its conditions can hold secrets, such as a Referer.
func (q Inquiry) seesPolicy(b *ais.Bucket) bool {
	const action = "s3:GetBucketPolicy"
	return q.Asker.oversees(action, b) || q.Asker.Allow(action, Resource{Bucket: b}) == nil
}

// caller returns the user, connected as the asker is.
func (q Inquiry) caller() *Caller {
	c := q.Asker.gate.NewCaller()
	facts := q.Asker.Record()
	if q.User == nil {
		delete(facts, "s3:authtype")
		delete(facts, "s3:signatureversion")
	}
	c.Reset(q.Asker.ctx, auth.Identity{User: q.User, Root: q.User != nil && q.User.Root, Session: q.session}, facts, q.Asker.now)
	c.request.Why = &c.why
	return c
}

func (q Inquiry) decide(c *Caller, action string, on Resource) (v Verdict) {
	var prefix []string
	if isListing(action) {
		prefix = []string{on.Key}
		on.Key = ""
	}
	c.request.Value = func(key string) []string {
		values, given := q.Given[key]
		assumed := !given && !followsFromQuestion(key)
		switch {
		case given:
		case key == "s3:prefix":
			values = prefix
			assumed = slices.Contains(prefix, "") // some clients send an empty prefix, others none
		default:
			values = c.value(key)
		}
		if !slices.ContainsFunc(v.Conditions, func(seen Condition) bool { return seen.Key == key }) {
			v.Conditions = append(v.Conditions, Condition{Key: key, Values: values, Assumed: assumed})
		}
		return values
	}
	switch {
	case strings.HasPrefix(action, policy.AdminPrefix):
		v.Refusal = c.May(action)
	case action == manageOwnKeys:
		v.Refusal = c.AllowOwnKeys()
	default:
		v.Refusal = c.decide(action, on)
	}
	v.Allowed = v.Refusal == nil
	v.Reason = c.why
	return v
}

// followsFromQuestion reports whether the user and the resource fix the value of a condition key.
func followsFromQuestion(key string) bool {
	switch key {
	case "aws:username", "aws:userid", "aws:requestedregion", "aws:resourceaccount", "s3:resourceaccount":
		return true
	}
	return strings.HasPrefix(key, "aws:principal") || strings.HasPrefix(key, "s3:existingobjecttag/")
}

// searchedMax limits the keys that Search tries, and with it the work that a bucket's owner can cause.
const searchedMax = 200

// Search looks for a key below a prefix on which the user has an action. It tries the prefix and every resource that the
// policies name below it, and reads no object. Without success, a verdict with Conditions says which could change that.
func (q Inquiry) Search(action string, b *ais.Bucket, prefix string) (key string, v Verdict) {
	c := q.caller()
	policies := slices.Concat(q.User.Policies, c.narrowing())
	if rules, err := c.gate.config.Judge.Rules(b); err == nil && rules.Policy != nil { // unreadable rules let nobody in
		policies = append(policies, rules.Policy)
	}
	keys := []string{prefix + "*"}
	for _, p := range policies {
		for _, sample := range p.SampleKeys(b.Name, c.value) {
			keys = append(keys, sample, prefix+sample) // the second for a pattern such as *.csv
		}
	}
	slices.Sort(keys[1:])
	keys = slices.DeleteFunc(slices.Compact(keys), func(key string) bool { return !strings.HasPrefix(key, prefix) })
	for _, key := range keys[:min(len(keys), searchedMax)] {
		on := Resource{Bucket: b, Key: key}
		c.focus(on)
		c.object = lookup{found: &ais.Object{Name: key}}
		one := q.decide(c, action, on)
		if one.Allowed {
			return key, one
		}
		v.Conditions = append(v.Conditions, q.openConditions(c, policies, one)...)
	}
	return "", v
}

// openConditions returns the conditions of c's last refusal that another request or object may meet, if any statement could then allow it.
func (q Inquiry) openConditions(c *Caller, policies []*policy.Policy, refused Verdict) []Condition {
	asked := &policy.Request{Is: q.User.Is, Aliases: q.User.Aliases, Action: c.request.Action, Resource: policy.ResourcePrefix + c.on.Bucket.Name, Value: c.value}
	if c.on.Key != "" {
		asked.Resource += "/" + c.on.Key
	}
	owns := q.User.Root || c.on.Bucket.Owner == q.User.ID
	if !owns && !slices.ContainsFunc(policies, func(p *policy.Policy) bool { return p.CouldAllow(asked) }) {
		return nil
	}
	return slices.DeleteFunc(refused.Conditions, func(read Condition) bool {
		return !read.Assumed && !strings.HasPrefix(read.Key, "s3:existingobjecttag/")
	})
}
