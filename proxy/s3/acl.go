package s3

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
)

// groups are the groups that ACLs name by a URI.
var groups = map[string]string{
	"http://acs.amazonaws.com/groups/global/AllUsers":           access.AllUsers,
	"http://acs.amazonaws.com/groups/global/AuthenticatedUsers": access.AuthenticatedUsers,
	"http://acs.amazonaws.com/groups/s3/LogDelivery":            access.LogDelivery,
}

func groupURI(group string) string {
	for uri, g := range groups {
		if g == group {
			return uri
		}
	}
	return ""
}

// permissions are the names of permissions.
var permissions = map[string]access.Permission{
	"READ": access.Read, "WRITE": access.Write, "READ_ACP": access.ReadACP, "WRITE_ACP": access.WriteACP,
	"FULL_CONTROL": access.FullControl,
}

func permissionName(p access.Permission) string {
	for name, q := range permissions {
		if q == p {
			return name
		}
	}
	return ""
}

// grantHeaders are the headers that name grantees, in the order in which ACLs list them.
var grantHeaders = [...]struct {
	name       string
	permission access.Permission
}{
	{"X-Amz-Grant-Read", access.Read},
	{"X-Amz-Grant-Write", access.Write},
	{"X-Amz-Grant-Read-Acp", access.ReadACP},
	{"X-Amz-Grant-Write-Acp", access.WriteACP},
	{"X-Amz-Grant-Full-Control", access.FullControl},
}

const headerACL = "X-Amz-Acl"

// hasACL reports whether the request says who else may have something.
func (r *request) hasACL() bool {
	if r.header(headerACL) != "" {
		return true
	}
	for i := range grantHeaders {
		if r.header(grantHeaders[i].name) != "" {
			return true
		}
	}
	return false
}

// headerACL reads the ACL that headers give to what owner owns, in a bucket of bucketOwner; nil is private.
func (r *request) headerACL(owner, bucketOwner string) (access.ACL, error) {
	canned := r.header(headerACL)
	var granted access.ACL
	for _, h := range grantHeaders {
		value := r.header(h.name)
		if value == "" {
			continue
		}
		if canned != "" {
			return nil, failWith(codeInvalidRequest, "Specifying both Canned ACLs and Header Grants is not allowed.")
		}
		for grantee := range strings.SplitSeq(value, ",") {
			to, err := r.grantee(strings.TrimSpace(grantee))
			if err != nil {
				return nil, err
			}
			granted = append(granted, access.Grant{Permission: h.permission, To: to})
		}
	}
	if canned == "" {
		return granted, nil
	}
	acl, ok := cannedACL(canned, owner, bucketOwner)
	if !ok {
		return nil, failArgument("", "x-amz-acl", canned)
	}
	return acl, nil
}

// cannedACL is a list that has a name.
func cannedACL(name, owner, bucketOwner string) (access.ACL, bool) {
	own := access.Grant{Permission: access.FullControl, To: owner}
	switch name {
	case "private":
		return nil, true
	case "public-read":
		return access.ACL{own, {Permission: access.Read, To: access.AllUsers}}, true
	case "public-read-write":
		return access.ACL{own, {Permission: access.Read, To: access.AllUsers}, {Permission: access.Write, To: access.AllUsers}}, true
	case "authenticated-read":
		return access.ACL{own, {Permission: access.Read, To: access.AuthenticatedUsers}}, true
	case "log-delivery-write":
		return access.ACL{own, {Permission: access.Write, To: access.LogDelivery}, {Permission: access.ReadACP, To: access.LogDelivery}}, true
	case "aws-exec-read":
		return nil, true // it is for a service of AWS, which nobody is here
	case "bucket-owner-read", "bucket-owner-full-control":
		if owner == bucketOwner {
			return nil, true
		}
		p := access.Read
		if name == "bucket-owner-full-control" {
			p = access.FullControl
		}
		return access.ACL{own, {Permission: p, To: bucketOwner}}, true
	}
	return nil, false
}

// grantee reads id="…", uri="…" or emailAddress="…", or a canonical id alone.
func (r *request) grantee(text string) (string, error) {
	kind, value, ok := strings.Cut(text, "=")
	if !ok {
		kind, value = "id", text
	}
	value = strings.Trim(value, `"`)
	switch strings.ToLower(kind) {
	case "id":
		return r.granteeID(value)
	case "uri":
		if group, ok := groups[value]; ok {
			return group, nil
		}
		return "", failArgument("Invalid group uri", "uri", value)
	case "emailaddress":
		return r.granteeEmail(value)
	}
	return "", failArgument("Argument format not recognized", "x-amz-grant", text)
}

func (r *request) granteeID(id string) (string, error) {
	u, ok := access.Grantee(r.h.config.Users, id)
	if !ok {
		return "", failArgument("Invalid id", "CanonicalUser/ID", id)
	}
	return u.ID, nil
}

