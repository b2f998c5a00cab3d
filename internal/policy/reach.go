package policy

import (
	"slices"
	"strings"

	"github.com/ais/ais"
)

// This file lists what requests can contain. Only Warnings depends on it, and no decision.

// scope is a set of kinds of resources.
type scope uint8

const (
	onCluster scope = 1 << iota
	onBucket
	onObject
	onEntity // a user, group or policy
)

// unaskedActions may be named in a bucket policy, but ais asks for other actions where AWS or MinIO asks for these.
var unaskedActions = strings.Fields(`forcedeletebucket listenbucketnotification listtagsforresource tagresource untagresource
	initiatereplication getobjectversionforreplication replicatedelete replicatetags`)

// actionScope returns what the actions that a pattern matches apply to.
func actionScope(g glob) (all scope) {
	add := func(on scope, prefix string, names ...string) {
		asked := func(name string) bool {
			return matchGlob(g.text, prefix+name) && !slices.Contains(unaskedActions, name)
		}
		if slices.ContainsFunc(names, asked) {
			all |= on
		}
	}
	add(onCluster, "", "s3:listallmybuckets", "ais:manageownkeys", "sts:assumerole", "sts:getsessiontoken")
	add(onCluster, AdminPrefix, adminActions...)
	add(onBucket, "ais:", "changebucket", "emptybucket", "createsnapshot", "deletesnapshot", "rollbackbucket")
	add(onBucket, "s3:", bucketActions...)
	add(onObject, "s3:", objectActions...)
	add(onEntity, iamPrefix, strings.Fields(lower(iamActionNames))...)
	return all
}

// resourceScope returns what a pattern can match.
func resourceScope(g glob) (all scope) {
	pattern := g.widest()
	if matchGlob(pattern, ResourcePrefix+"*") {
		all |= onCluster
	}
	if canBeARN(pattern, "user/", "group/", "policy/") {
		all |= onEntity
	}
	if all&onCluster != 0 { // it matches any name
		return all | onBucket | onObject
	}
	if !strings.HasPrefix(pattern, ResourcePrefix) {
		return all
	}
	bucket, key := splitResource(pattern)
	if !canBeBucket(bucket) {
		return all
	}
	if key == "" {
		all |= onBucket
	}
	if len(key) > 1 || strings.IndexByte(bucket, anyText) >= 0 {
		all |= onObject
	}
	return all
}

func canBeBucket(pattern string) bool {
	start, open := glob{text: pattern}.start(nil)
	if open {
		return strings.Trim(start, "abcdefghijklmnopqrstuvwxyz0123456789.-") == ""
	}
	return ais.CheckBucketName(start) == nil
}

// canBeARN reports whether a pattern can match an ARN of IAM in this account, whose last part has one of some beginnings.
func canBeARN(pattern string, beginnings ...string) bool {
	parts := strings.SplitN(pattern, ":", 6)
	last := len(parts) - 1
	ours := strings.Split(IAMResourcePrefix, ":")
	for i, part := range parts[:last] {
		if !matchGlob(part, ours[i]) {
			return false
		}
	}
	start, open := glob{text: parts[last]}.start(nil)
	return slices.ContainsFunc(beginnings, func(beginning string) bool {
		rest := strings.Join(ours[last:], ":") + beginning
		return strings.HasPrefix(start, rest) || open && strings.HasPrefix(rest, start)
	})
}

// callerCanHave is false for the ARN of a role, and for another account.
func callerCanHave(key string, value glob) bool {
	switch {
	case value.text == "": // the operator does not compare texts
	case key == principalARNKey:
		return canBeARN(value.widest(), "user/", "root")
	case key == "aws:principalaccount":
		return matchGlob(value.widest(), Account)
	}
	return true
}

// suppliedKeys are the condition keys that some requests have. One that ends in '/' or '-' stands for all that begin so.
var suppliedKeys = strings.Fields(`
	aws:sourceip aws:securetransport aws:useragent aws:referer aws:requestedregion aws:currenttime aws:epochtime aws:resourceaccount
	aws:username aws:userid aws:principalarn aws:principaltype aws:principalaccount aws:principaltag/
	s3:authtype s3:signatureage s3:signatureversion s3:resourceaccount s3:locationconstraint
	s3:prefix s3:delimiter s3:max-keys s3:versionid s3:if-match s3:if-none-match s3:objectcreationoperation s3:x-amz-
	s3:existingobjecttag/ s3:requestobjecttag/ s3:requestobjecttagkeys
	s3:object-lock-mode s3:object-lock-retain-until-date s3:object-lock-legal-hold s3:object-lock-remaining-retention-days`)

func supplied(key string) bool {
	return slices.ContainsFunc(suppliedKeys, func(known string) bool {
		if strings.HasSuffix(known, "/") || strings.HasSuffix(known, "-") {
			return len(key) > len(known) && strings.HasPrefix(key, known)
		}
		return key == known
	})
}

// supplies reports whether a request for an action of the statement can have a condition key.
func (s *statement) supplies(key string) bool {
	var needed scope
	switch {
	case !supplied(key):
		return false
	case key == "s3:prefix", key == "s3:delimiter", key == "s3:max-keys":
		needed = onBucket
	case key == "s3:versionid", strings.HasPrefix(key, "s3:existingobjecttag/"):
		needed = onObject
	default:
		return true
	}
	return s.actions.not || slices.ContainsFunc(s.actions.globs, func(g glob) bool { return actionScope(g)&needed != 0 })
}
