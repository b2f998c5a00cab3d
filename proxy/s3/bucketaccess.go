package s3

import (
	"bytes"
	"fmt"
	"strconv"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/policy"
	"github.com/ais/ais/proxy/gate"
)

// The documents of a bucket that say who may do what. They lie in its properties, where package access reads them.

// bucketPolicy is kept as parseBucketPolicy returns it. It cannot be read without the name of the bucket: checkPolicy does that.
var bucketPolicy = bucketDocument[[]byte]{
	property:    access.PolicyProperty,
	missing:     codeNoSuchBucketPolicy,
	parse:       parseBucketPolicy,
	form:        func(b *[]byte) []byte { return *b },
	limit:       policyBodyMax,
	quiet:       true,
	contentType: "application/json",
	check:       (*request).checkPolicy,
}

// parseBucketPolicy returns the document as it was sent, but without a byte order mark, and with dates in their stored form.
func parseBucketPolicy(b []byte) (*[]byte, error) {
	return new(policy.NormalizeDates(bytes.TrimPrefix(b, []byte("\ufeff")))), nil
}

// policyBodyMax is more than the limit of a policy, which counts without blanks.
const policyBodyMax = 4 * policy.DocumentMax

var publicAccessBlock = bucketDocument[access.PublicAccessBlock]{
	property: access.BlockProperty,
	missing:  codeNoSuchPublicAccessBlock,
	parse: func(b []byte) (*access.PublicAccessBlock, error) {
		p := new(access.PublicAccessBlock)
		return p, parseXML(b, p)
	},
	form: func(p *access.PublicAccessBlock) []byte {
		b := appendDocument(nil, "PublicAccessBlockConfiguration")
		b = appendBoolElement(b, "BlockPublicAcls", p.BlockPublicAcls)
		b = appendBoolElement(b, "IgnorePublicAcls", p.IgnorePublicAcls)
		b = appendBoolElement(b, "BlockPublicPolicy", p.BlockPublicPolicy)
		b = appendBoolElement(b, "RestrictPublicBuckets", p.RestrictPublicBuckets)
		return appendClose(b, "PublicAccessBlockConfiguration")
	},
}

var ownershipControls = bucketDocument[access.OwnershipControls]{
	property: access.OwnershipProperty,
	missing:  codeOwnershipControlsNotFound,
	parse:    parseOwnership,
	form: func(c *access.OwnershipControls) []byte {
		return appendOwnership(nil, c.Rules[0].ObjectOwnership)
	},
	check: (*request).checkOwnership,
}

func parseOwnership(b []byte) (*access.OwnershipControls, error) {
	c := new(access.OwnershipControls)
	if err := parseXML(b, c); err != nil {
		return nil, err
	}
	if len(c.Rules) != 1 || !c.Rules[0].ObjectOwnership.Valid() {
		return nil, malformedXML("want one Rule whose ObjectOwnership is BucketOwnerEnforced, BucketOwnerPreferred or ObjectWriter")
	}
	return c, nil
}

func appendOwnership(b []byte, o access.Ownership) []byte {
	b = appendDocument(b, "OwnershipControls")
	b = appendOpen(b, "Rule")
	b = appendElement(b, "ObjectOwnership", string(o))
	b = appendClose(b, "Rule")
	return appendClose(b, "OwnershipControls")
}

// checkPolicy holds a new policy to its bucket and to the users that there are.
func (r *request) checkPolicy(document *[]byte) error {
	var aliases []string
	known := func(principal string) bool {
		if u, ok := r.h.config.Users.User(principal); ok && !u.Is(principal) {
			aliases = append(aliases, principal)
		}
		return access.Known(r.h.config.Users, principal)
	}
	p, err := policy.ParseBucket(*document, r.bucket.Name, known)
	if err == nil {
		err = p.Check()
	}
	if err != nil {
		return err
	}
	rules, err := r.h.config.Judge.Rules(r.bucket)
	if err == nil && rules.Block.BlockPublicPolicy && p.Public() {
		return fail(codeAccessDenied)
	}
	var warnings []string
	for _, alias := range aliases {
		if p.Gains(alias) {
			warnings = append(warnings, fmt.Sprintf("the principal %+.120q has no effect: write the user's name, not an email address or a disabled key", alias))
		}
	}
	gate.Warn(r.ctx, append(warnings, p.Warnings()...))
	return nil
}

func (r *request) getBucketPolicyStatus() error {
	rules, err := r.h.config.Judge.Rules(r.bucket)
	if err != nil {
		return err
	}
	if rules.Policy == nil {
		return bucketPolicy.none(r.bucket)
	}
	b := appendDocument(nil, "PolicyStatus")
	b = appendElement(b, "IsPublic", strconv.FormatBool(rules.Public))
	r.sendXML(appendClose(b, "PolicyStatus"))
	return nil
}