func (r *request) granteeEmail(address string) (string, error) {
	u, ok := r.h.config.Users.User(address)
	if !ok || u.Email != address {
		return "", &failure{code: codeUnresolvableGrant}
	}
	return u.ID, nil
}

// aclDocument is the body of PutBucketAcl and PutObjectAcl.
type aclDocument struct {
	XMLName xml.Name `xml:"AccessControlPolicy"`
	Owner   *struct {
		ID   string `xml:"ID"`
		Name string `xml:"DisplayName"`
	} `xml:"Owner"`
	List *struct {
		Grants []struct {
			Grantee *struct {
				Type  string `xml:"http://www.w3.org/2001/XMLSchema-instance type,attr"`
				ID    string `xml:"ID"`
				Name  string `xml:"DisplayName"`
				URI   string `xml:"URI"`
				Email string `xml:"EmailAddress"`
			} `xml:"Grantee"`
			Permission string `xml:"Permission"`
		} `xml:"Grant"`
	} `xml:"AccessControlList"`
}

// bodyACL reads the ACL that a document gives to what owner owns.
func (r *request) bodyACL(b []byte, owner string) (access.ACL, error) {
	var d aclDocument
	if err := parseXML(b, &d); err != nil {
		return nil, failWith(codeMalformedACL, failureOf(err).message)
	}
	if d.Owner == nil || d.Owner.ID == "" || d.List == nil || len(d.List.Grants) > access.GrantsMax {
		return nil, fail(codeMalformedACL)
	}
	if id, err := r.granteeID(d.Owner.ID); err != nil {
		return nil, err
	} else if id != owner {
		return nil, fail(codeAccessDenied)
	}
	acl := access.ACL{}
	for _, g := range d.List.Grants {
		p, ok := permissions[g.Permission]
		if !ok || g.Grantee == nil {
			return nil, fail(codeMalformedACL)
		}
		to, err := "", error(nil)
		switch {
		case g.Grantee.Type == "CanonicalUser" && g.Grantee.ID != "":
			to, err = r.granteeID(g.Grantee.ID)
		case g.Grantee.Type == "AmazonCustomerByEmail" && g.Grantee.Email != "":
			to, err = r.granteeEmail(g.Grantee.Email)
		case g.Grantee.Type == "Group" && g.Grantee.URI != "":
			if to, ok = groups[g.Grantee.URI]; !ok {
				err = failArgument("Invalid group uri", "Group/URI", g.Grantee.URI)
			}
		default:
			err = fail(codeMalformedACL)
		}
		if err != nil {
			return nil, err
		}
		acl = append(acl, access.Grant{Permission: p, To: to})
	}
	if len(acl) == 1 && acl[0] == (access.Grant{Permission: access.FullControl, To: owner}) {
		return nil, nil
	}
	return acl, nil
}

// putACL reads the ACL of a PUT: by headers or by a document.
func (r *request) putACL(owner string) (access.ACL, error) {
	want, err := r.readDigests()
	if err != nil {
		return nil, err
	}
	body, err := r.readDocument(smallBodyMax, want)
	if err != nil {
		return nil, err
	}
	body = bytes.TrimSpace(body)
	switch {
	case r.hasACL() && len(body) > 0:
		return nil, fail(codeUnexpectedContent)
	case r.hasACL():
		return r.headerACL(owner, r.h.ownerOf(r.bucket))
	case len(body) == 0:
		return nil, &failure{code: codeMissingSecurityHeader, detail: []ais.Pair{{Name: "MissingHeaderName", Value: "x-amz-acl"}}}
	}
	return r.bodyACL(body, owner)
}

// sendACL answers with an ACL.
func (r *request) sendACL(owner string, acl access.ACL) {
	b := appendDocument(nil, "AccessControlPolicy")
	b = r.appendOwner(b, "Owner", owner)
	b = appendOpen(b, "AccessControlList")
	grants := slices.Clone(acl.Grants(owner))
	slices.SortStableFunc(grants, func(a, b access.Grant) int { // some tools sort by names where the first grantee has one
		return cmp.Compare(groupURI(b.To), "") - cmp.Compare(groupURI(a.To), "")
	})
	for _, g := range grants {
		b = append(b, `<Grant><Grantee xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:type="`...)
		if uri := groupURI(g.To); uri != "" {
			b = append(b, `Group">`...)
			b = appendElement(b, "URI", uri)
		} else {
			if g.To == access.BucketOwner {
				g.To = r.bucket.Owner
			}
			id, name := r.h.named(g.To)
			b = append(b, `CanonicalUser">`...)
			b = appendElement(b, "ID", id)
			b = appendElement(b, "DisplayName", name)
		}
		b = append(b, "</Grantee>"...)
		b = appendElement(b, "Permission", permissionName(g.Permission))
		b = append(b, "</Grant>"...)
	}
	b = appendClose(b, "AccessControlList")
	r.sendXML(appendClose(b, "AccessControlPolicy"))
}
