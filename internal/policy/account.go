package policy

import (
	"slices"
	"strings"
)

// Account is the account that all users of a cluster belong to, where AWS has 12 digits.
const Account = "000000000000"

// IAMResourcePrefix is what the ARNs of users, groups and policies begin with.
const IAMResourcePrefix = "arn:aws:iam::" + Account + ":"

// principalARNKey has a second value for a user with a path: the ARN as AWS spells it. Both name the one caller.
const principalARNKey = "aws:principalarn"

// isAccount reports whether a principal is the ARN of root, which in AWS also stands for the whole account.
func isAccount(principal string) bool {
	return principal == IAMResourcePrefix+"root" || principal == "arn:aws:iam:::root"
}

// iamPrefix begins the actions of the IAM API. Only a Deny of them counts.
const iamPrefix = "iam:"

// iamActionNames are those that ais serves, without the prefix.
const iamActionNames = `
	CreateUser GetUser ListUsers UpdateUser DeleteUser TagUser UntagUser ListUserTags
	CreateAccessKey ListAccessKeys UpdateAccessKey DeleteAccessKey
	CreateGroup GetGroup ListGroups UpdateGroup DeleteGroup AddUserToGroup RemoveUserFromGroup ListGroupsForUser
	CreatePolicy GetPolicy ListPolicies DeletePolicy TagPolicy UntagPolicy ListPolicyTags
	CreatePolicyVersion GetPolicyVersion ListPolicyVersions SetDefaultPolicyVersion DeletePolicyVersion
	AttachUserPolicy DetachUserPolicy ListAttachedUserPolicies AttachGroupPolicy DetachGroupPolicy ListAttachedGroupPolicies
	ListEntitiesForPolicy PutUserPolicy GetUserPolicy ListUserPolicies DeleteUserPolicy
	PutGroupPolicy GetGroupPolicy ListGroupPolicies DeleteGroupPolicy
	ListSSHPublicKeys ListMFADevices ListVirtualMFADevices ListSigningCertificates ListServiceSpecificCredentials DeleteLoginProfile`

// exemptsIAM reports whether a NotAction names the action of ais that covers one of IAM, and so leaves that alone too.
func (p *patterns) exemptsIAM(action string, r *Request) bool {
	if !p.not || !strings.HasPrefix(action, iamPrefix) {
		return false
	}
	names := func(own string) bool { return !p.match(own, r) }
	onKeys := strings.Contains(action, "accesskey")
	reads := strings.HasPrefix(action, "iam:get") || strings.HasPrefix(action, "iam:list")
	return onKeys && names("ais:manageownkeys") || reads && names(AdminPrefix+"viewusers")
}

// matchResource accepts either name of the resource.
func (s *statement) matchResource(r *Request) bool {
	named := slices.ContainsFunc(s.resources.globs, func(g glob) bool {
		return g.match(r.Resource, r) || r.Alias != "" && g.match(r.Alias, r)
	})
	return named != s.resources.not
}

// unlabelled returns the request as it would be if the caller had no labels.
func (r *Request) unlabelled() *Request {
	plain := *r
	plain.Value = func(key string) []string {
		values, differs := r.Unlabelled(key)
		if differs || r.Value == nil {
			return values
		}
		return r.Value(key)
	}
	return &plain
}
