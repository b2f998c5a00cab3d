package iam

import (
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/proxy/accounts"
)

// findPolicy takes only the ARN that replies show, because clients compare ARNs as text.
func findPolicy(v *control.View, arn string) (*record, error) {
	name := storedPolicyName(arn)
	switch {
	case strings.HasPrefix(arn, access.AWSPolicyARN) && access.AWSPolicies[name] == "":
		return nil, noSuchEntity.errorf("ais does not have the policy %.128q of AWS: use AmazonS3ReadOnlyAccess, AmazonS3FullAccess or one of your own", path.Base(arn))
	case policy.arn(name) != arn:
		return nil, validationError.errorf("PolicyArn %.200q: want %s, without a path", arn, policy.arn("NAME"))
	}
	return policy.find(v, name)
}

// storedPolicyName returns the name under which users have the policy of an ARN.
func storedPolicyName(arn string) string {
	name := arn[strings.LastIndexByte(arn, '/')+1:]
	if strings.HasPrefix(arn, access.AWSPolicyARN) {
		return access.AWSPrefix + name
	}
	return name
}

func allPolicies(v *control.View) []*record {
	names := slices.Collect(maps.Keys(access.Canned))
	names = slices.AppendSeq(names, maps.Keys(access.AWSPolicies))
	for name := range access.Roles {
		if !v.IsRole(name) {
			name = access.RolePrefix + name
		}
		names = append(names, name)
	}
	for _, p := range v.PolicyDocuments() {
		names = append(names, p.Name)
	}
	return policy.findAll(v, names)
}

// attachments is how many users and groups have each policy.
type attachments map[string]int

func countAttachments(v *control.View) attachments {
	counts := attachments{}
	for _, holder := range allHolders(v) {
		for _, name := range holder.policies {
			counts[name]++
		}
	}
	return counts
}

func (a attachments) showPolicy(p *record) element {
	shown := p.show()
	shown.children = append(shown.children, text("DefaultVersionId", versionID(p)), text("IsAttachable", "true"), text("AttachmentCount", strconv.Itoa(a[p.name])))
	return shown
}

func createPolicy(r *request) ([]element, error) {
	labels, err := r.newLabels()
	if err != nil {
		return nil, err
	}
	p := control.PolicyDocument{Name: r.Form.Get("PolicyName"), Labels: labels}
	if old, err := policy.find(r.service.view(), p.Name); err == nil && old.builtIn() {
		return nil, alreadyExists.errorf("%s is built in: choose another name", old)
	}
	if p.Document, err = accounts.AcceptDocument(r.call, r.Form.Get("PolicyDocument"), ""); err != nil {
		return nil, err
	}
	if err := r.accounts.StorePolicy(r.call, p); err != nil {
		return nil, err
	}
	return []element{attachments{}.showPolicy(policyRecord(&p))}, nil
}

func getPolicy(r *request) ([]element, error) {
	p, err := r.named(policy)
	if err != nil {
		return nil, err
	}
	return []element{countAttachments(r.service.view()).showPolicy(p)}, nil
}

func listPolicies(r *request) ([]element, error) {
	v := r.service.view()
	counts := countAttachments(v)
	scope := r.Form.Get("Scope")
	selected := slices.DeleteFunc(allPolicies(v), func(p *record) bool {
		outOfScope := scope == "Local" && p.builtIn() || scope == "AWS" && !p.builtIn()
		return outOfScope || r.Form.Get("OnlyAttached") == "true" && counts[p.name] == 0
	})
	return r.listRecords("Policies", selected, counts.showPolicy)
}

func deletePolicy(r *request) error {
	p, err := r.named(policy)
	if err != nil {
		return err
	}
	if p.builtIn() {
		return unmodifiable.errorf("%s is built in and cannot be removed", p)
	}
	return deleteConflict.ifPrecondition(r.accounts.DeletePolicy(r.call, p.name))
}
