package iam

import (
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/ais/ais/proxy/gate"
)

// action is one action of IAM. It has exactly one of the functions.
type action struct {
	on kind
	// needs and takes are the required and the optional parameters. N stands for the position in a list.
	needs, takes string

	read   func(*request) ([]element, error)
	create func(*request) ([]element, error)
	edit   func(*request, *record) error // changes a copy of the record that the request names
	change func(*request) error
}

// Parameters that several actions take.
const (
	paged   = " Marker MaxItems"
	tagged  = " Tags Tags.member.N.Key Tags.member.N.Value"
	tagKeys = "TagKeys TagKeys.member.N"
)

var actions = map[string]action{
	"CreateUser":   {on: user, needs: "UserName", takes: "Path" + tagged, create: createUser},
	"GetUser":      {on: user, takes: "UserName", read: getUser},
	"ListUsers":    {on: user, takes: "PathPrefix" + paged, read: listUsers},
	"UpdateUser":   {on: user, needs: "UserName", takes: "NewUserName NewPath", edit: move},
	"DeleteUser":   {on: user, needs: "UserName", change: deleteUser},
	"TagUser":      {on: user, needs: "UserName", takes: tagged, edit: tag},
	"UntagUser":    {on: user, needs: "UserName", takes: tagKeys, edit: untag},
	"ListUserTags": {on: user, needs: "UserName", takes: paged, read: listTags},

	"CreateAccessKey": {on: accessKey, takes: "UserName", create: createKey},
	"ListAccessKeys":  {on: accessKey, takes: "UserName" + paged, read: listKeys},
	"UpdateAccessKey": {on: accessKey, needs: "AccessKeyId Status", takes: "UserName", change: updateKey},
	"DeleteAccessKey": {on: accessKey, needs: "AccessKeyId", takes: "UserName", change: deleteKey},

	"CreateGroup":         {on: group, needs: "GroupName", takes: "Path", create: createGroup},
	"GetGroup":            {on: group, needs: "GroupName", takes: paged, read: getGroup},
	"ListGroups":          {on: group, takes: "PathPrefix" + paged, read: listGroups},
	"UpdateGroup":         {on: group, needs: "GroupName", takes: "NewGroupName NewPath", edit: move},
	"DeleteGroup":         {on: group, needs: "GroupName", change: deleteGroup},
	"AddUserToGroup":      {on: user, needs: "UserName GroupName", edit: joinGroup},
	"RemoveUserFromGroup": {on: user, needs: "UserName GroupName", edit: leaveGroup},
	"ListGroupsForUser":   {on: user, needs: "UserName", takes: paged, read: listGroupsOfUser},

	"CreatePolicy":            {on: policy, needs: "PolicyName PolicyDocument", takes: "Path Description" + tagged, create: createPolicy},
	"GetPolicy":               {on: policy, needs: "PolicyArn", read: getPolicy},
	"ListPolicies":            {on: policy, takes: "Scope OnlyAttached PathPrefix PolicyUsageFilter" + paged, read: listPolicies},
	"DeletePolicy":            {on: policy, needs: "PolicyArn", change: deletePolicy},
	"TagPolicy":               {on: policy, needs: "PolicyArn", takes: tagged, edit: tag},
	"UntagPolicy":             {on: policy, needs: "PolicyArn", takes: tagKeys, edit: untag},
	"ListPolicyTags":          {on: policy, needs: "PolicyArn", takes: paged, read: listTags},
	"CreatePolicyVersion":     {on: policy, needs: "PolicyArn PolicyDocument", takes: "SetAsDefault", create: createVersion},
	"GetPolicyVersion":        {on: policy, needs: "PolicyArn VersionId", read: getVersion},
	"ListPolicyVersions":      {on: policy, needs: "PolicyArn", takes: paged, read: listVersions},
	"SetDefaultPolicyVersion": {on: policy, needs: "PolicyArn VersionId", change: setDefaultVersion},
	"DeletePolicyVersion":     {on: policy, needs: "PolicyArn VersionId", change: deleteVersion},

	"AttachUserPolicy":          {on: user, needs: "UserName PolicyArn", edit: attach},
	"DetachUserPolicy":          {on: user, needs: "UserName PolicyArn", edit: detach},
	"ListAttachedUserPolicies":  {on: user, needs: "UserName", takes: "PathPrefix" + paged, read: listAttached},
	"AttachGroupPolicy":         {on: group, needs: "GroupName PolicyArn", edit: attach},
	"DetachGroupPolicy":         {on: group, needs: "GroupName PolicyArn", edit: detach},
	"ListAttachedGroupPolicies": {on: group, needs: "GroupName", takes: "PathPrefix" + paged, read: listAttached},
	"ListEntitiesForPolicy":     {on: policy, needs: "PolicyArn", takes: "EntityFilter PathPrefix PolicyUsageFilter" + paged, read: listHolders},

	"PutUserPolicy":     {on: user, needs: "UserName PolicyName PolicyDocument", edit: putInline},
	"GetUserPolicy":     {on: user, needs: "UserName PolicyName", read: getInline},
	"ListUserPolicies":  {on: user, needs: "UserName", takes: paged, read: listInline},
	"DeleteUserPolicy":  {on: user, needs: "UserName PolicyName", edit: deleteInline},
	"PutGroupPolicy":    {on: group, needs: "GroupName PolicyName PolicyDocument", edit: putInline},
	"GetGroupPolicy":    {on: group, needs: "GroupName PolicyName", read: getInline},
	"ListGroupPolicies": {on: group, needs: "GroupName", takes: paged, read: listInline},
	"DeleteGroupPolicy": {on: group, needs: "GroupName PolicyName", edit: deleteInline},

	// Nobody has these credentials. Terraform's force_destroy looks for them before it deletes a user.
	"ListSSHPublicKeys":              {on: user, takes: "UserName" + paged, read: listNone},
	"ListMFADevices":                 {on: user, takes: "UserName" + paged, read: listNone},
	"ListVirtualMFADevices":          {on: user, takes: "AssignmentStatus" + paged, read: listNone},
	"ListSigningCertificates":        {on: user, takes: "UserName" + paged, read: listNone},
	"ListServiceSpecificCredentials": {on: user, takes: "UserName ServiceName" + paged, read: listNone},
	"DeleteLoginProfile":             {on: user, needs: "UserName", change: deleteLoginProfile},
}

