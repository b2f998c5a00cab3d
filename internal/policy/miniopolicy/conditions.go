package miniopolicy

import (
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"
)

// valueKind says which operators suit a condition key.
type valueKind uint8

const (
	opaque valueKind = iota // only Null
	asText
	asNumber
	asDate
	asAddress
	asBoolean
)

// conditionKey is a key that has the same value in MinIO and ais.
type conditionKey struct {
	kind valueKind
	// neverAbsent says that MinIO has the empty string where ais has no value.
	neverAbsent bool
	// objectActions are the only actions on objects for which the values agree. Nil: all.
	objectActions []string
}

const (
	addressKey = "aws:sourceip"
	userKey    = "aws:username"
	versionKey = "s3:versionid"
)

var (
	reading   = strings.Fields("s3:GetObject s3:GetObjectVersion s3:GetObjectTagging s3:GetObjectVersionTagging")
	deleting  = strings.Fields("s3:DeleteObject s3:DeleteObjectVersion")
	tagging   = strings.Fields("s3:PutObjectTagging s3:PutObjectVersionTagging")
	untagging = strings.Fields("s3:DeleteObjectTagging s3:DeleteObjectVersionTagging")
	// Elsewhere MinIO takes the tags of the object for those of the request.
	writing = strings.Fields("s3:PutObject s3:PutObjectTagging s3:PutObjectVersionTagging s3:DeleteObject s3:DeleteObjectVersion")
)

// conditionKeys are in lower case. One that ends in a slash is followed by the name of a tag.
var conditionKeys = map[string]conditionKey{
	addressKey:            {kind: asAddress},
	"aws:securetransport": {kind: asBoolean},
	"aws:currenttime":     {kind: asDate},
	"aws:epochtime":       {kind: asNumber},
	"aws:referer":         {kind: asText, neverAbsent: true},
	"aws:useragent":       {kind: asText, neverAbsent: true},
	userKey:               {kind: asText, neverAbsent: true},

	"s3:prefix":    {kind: asText},
	"s3:delimiter": {kind: asText},
	"s3:max-keys":  {kind: asNumber},
	versionKey:     {kind: asText, neverAbsent: true, objectActions: slices.Concat(reading, deleting, tagging, untagging)},

	"s3:existingobjecttag/":   {kind: asText, objectActions: reading},
	"s3:requestobjecttag/":    {kind: asText, objectActions: writing},
	"s3:requestobjecttagkeys": {kind: asText, objectActions: writing},

	"s3:x-amz-copy-source":                               {kind: opaque}, // ais compares several spellings
	"s3:x-amz-content-sha256":                            {kind: asText},
	"s3:x-amz-metadata-directive":                        {kind: asText},
	"s3:x-amz-storage-class":                             {kind: asText},
	"s3:x-amz-server-side-encryption":                    {kind: asText},
	"s3:x-amz-server-side-encryption-aws-kms-key-id":     {kind: asText},
	"s3:x-amz-server-side-encryption-customer-algorithm": {kind: asText},
}

// operators are those that compare a value in the same way in MinIO and ais. Null is the only other one.
var operators = map[string]valueKind{
	"StringEquals": asText, "StringNotEquals": asText, "StringEqualsIgnoreCase": asText, "StringNotEqualsIgnoreCase": asText,
	"StringLike": asText, "StringNotLike": asText,
	"NumericEquals": asNumber, "NumericNotEquals": asNumber, "NumericLessThan": asNumber, "NumericLessThanEquals": asNumber,
	"NumericGreaterThan": asNumber, "NumericGreaterThanEquals": asNumber,
	"DateEquals": asDate, "DateNotEquals": asDate, "DateLessThan": asDate, "DateLessThanEquals": asDate,
	"DateGreaterThan": asDate, "DateGreaterThanEquals": asDate,
	"IpAddress": asAddress, "NotIpAddress": asAddress,
	"Bool": asBoolean,
}

const (
	forAll = "ForAllValues:"
	forAny = "ForAnyValue:"
	null   = "Null"
)

// test is one key under one operator.
type test struct {
	operator, key string
	values        texts
}

// outcome is what becomes of a test.
type outcome uint8

const (
	unknown outcome = iota
	equivalent
	alwaysHolds
	neverHolds
)

// conditions rewrites the conditions of a statement, and reports whether it can still apply. For one that is not
// translated, an Allow is dropped and a Deny stays without it.
func (t *translation) conditions(s *statement) (partial partialTests, applies bool) {
	source := s.Condition
	s.Condition = map[string]map[string]texts{}
	for _, operator := range slices.Sorted(maps.Keys(source)) {
		for _, key := range slices.Sorted(maps.Keys(source[operator])) {
			written := test{operator, key, source[operator][key]}
			c, result := t.condition(written)
			switch {
			case result == neverHolds:
				return nil, false
			case result == alwaysHolds:
			case result == equivalent && s.Condition[c.operator][c.key] == nil:
				s.setCondition(c.operator, c.key, c.values)
				if c.objectActions() != nil {
					partial = append(partial, c)
				}
			case s.denies():
				t.lose("it denies without its condition %s", t.whyUnknown(written))
			default:
				t.lose("dropped for its condition %s", t.whyUnknown(written))
				return nil, false
			}
		}
	}
	return partial, true
}

