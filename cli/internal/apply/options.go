package apply

import (
	"context"
	"encoding/xml"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/access"
)

// These documents have a simpler form in the file than in S3.

func tagsDocument() document {
	type tagging struct {
		Tags []tag `xml:"TagSet>Tag"`
	}
	return document{field: field{name: "tags", parse: orNone(parseTags), prune: true}, subresource: "tagging",
		encode: func(value any) []byte {
			tags, _ := value.(map[string]string)
			var t tagging
			for _, key := range slices.Sorted(maps.Keys(tags)) {
				t.Tags = append(t.Tags, tag{key, tags[key]})
			}
			return toXML("Tagging", t)
		},
		decode: func(text []byte) (any, error) {
			var t tagging
			if err := xml.Unmarshal(text, &t); err != nil || len(t.Tags) == 0 {
				return nil, err
			}
			tags := map[string]string{}
			for _, one := range t.Tags {
				tags[one.Key] = one.Value
			}
			return tags, nil
		}}
}

func parseTags(f *File, n *yaml.Node) (any, error) {
	value, err := structured[map[string]string]()(f, n)
	tags, _ := value.(map[string]string)
	if len(tags) > 50 {
		return nil, errors.New("a bucket may have 50 tags")
	}
	foreign := func(r rune) bool {
		return !unicode.In(r, unicode.L, unicode.N, unicode.Z) && !strings.ContainsRune("_.:/=+-@", r)
	}
	for _, key := range slices.Sorted(maps.Keys(tags)) {
		if strings.HasPrefix(key, "aws:") {
			return nil, fmt.Errorf("%q: the prefix aws: is reserved", key)
		}
		if key == "" || utf8.RuneCountInString(key) > 128 || utf8.RuneCountInString(tags[key]) > 256 || strings.ContainsFunc(key+tags[key], foreign) {
			return nil, fmt.Errorf("%q: a name may have 128 and a value 256 letters, digits, spaces and _.:/=+-@", key)
		}
	}
	return tags, err
}

func payerDocument() document {
	type payment struct{ Payer string }
	parse := func(text string) (any, error) {
		if text == "Requester" {
			return text, nil
		} else if text != "BucketOwner" {
			return nil, errors.New("want Requester or BucketOwner")
		}
		return nil, nil
	}
	return document{field: field{name: "request_payer", parse: scalar(parse), prune: true}, subresource: "requestPayment", empty: "BucketOwner",
		encode: func(value any) []byte { return toXML("RequestPaymentConfiguration", payment{fmt.Sprint(value)}) },
		decode: func(text []byte) (any, error) {
			var p payment
			if err := xml.Unmarshal(text, &p); err != nil {
				return nil, err
			}
			return parse(p.Payer)
		}}
}

func ownershipDocument() document {
	type controls struct {
		Ownership string `xml:"Rule>ObjectOwnership"`
	}
	parse := func(text string) (string, error) {
		if !access.Ownership(text).Valid() {
			return "", errors.New("want BucketOwnerEnforced, BucketOwnerPreferred, ObjectWriter or none")
		}
		return text, nil
	}
	return document{field: field{name: "ownership", parse: orNone(scalar(parse)), zero: string(access.BucketOwnerEnforced)}, subresource: "ownershipControls",
		encode: func(value any) []byte { return toXML("OwnershipControls", controls{fmt.Sprint(value)}) },
		decode: func(text []byte) (any, error) {
			var c controls
			err := xml.Unmarshal(text, &c)
			return c.Ownership, err
		}}
}

// grant is an entry of an ACL. The owner's full control is implied.
type grant struct {
	ID         string `yaml:"ID,omitempty" xml:"Grantee>ID"`
	URI        string `yaml:"URI,omitempty" xml:"Grantee>URI"`
	Permission string `yaml:"Permission"`
}

type accessControl struct {
	Owner  string  `xml:"Owner>ID"`
	Grants []grant `xml:"AccessControlList>Grant"`
}

func aclDocument() document {
	return document{field: field{name: "acl", parse: orNone(parseACL), prune: true}, subresource: "acl",
		decode: func(text []byte) (any, error) {
			var a accessControl
			err := xml.Unmarshal(text, &a)
			if a.Grants = slices.DeleteFunc(a.Grants, func(g grant) bool { return g == grant{ID: a.Owner, Permission: "FULL_CONTROL"} }); len(a.Grants) == 0 {
				return nil, err
			}
			return a.Grants, err
		}}
}

func parseACL(f *File, n *yaml.Node) (any, error) {
	const groups = "http://acs.amazonaws.com/groups/"
	switch {
	case n.Value == "private":
		return nil, nil
	case n.Value == "public-read":
		return []grant{{URI: groups + "global/AllUsers", Permission: "READ"}}, nil
	case n.Kind == yaml.ScalarNode:
		return nil, errors.New("want private, public-read or a list of grants")
	}
	value, err := structured[[]grant]()(f, n)
	grants, _ := value.([]grant)
	for i, g := range grants {
		group := slices.Contains([]string{groups + "global/AllUsers", groups + "global/AuthenticatedUsers", groups + "s3/LogDelivery"}, g.URI)
		if err == nil && ((g.ID == "") != group || !slices.Contains([]string{"READ", "WRITE", "READ_ACP", "WRITE_ACP", "FULL_CONTROL"}, g.Permission)) {
			err = fmt.Errorf("grant %d: want the ID of a user or the URI of a group, and the Permission READ, WRITE, READ_ACP, WRITE_ACP or FULL_CONTROL", i+1)
		}
	}
	return grants, err
}

func writeACL(ctx context.Context, stored api.BucketDocument, value any) error {
	var a accessControl
	text, err := stored.Get(ctx)
	if err == nil {
		err = xml.Unmarshal(text, &a)
	}
	if err != nil {
		return err
	}
	grants, _ := value.([]grant)
	element := func(name, text string) string { return string(toXML(name, text)) }
	document := "<AccessControlPolicy><Owner>" + element("ID", a.Owner) + "</Owner><AccessControlList>"
	for _, g := range append([]grant{{ID: a.Owner, Permission: "FULL_CONTROL"}}, grants...) {
		grantee := `"CanonicalUser">` + element("ID", g.ID)
		if g.URI != "" {
			grantee = `"Group">` + element("URI", g.URI)
		}
		document += `<Grant><Grantee xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:type=` + grantee + "</Grantee>" + element("Permission", g.Permission) + "</Grant>"
	}
	return stored.Put(ctx, []byte(document+"</AccessControlList></AccessControlPolicy>"))
}