// checkOwnership refuses to switch ACLs off while one gives somebody something.
func (r *request) checkOwnership(c *access.OwnershipControls) error {
	rules, err := r.h.config.Judge.Rules(r.bucket)
	if err != nil {
		return err
	}
	if !c.Rules[0].ObjectOwnership.ACLs() && rules.ACL != nil {
		return fail(codeInvalidBucketACL)
	}
	return nil
}

// getOwnershipControls tells the default where nothing is said, as AWS does.
func (r *request) getOwnershipControls() error {
	rules, err := r.h.config.Judge.Rules(r.bucket)
	if err != nil {
		return err
	}
	if !rules.Ownership.Valid() {
		return ownershipControls.none(r.bucket)
	}
	r.sendXML(appendOwnership(nil, rules.Ownership))
	return nil
}

// deleteOwnershipControls leaves the bucket without any: who writes an object owns it then.
func (r *request) deleteOwnershipControls() error {
	r.noContent()
	return r.changeProperty(access.OwnershipProperty, string(access.NoOwnership))
}

func (r *request) getBucketACL() error {
	rules, err := r.h.config.Judge.Rules(r.bucket)
	if err != nil {
		return err
	}
	acl := rules.ACL
	if !rules.Ownership.ACLs() {
		acl = nil
	}
	r.sendACL(r.h.ownerOf(r.bucket), acl)
	return nil
}

func (r *request) putBucketACL() error {
	rules, err := r.h.config.Judge.Rules(r.bucket)
	if err != nil {
		return err
	}
	if !rules.Ownership.ACLs() && !(rules.Yields && r.asksACL()) {
		if err := r.refuseACL(rules); err != nil || r.hasACL() {
			return err
		}
	}
	acl, err := r.putACL(r.h.ownerOf(r.bucket))
	if err != nil || acl == nil && !rules.Ownership.ACLs() {
		return err
	}
	if rules, err = r.beginACLs(rules); err != nil {
		return err
	}
	if !rules.Ownership.ACLs() {
		return noACLs(rules)
	}
	if rules.Block.BlockPublicAcls && acl.Public() {
		return fail(codeAccessDenied)
	}
	return r.changeProperty(access.ACLProperty, acl.String())
}

func (r *request) getObjectACL() error {
	o, err := r.stat()
	if err != nil {
		return err
	}
	rules, err := r.h.config.Judge.Rules(r.bucket)
	if err != nil {
		return err
	}
	r.setVersion(o.Version)
	acl, err := rules.ObjectACL(o.Attributes.ACL)
	if err != nil {
		return err
	}
	r.sendACL(r.objectOwner(o, rules), acl)
	return nil
}

func (r *request) putObjectACL() error {
	v, err := r.readVersion()
	if err != nil {
		return err
	}
	rules, err := r.h.config.Judge.Rules(r.bucket)
	if err != nil {
		return err
	}
	o, err := r.stat()
	if err != nil {
		return err
	}
	applies := rules.Ownership.ACLs() || rules.Yields
	if !applies {
		if err := r.refuseACL(rules); err != nil || r.hasACL() {
			return err // what is not refused is so already
		}
	}
	owner := r.objectOwner(o, rules)
	acl, err := r.putACL(owner)
	switch {
	case err != nil:
		return err
	case !applies && acl != nil:
		return noACLs(rules)
	case !applies, rules.Yields && acl == nil && len(o.Attributes.ACL) == 0:
		return nil // it is private already
	case rules.Yields:
		acl = acl.ForAuto(owner)
	}
	o, err = r.caller.SetACL(r.on(v), o.Attributes.Owner, acl)
	if err != nil {
		return r.reading(err, v)
	}
	r.setVersion(o.Version)
	return nil
}

// newBucketAccess gives a new bucket the ownership and the ACL that the request asks for. An ACL without a word about
// ownership asks for ACLs, as they were when nobody could say such a word.
func (r *request) newBucketAccess(b *ais.Bucket) error {
	ownership := access.Ownership(r.header(headerOwnership))
	if ownership != "" && !ownership.Valid() {
		return failArgument("Invalid x-amz-object-ownership header: "+string(ownership), "x-amz-object-ownership", string(ownership))
	}
	acl, err := r.headerACL(b.Owner, b.Owner)
	if err != nil {
		return err
	}
	switch {
	case r.h.config.IgnoreACLs:
		return nil
	case ownership == access.BucketOwnerEnforced && acl != nil:
		return fail(codeInvalidBucketACL)
	case ownership == "" && acl != nil:
		ownership = access.ObjectWriter
	}
	if ownership != "" {
		setProperty(b, access.OwnershipProperty, string(appendOwnership(nil, ownership)))
	}
	if acl != nil {
		setProperty(b, access.ACLProperty, acl.String())
	}
	return nil
}
