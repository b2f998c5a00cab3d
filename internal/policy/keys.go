package policy

import (
	"slices"
	"strings"
)

// CreationKey is true for a write that creates an object, and false for the start and the parts of a multipart upload.
const CreationKey = "s3:objectcreationoperation"

// keyActions are the condition keys that bucket policies may have, in lower case, with the patterns of the actions
// that they apply to; none: to all. A key that ends in '/' has a name behind it. Where ais does not know what a key asks
// for, the request has no value for it.
var keyActions = map[string][]string{
	"s3:prefix":    {"s3:listbucket", "s3:listbucketversions"},
	"s3:delimiter": {"s3:listbucket", "s3:listbucketversions"},
	"s3:max-keys":  {"s3:listbucket", "s3:listbucketversions"},
	"s3:versionid": {"s3:*version", "s3:*version?*"},

	"s3:x-amz-acl":                aclActions,
	"s3:x-amz-grant-read":         aclActions,
	"s3:x-amz-grant-write":        aclActions,
	"s3:x-amz-grant-read-acp":     aclActions,
	"s3:x-amz-grant-write-acp":    aclActions,
	"s3:x-amz-grant-full-control": aclActions,

	"s3:x-amz-copy-source":                               {"s3:putobject"},
	"s3:x-amz-metadata-directive":                        {"s3:putobject"},
	"s3:x-amz-storage-class":                             {"s3:putobject", "s3:restoreobject"},
	"s3:x-amz-website-redirect-location":                 {"s3:putobject"},
	"s3:x-amz-object-ownership":                          {"s3:createbucket"},
	"s3:x-amz-server-side-encryption":                    {"s3:putobject", "s3:replicateobject"},
	"s3:x-amz-server-side-encryption-aws-kms-key-id":     {"s3:putobject", "s3:replicateobject"},
	"s3:x-amz-server-side-encryption-customer-algorithm": {"s3:putobject", "s3:getobject", "s3:getobjectversion"},
	"s3:if-match":                                        {"s3:putobject", "s3:deleteobject"},
	"s3:if-none-match":                                   {"s3:putobject"},
	CreationKey:                                          {"s3:putobject"},
	"s3:requestobjecttag/":                               {"s3:put*"},
	"s3:requestobjecttagkeys":                            {"s3:put*"},
	"s3:existingobjecttag/":                              {"s3:*object*"},
	"s3:object-lock-mode":                                {"s3:putobject", "s3:putobjectretention"},
	"s3:object-lock-retain-until-date":                   {"s3:putobject", "s3:putobjectretention"},
	"s3:object-lock-legal-hold":                          {"s3:putobject", "s3:putobjectlegalhold"},
	"s3:object-lock-remaining-retention-days":            {"s3:putobject", "s3:putobjectretention", "s3:putbucketobjectlockconfiguration"},
	"s3:locationconstraint":                              {"s3:createbucket"},

	"s3:authtype": nil, "s3:signatureage": nil, "s3:signatureversion": nil, "s3:tlsversion": nil,
	"s3:x-amz-content-sha256": nil, "s3:resourceaccount": nil, "s3:dataaccesspointarn": nil,
	"s3:dataaccesspointaccount": nil, "s3:accesspointnetworkorigin": nil, "s3:accessgrantsinstancearn": nil,
	"s3:buckettag/": nil,

	"aws:sourceip": nil, "aws:securetransport": nil, "aws:useragent": nil, "aws:referer": nil, "aws:currenttime": nil,
	"aws:epochtime": nil, "aws:username": nil, "aws:userid": nil, "aws:principalarn": nil, "aws:principaltype": nil,
	"aws:principalaccount": nil, "aws:principalorgid": nil, "aws:principalorgpaths": nil, "aws:principaltag/": nil,
	"aws:principalisawsservice": nil, "aws:principalservicename": nil, "aws:principalservicenameslist": nil,
	"aws:sourcearn": nil, "aws:sourceaccount": nil, "aws:sourceowner": nil, "aws:sourceorgid": nil,
	"aws:sourceorgpaths": nil, "aws:sourcevpc": nil, "aws:sourcevpce": nil, "aws:sourcevpcarn": nil, "aws:vpcsourceip": nil,
	"aws:sourceidentity": nil, "aws:tokenissuetime": nil, "aws:multifactorauthpresent": nil, "aws:multifactorauthage": nil,
	"aws:federatedprovider": nil, "aws:requesttag/": nil, "aws:resourcetag/": nil, "aws:tagkeys": nil,
	"aws:requestedregion": nil, "aws:resourceaccount": nil, "aws:resourceorgid": nil, "aws:resourceorgpaths": nil,
	"aws:viaawsservice": nil, "aws:calledvia": nil, "aws:calledviafirst": nil, "aws:calledvialast": nil,
}

var aclActions = []string{"s3:createbucket", "s3:putobject", "s3:putobjectacl", "s3:putobjectversionacl", "s3:putbucketacl"}

// actionsOfKey looks a condition key up in keyActions.
func actionsOfKey(key string) (actions []string, known bool) {
	if at := strings.IndexByte(key, '/'); at >= 0 && at < len(key)-1 {
		key = key[:at+1]
	}
	actions, known = keyActions[key]
	return actions, known
}

// checkKeys holds conditions to the keys that there are, and to what they apply to: all actions that are named
// without wildcards.
func checkKeys(conditions []condition, actions []string) error {
	for i := range conditions {
		if conditions[i].key == "" && conditions[i].doubt != "" {
			continue // an operator without keys, which a stored policy may have
		}
		applies, ok := actionsOfKey(conditions[i].key)
		if !ok {
			return malformed("Policy has an invalid condition key")
		}
		for _, a := range actions {
			if applies != nil && !strings.ContainsAny(a, "*?") &&
				!slices.ContainsFunc(applies, func(p string) bool { return matchGlob(compile(p, false).text, a) }) {
				return malformed("Conditions do not apply to combination of actions and resources in statement")
			}
		}
	}
	return nil
}

// narrowing are the keys that keep a policy for everybody from being public, if their values are fixed.
var narrowing = []string{"aws:sourceip", "aws:sourcearn", "aws:sourceaccount", "aws:sourceowner", "aws:sourcevpc",
	"aws:sourcevpce", "aws:sourceorgid", "aws:vpcsourceip", "aws:userid", "aws:principalorgid", "aws:principalarn",
	"aws:principalaccount", "s3:dataaccesspointarn", "s3:dataaccesspointaccount", "s3:x-amz-server-side-encryption-aws-kms-key-id"}

// Public reports whether the policy allows anything to everybody, as AWS counts it: without a condition that
// narrows it to fixed addresses, accounts or the like.
func (p *Policy) Public() bool {
	return slices.ContainsFunc(p.statements, func(s statement) bool {
		return !s.deny && (s.principals.all || s.principals.not) && !slices.ContainsFunc(s.conditions, condition.narrows)
	})
}

func (c condition) narrows() bool {
	if c.operator == nil || c.operator.negated || c.ifExists || c.set == forAll || !slices.Contains(narrowing, c.key) {
		return false
	}
	return !slices.ContainsFunc(c.values, func(v value) bool {
		if c.key == "aws:sourceip" {
			// A network of nearly all addresses is everybody.
			return v.network.Bits() < 8 && v.network.Addr().Is4() || v.network.Bits() < 32 && v.network.Addr().Is6()
		}
		return strings.ContainsAny(v.text, "*?") || v.glob.variables
	})
}
