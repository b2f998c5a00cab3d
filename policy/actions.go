package policy

import (
	"slices"
	"strings"
)

// bucketActions and objectActions are the actions that policies of buckets may name, in lower case without "s3:", by
// what they apply to.
var (
	bucketActions = strings.Fields(`
		createbucket deletebucket listbucket listbucketversions listbucketmultipartuploads
		listenbucketnotification forcedeletebucket getbucketlocation getbucketversioning putbucketversioning
		getbucketacl putbucketacl getbucketcors putbucketcors
		getbucketpolicy putbucketpolicy deletebucketpolicy getbucketpolicystatus
		getbucketownershipcontrols putbucketownershipcontrols
		getbucketpublicaccessblock putbucketpublicaccessblock
		getbuckettagging putbuckettagging listtagsforresource tagresource untagresource
		getlifecycleconfiguration putlifecycleconfiguration
		getencryptionconfiguration putencryptionconfiguration
		getbucketobjectlockconfiguration putbucketobjectlockconfiguration
		getaccelerateconfiguration putaccelerateconfiguration
		getbucketrequestpayment putbucketrequestpayment
		getbucketlogging putbucketlogging getbucketnotification putbucketnotification
		getreplicationconfiguration putreplicationconfiguration
		getbucketwebsite putbucketwebsite deletebucketwebsite
		getanalyticsconfiguration putanalyticsconfiguration
		getinventoryconfiguration putinventoryconfiguration
		getmetricsconfiguration putmetricsconfiguration
		getintelligenttieringconfiguration putintelligenttieringconfiguration`)
	objectActions = strings.Fields(`
		getobject getobjectversion putobject deleteobject deleteobjectversion
		getobjectacl getobjectversionacl putobjectacl putobjectversionacl
		getobjecttagging getobjectversiontagging putobjecttagging putobjectversiontagging
		deleteobjecttagging deleteobjectversiontagging
		getobjectattributes getobjectversionattributes
		getobjectretention putobjectretention getobjectlegalhold putobjectlegalhold bypassgovernanceretention
		abortmultipartupload listmultipartuploadparts
		getobjecttorrent getobjectversiontorrent restoreobject initiatereplication
		getobjectversionforreplication replicateobject replicatedelete replicatetags`)
)

// overrideOwner is an action on objects that patterns for actions on buckets must not find.
const overrideOwner = "s3:objectowneroverridetobucketowner"

// actionKnown reports whether there is an action that a pattern in lower case matches.
func actionKnown(pattern string) bool {
	return amongActions(pattern, bucketActions) || amongActions(pattern, objectActions) || pattern == overrideOwner
}

func amongActions(pattern string, actions []string) bool {
	if pattern == "*" {
		return true
	}
	name, ok := strings.CutPrefix(pattern, "s3:")
	if !ok || name == "" {
		return false
	}
	g := compile(name, false).text
	return slices.ContainsFunc(actions, func(a string) bool { return matchGlob(g, a) })
}

// apply reports whether each action applies to one of the resources, which are without their prefix: those of
// buckets to a bucket, those of objects to what has a '/', or a wildcard that can stand for one.
func apply(actions, resources []string) bool {
	buckets := slices.ContainsFunc(resources, func(r string) bool { return !strings.Contains(r, "/") })
	objects := slices.ContainsFunc(resources, func(r string) bool { return strings.ContainsAny(r, "/*") })
	for _, a := range actions {
		all := a == "*" || a == "s3:*"
		if !all && !(buckets && amongActions(a, bucketActions)) && !(objects && (amongActions(a, objectActions) || a == overrideOwner)) {
			return false
		}
	}
	return true
}