func (t *translation) whyUnknown(c test) string {
	named := c.operator + " on " + c.key
	if strings.EqualFold(c.key, addressKey) && !t.KnowsProxies {
		return named + " (" + strings.Join(c.values, ", ") + "), because ais would take the address of a reverse proxy for the client's: " +
			"set net.trusted_proxies, and store the policy again"
	}
	return named + ", which ais cannot evaluate as MinIO does"
}

func (c test) lookUp() (key conditionKey, listed bool) {
	name := strings.ToLower(c.key)
	if kind, tag, _ := strings.Cut(name, "/"); tag != "" {
		name = kind + "/"
	}
	key, listed = conditionKeys[name]
	return key, listed
}

func (c test) objectActions() []string {
	key, _ := c.lookUp()
	return key.objectActions
}

// condition translates one test.
//
// The listed operators agree about a value that a request has. They differ about one that it lacks, so the qualifier is
// chosen to give MinIO's result there: ForAllValues holds, ForAnyValue fails, and without one only a negated operator
// holds. For example, the usual rule against hotlinking is StringLike on aws:Referer, with "https://example.org/*" and "".
// MinIO's empty referer matches that, so it becomes ForAllValues:StringLike.
func (t *translation) condition(c test) (test, outcome) {
	if strings.EqualFold(c.key, "aws:userid") { // MinIO's user id is the user name; that of ais is the canonical id
		c.key = userKey
	}
	key, listed := c.lookUp()
	if !listed || !t.sameValue(c) || len(c.values) == 0 {
		return c, unknown
	}
	if c.operator == null {
		return c, key.nullOutcome(c.values)
	}
	operator, every := strings.CutPrefix(c.operator, forAll)
	if !every {
		operator = strings.TrimPrefix(operator, forAny)
	}
	kind, listed := operators[operator]
	qualified := operator != c.operator
	if !listed || kind != key.kind || qualified && kind != asText || !t.readable(kind, operator, c.values) {
		return c, unknown
	}

	negated := strings.Contains(operator, "Not")
	holdsIfAbsent := false
	switch {
	case key.neverAbsent:
		holdsIfAbsent = matchesEmpty(operator, c.values) != negated
	case kind == asText, kind == asAddress: // MinIO negates the result of the qualifier, and AWS each comparison
		holdsIfAbsent = every != negated
	}
	switch {
	case holdsIfAbsent == negated:
		c.operator = operator
	case holdsIfAbsent:
		c.operator = forAll + operator
	default:
		c.operator = forAny + operator
	}
	return c, equivalent
}

// sameValue reports whether a listed key keeps its value in this cluster.
func (t *translation) sameValue(c test) bool {
	switch strings.ToLower(c.key) {
	case addressKey:
		return t.KnowsProxies
	case userKey:
		return !t.OfRoot
	case versionKey: // an import changes the ids
		return c.operator == null || !slices.ContainsFunc(c.values, func(id string) bool { return id != "" && id != "*" })
	}
	return true
}

func (k conditionKey) nullOutcome(values texts) outcome {
	switch {
	case !isBoolean(values), k.kind == asAddress:
		return unknown
	case !k.neverAbsent:
		return equivalent
	case values[0] == "true":
		return neverHolds
	}
	return alwaysHolds
}

func isBoolean(values texts) bool {
	return len(values) == 1 && (values[0] == "true" || values[0] == "false")
}

// readable reports whether MinIO and ais read the values of a test alike.
func (t *translation) readable(kind valueKind, operator string, values texts) bool {
	var err error
	switch kind {
	case asText:
		return !slices.ContainsFunc(values, func(value string) bool {
			if !strings.HasSuffix(operator, "Like") {
				value = strings.ReplaceAll(value, "?", "")
			}
			return t.widest(value) != value
		})
	case asAddress:
		return !slices.ContainsFunc(values, func(value string) bool { return !isNetwork(value) })
	case asBoolean:
		return isBoolean(values)
	case asNumber:
		_, err = strconv.Atoi(values[0])
	case asDate:
		_, err = time.Parse(time.RFC3339, values[0])
	}
	return len(values) == 1 && err == nil
}

// isNetwork is false for an IPv6 address without a length, which MinIO takes for a network of 32 bits.
func isNetwork(value string) bool {
	if a, err := netip.ParseAddr(value); err == nil {
		return a.Is4()
	}
	network, err := netip.ParsePrefix(value)
	return err == nil && !network.Addr().Is4In6()
}

func matchesEmpty(operator string, values texts) bool {
	return slices.ContainsFunc(values, func(value string) bool {
		return value == "" || strings.HasSuffix(operator, "Like") && strings.Trim(value, "*") == ""
	})
}

// partialTests are the translated tests of a statement whose keys agree only for some actions.
type partialTests []test

// covers reports whether all of them keep their meaning for an action.
func (p partialTests) covers(action string) bool {
	return isOnBuckets(action) || !slices.ContainsFunc(p, func(c test) bool { return !slices.Contains(c.objectActions(), action) })
}

func (p partialTests) removedFrom(conditions map[string]map[string]texts) map[string]map[string]texts {
	s := statement{Condition: cloneConditions(conditions)}
	for _, c := range p {
		s.dropCondition(c.operator, c.key)
	}
	return s.Condition
}

func (p partialTests) String() string {
	var keys []string
	for _, c := range p {
		keys = append(keys, c.key)
	}
	return strings.Join(sorted(keys), " and ")
}

func cloneConditions(conditions map[string]map[string]texts) map[string]map[string]texts {
	clone := map[string]map[string]texts{}
	for operator, tests := range conditions {
		clone[operator] = maps.Clone(tests)
	}
	return clone
}
