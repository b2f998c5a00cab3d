package s3

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/validator"
)

// Limits of tags, as AWS has them.
const (
	tagsMax     = 10
	tagNameMax  = 128 // characters
	tagValueMax = 256 // characters
)

func (r *request) putObjectTagging() error {
	v, err := r.readVersion()
	if err != nil {
		return err
	}
	want, err := r.readDigests()
	if err != nil {
		return err
	}
	document, err := r.readDocument(smallBodyMax, want)
	if err != nil {
		return err
	}
	tags, err := parseTagSet(document, tagsMax)
	if err != nil {
		return err
	}
	o, err := r.caller.SetTags(r.on(v), *tags, r.header(headerIfMatch))
	return r.amended(o, v, err)
}

func (r *request) deleteObjectTagging() error {
	v, err := r.readVersion()
	if err != nil {
		return err
	}
	o, err := r.caller.DeleteTags(r.on(v), r.header(headerIfMatch))
	if err := r.amended(o, v, err); err != nil {
		return err
	}
	r.noContent()
	return nil
}

// amended answers a change of the attributes of a version.
func (r *request) amended(o *ais.Object, v *ais.VersionID, err error) error {
	if err != nil {
		return r.about(err, v)
	}
	r.setVersion(o.Version)
	return nil
}

func (r *request) getObjectTagging() error {
	o, err := r.stat()
	if err != nil {
		return err
	}
	r.setVersion(o.Version)
	r.set(headerETag, validator.Of(o.Attributes.Tags))
	r.sendXML(appendTagging(nil, o.Attributes.Tags))
	return nil
}

// parseTagging reads x-amz-tagging, which is written like the query of a URL: a=1&b=2.
func parseTagging(header string) ([]ais.Pair, error) {
	if header == "" {
		return nil, nil
	}
	malformed := func() error {
		return failArgument("The header 'x-amz-tagging' shall be encoded as UTF-8 then URLEncoded URL query parameters without tag name duplicates.", "x-amz-tagging", header)
	}
	var tags []ais.Pair
	for field := range strings.SplitSeq(header, "&") {
		if field == "" {
			continue
		}
		name, value, _ := strings.Cut(field, "=")
		n, okName := unescape(strings.ReplaceAll(name, "+", " "))
		v, okValue := unescape(strings.ReplaceAll(value, "+", " "))
		if !okName || !okValue || n == "" || slices.ContainsFunc(tags, func(t ais.Pair) bool { return t.Name == n }) {
			return nil, malformed()
		}
		tags = append(tags, ais.Pair{Name: n, Value: v})
		if len(tags) > tagsMax {
			return nil, failWith(codeBadRequest, "Object tags cannot be greater than 10")
		}
	}
	if err := checkTags(tags); err != nil {
		return nil, err
	}
	slices.SortFunc(tags, func(a, b ais.Pair) int { return strings.Compare(a.Name, b.Name) }) // a query has no order
	return tags, nil
}

// checkTags holds tags to the rules of AWS: lengths, characters, no name twice, none of its own prefix.
func checkTags(tags []ais.Pair) error {
	seen := make(map[string]bool, len(tags))
	for _, t := range tags {
		wrong := ""
		switch {
		case t.Name == "" || utf8.RuneCountInString(t.Name) > tagNameMax || !tagText(t.Name):
			wrong = "The TagKey you have provided is invalid"
		case utf8.RuneCountInString(t.Value) > tagValueMax || !tagText(t.Value):
			return &failure{code: codeInvalidTag, message: "The TagValue you have provided is invalid",
				detail: []ais.Pair{{Name: "TagKey", Value: t.Name}, {Name: "TagValue", Value: t.Value}}}
		case strings.HasPrefix(t.Name, "aws:"):
			wrong = "System tags cannot be added/updated by requester"
		case seen[t.Name]:
			wrong = "Cannot provide multiple Tags with the same key"
		}
		if wrong != "" {
			return &failure{code: codeInvalidTag, message: wrong, detail: []ais.Pair{{Name: "TagKey", Value: t.Name}}}
		}
		seen[t.Name] = true
	}
	return nil
}

// tagText reports whether s is letters, digits, spaces and the few signs that tags may have.
func tagText(s string) bool {
	return utf8.ValidString(s) && strings.IndexFunc(s, func(c rune) bool {
		return !unicode.IsLetter(c) && !unicode.IsDigit(c) && !unicode.IsMark(c) && !unicode.In(c, unicode.Zs) && !strings.ContainsRune("_.:/=+-@", c)
	}) < 0
}
