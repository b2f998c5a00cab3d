package iam

import (
	"strconv"

	"github.com/ais/ais/proxy/accounts"
)

// A policy has one version, which is its default. A new version replaces it.

func versionID(p *record) string { return "v" + strconv.Itoa(p.labels.Edits+1) }

func showVersion(p *record) element {
	return parent("PolicyVersion", text("VersionId", versionID(p)), text("IsDefaultVersion", "true"), date("CreateDate", p.createdUnix))
}

func createVersion(r *request) ([]element, error) {
	if r.Form.Get("SetAsDefault") != "true" {
		return nil, validationError.errorf("ais keeps only the default version of a policy: SetAsDefault must be true")
	}
	var created element
	err := r.edit(func(r *request, p *record) (err error) {
		p.document, err = accounts.AcceptDocument(r.call, r.Form.Get("PolicyDocument"), p.document)
		p.labels.Edits++
		created = showVersion(p)
		return err
	})
	return []element{created}, err
}

// namedVersion returns the request's policy if VersionId names its version.
func (r *request) namedVersion() (*record, error) {
	p, err := r.named(policy)
	if err == nil && r.Form.Get("VersionId") != versionID(p) {
		return nil, noSuchEntity.errorf("%s has only the version %s: ais keeps no earlier ones", p, versionID(p))
	}
	return p, err
}

func getVersion(r *request) ([]element, error) {
	p, err := r.namedVersion()
	if err != nil {
		return nil, err
	}
	shown := showVersion(p)
	shown.children = append(shown.children, encoded("Document", p.document))
	return []element{shown}, nil
}

func listVersions(r *request) ([]element, error) {
	p, err := r.named(policy)
	if err != nil {
		return nil, err
	}
	return r.listRecords("Versions", []*record{p}, showVersion)
}

func setDefaultVersion(r *request) error {
	_, err := r.namedVersion()
	return err
}

func deleteVersion(r *request) error {
	p, err := r.namedVersion()
	if err != nil {
		return err
	}
	return deleteConflict.errorf("the default version of %s cannot be deleted: delete the policy instead", p)
}