// choices are the values of the parameters that have a fixed set.
var choices = map[string][]string{
	"Status":            {active, inactive},
	"SetAsDefault":      {"true", "false"},
	"OnlyAttached":      {"true", "false"},
	"Scope":             {"All", "AWS", "Local"},
	"EntityFilter":      {"User", "Group", "Role", "LocalManagedPolicy", "AWSManagedPolicy"},
	"PolicyUsageFilter": {"PermissionsPolicy"}, // there are no permissions boundaries
	"Tags":              {""},                  // an empty list
	"TagKeys":           {""},
}

func (a action) allow(c *gate.Caller) error {
	switch {
	case a.on == accessKey: // users may manage their own, so package accounts decides
		return nil
	case a.read != nil:
		return c.May(gate.ViewUsers)
	}
	return c.Admin()
}

var listPosition = regexp.MustCompile(`\.member\.[1-9]\d?\b`)

func (a action) has(parameter string) bool {
	pattern := listPosition.ReplaceAllString(parameter, ".member.N")
	return slices.Contains(strings.Fields(a.needs+" "+a.takes), pattern)
}

// checkForm refuses a parameter that would be ignored, because it may be meant as a restriction.
func (a action) checkForm(form url.Values) error {
	for name, values := range form {
		switch {
		case len(values) > 1:
			return validationError.errorf("the parameter %.64q is given twice", name)
		case name == "Action", name == "Version":
		case !a.has(name):
			return validationError.errorf("the parameter %.64q is not supported for %s", name, form.Get("Action"))
		case choices[name] != nil && !slices.Contains(choices[name], values[0]):
			return validationError.errorf("%s %.64q: want one of %q", name, values[0], choices[name])
		case name == "UserName" && values[0] == "": // it must not stand for the caller
			return validationError.errorf("the parameter UserName is empty")
		}
	}
	for name := range strings.FieldsSeq(a.needs) {
		if form.Get(name) == "" {
			return validationError.errorf("the parameter %s is required", name)
		}
	}
	return nil
}
