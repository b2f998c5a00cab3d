package access

import (
	"fmt"
	"maps"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/userinput"
)

// ACLMode says what a bucket does with ACLs. It follows from the bucket's ownership controls.
type ACLMode string

// The modes. Only with ACLsEnabled can an object belong to another user than the bucket's owner.
const (
	ACLsAuto     ACLMode = "auto"     // the ACLs of objects apply, and one for the bucket enables ACLs
	ACLsEnabled  ACLMode = "enabled"  // all ACLs apply
	ACLsDisabled ACLMode = "disabled" // ACLs are refused
	ACLsIgnored  ACLMode = "ignored"  // uploads may have an ACL, which is dropped, as in MinIO
)

// ParseACLMode checks the name of a mode.
func ParseACLMode(text string) (ACLMode, error) {
	switch on, err := userinput.Bool(text); {
	case on:
		return ACLsEnabled, nil
	case err == nil:
		return ACLsDisabled, nil
	}
	switch mode := ACLMode(text); mode {
	case ACLsAuto, ACLsIgnored:
		return mode, nil
	}
	return "", ais.Errorf(ais.Invalid, "%.40q is not a mode of ACLs: want auto, enabled, disabled or ignored", text)
}

// ACLMode returns the mode of the bucket.
func (r *Rules) ACLMode() ACLMode {
	switch {
	case r.Ownership.ACLs():
		return ACLsEnabled
	case r.Yields:
		return ACLsAuto
	case r.ignoresACLs:
		return ACLsIgnored
	}
	return ACLsDisabled
}

// storedControls is the content of OwnershipProperty. Release 0.4.0 skips IgnoreACLs, and so refuses the ACLs instead.
type storedControls struct {
	OwnershipControls
	IgnoreACLs bool
}

// SetACLMode replaces the ownership controls of a bucket. ACLsAuto removes them, so that the judge's default applies.
// The bucket gets a new map of properties.
func SetACLMode(b *ais.Bucket, mode ACLMode) {
	const document = `<OwnershipControls><Rule><ObjectOwnership>%s</ObjectOwnership></Rule>%s</OwnershipControls>`
	properties := map[string]string{}
	maps.Copy(properties, b.Properties)
	switch mode {
	case ACLsAuto:
		delete(properties, OwnershipProperty)
	case ACLsEnabled:
		properties[OwnershipProperty] = fmt.Sprintf(document, ObjectWriter, "")
	case ACLsDisabled:
		properties[OwnershipProperty] = fmt.Sprintf(document, BucketOwnerEnforced, "")
	case ACLsIgnored:
		properties[OwnershipProperty] = fmt.Sprintf(document, BucketOwnerEnforced, "<IgnoreACLs>true</IgnoreACLs>")
	}
	b.Properties = properties
}

// BucketOwner stands in the ACL of an object for whoever owns the bucket, so that a former owner keeps no right.
const BucketOwner = "="

// autoMark begins an object's ACL that was set under ACLsAuto. No other applies in that mode: a bucket can hold ACLs from a
// time when they were enabled, or from another site, which earlier releases have kept out of force. Those releases
// read the mark as a grant to an unknown user.
const autoMark = string(ReadACP) + BucketOwner

// ForAuto returns the form in which an object's ACL is stored under ACLsAuto. owner is that of the bucket.
func (a ACL) ForAuto(owner string) ACL {
	if a == nil {
		return nil
	}
	stored := ACL{{Permission: ReadACP, To: BucketOwner}}
	for _, g := range a {
		if g.To == owner {
			g.To = BucketOwner
		}
		stored = append(stored, g)
	}
	return stored
}

// IsForAuto reports whether a is a result of ForAuto.
func (a ACL) IsForAuto() bool { return len(a) > 0 && a[:1].String() == autoMark }

// ObjectACL returns the ACL that is in force for an object of the bucket, given the stored one.
func (r *Rules) ObjectACL(stored []byte) (ACL, error) {
	acl, err := ParseACL(string(stored))
	switch mode := r.ACLMode(); {
	case err != nil:
		return nil, err
	case acl.IsForAuto() && (mode == ACLsAuto || mode == ACLsEnabled):
		return acl[1:], nil
	case mode == ACLsEnabled:
		return acl, nil
	}
	return nil, nil
}
