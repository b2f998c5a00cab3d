package policy

import (
	"encoding/json"
	"fmt"
	"math"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"
)

// condition is one key under one operator.
type condition struct {
	key      string // in lower case
	operator *operator
	set      setRule
	ifExists bool
	values   []value
	doubt    string // why the condition cannot be evaluated; "" if it can
}

// setRule says how several values of a request count.
type setRule uint8

const (
	single setRule = iota
	forAll
	forAny
)

// value is a value of a policy, read for its operator.
type value struct {
	text    string
	glob    glob
	number  float64
	time    time.Time
	network netip.Prefix
	flag    bool
}

// operator compares a value of a request with one of the policy.
type operator struct {
	negated bool // holds if no value of the policy compares
	// read prepares a value of the policy; false: it cannot be one, and nothing compares with it.
	read    func(*value) bool
	compare func(have string, want *value, r *Request) bool
}

func readText(v *value) bool { v.glob = compile(v.text, true); return true }

func readNumber(v *value) (ok bool) {
	var err error
	v.number, err = strconv.ParseFloat(v.text, 64)
	return err == nil && !math.IsNaN(v.number)
}

func readTime(v *value) bool {
	t, ok := parseTime(v.text)
	v.time = t
	return ok
}

// parseTime reads a time of ISO 8601, or seconds since 1970.
func parseTime(s string) (time.Time, bool) {
	for _, layout := range []string{time.RFC3339, "2006-01-02T15:04Z07:00", "2006-01-02T15:04:05Z0700", "2006-01-02T15:04:05", "2006-01-02"} {
		if t, err := time.Parse(layout, s); err == nil {
			return t, true
		}
	}
	n, err := strconv.ParseInt(s, 10, 64)
	return time.Unix(n, 0), err == nil
}

func readNetwork(v *value) bool {
	p, ok := parseNetwork(v.text)
	v.network = p
	return ok
}

// parseNetwork reads an address or a network.
func parseNetwork(s string) (netip.Prefix, bool) {
	if a, err := netip.ParseAddr(s); err == nil {
		return netip.PrefixFrom(a, a.BitLen()), true
	}
	p, err := netip.ParsePrefix(s)
	return p.Masked(), err == nil
}

func readFlag(v *value) bool {
	v.flag = strings.EqualFold(v.text, "true")
	return v.flag || strings.EqualFold(v.text, "false")
}

func sameText(have string, want *value, r *Request) bool {
	text, ok := want.plain(r)
	return ok && have == text
}

func sameFold(have string, want *value, r *Request) bool {
	text, ok := want.plain(r)
	return ok && strings.EqualFold(have, text)
}

// plain is the text of the value with its variables replaced.
func (v *value) plain(r *Request) (string, bool) {
	if !v.glob.variables {
		return v.text, true
	}
	return expand(v.text, r)
}

func likeText(have string, want *value, r *Request) bool { return want.glob.match(have, r) }

// likeARN compares ARNs part by part, so that a '*' ends at a ':', but for the last of the six.
func likeARN(have string, want *value, r *Request) bool {
	pattern := want.glob.text
	if want.glob.variables {
		var ok bool
		if pattern, ok = expand(pattern, r); !ok {
			return false
		}
	}
	a, b := strings.SplitN(pattern, ":", 6), strings.SplitN(have, ":", 6)
	if len(a) != len(b) {
		return false
	}
	for i := range a {
		if !matchGlob(a[i], b[i]) {
			return false
		}
	}
	return true
}

// number makes a comparison of numbers; test is asked with what the request has less what the policy wants.
func number(test func(difference float64) bool) func(string, *value, *Request) bool {
	return func(have string, want *value, _ *Request) bool {
		n, err := strconv.ParseFloat(have, 64)
		return err == nil && test(n-want.number)
	}
}

func date(test func(difference float64) bool) func(string, *value, *Request) bool {
	return func(have string, want *value, _ *Request) bool {
		t, ok := parseTime(have)
		return ok && test(float64(t.Compare(want.time)))
	}
}

func equal(d float64) bool         { return d == 0 }
func less(d float64) bool          { return d < 0 }
func lessOrEqual(d float64) bool   { return d <= 0 }
func greater(d float64) bool       { return d > 0 }
func greaterOrEqal(d float64) bool { return d >= 0 }

func inNetwork(have string, want *value, _ *Request) bool {
	a, err := netip.ParseAddr(have)
	return err == nil && want.network.Contains(a.Unmap())
}

func sameFlag(have string, want *value, _ *Request) bool {
	return strings.EqualFold(have, "true") == want.flag
}

// operators is every operator but Null, by name as AWS spells it.
var operators = map[string]*operator{
	"StringEquals":              {read: readText, compare: sameText},
	"StringNotEquals":           {read: readText, compare: sameText, negated: true},
	"StringEqualsIgnoreCase":    {read: readText, compare: sameFold},
	"StringNotEqualsIgnoreCase": {read: readText, compare: sameFold, negated: true},
	"StringLike":                {read: readText, compare: likeText},
	"StringNotLike":             {read: readText, compare: likeText, negated: true},
	"BinaryEquals":              {read: readText, compare: sameText},
	"NumericEquals":             {read: readNumber, compare: number(equal)},
	"NumericNotEquals":          {read: readNumber, compare: number(equal), negated: true},
	"NumericLessThan":           {read: readNumber, compare: number(less)},
	"NumericLessThanEquals":     {read: readNumber, compare: number(lessOrEqual)},
	"NumericGreaterThan":        {read: readNumber, compare: number(greater)},
	"NumericGreaterThanEquals":  {read: readNumber, compare: number(greaterOrEqal)},
	"DateEquals":                {read: readTime, compare: date(equal)},
	"DateNotEquals":             {read: readTime, compare: date(equal), negated: true},
	"DateLessThan":              {read: readTime, compare: date(less)},
	"DateLessThanEquals":        {read: readTime, compare: date(lessOrEqual)},
	"DateGreaterThan":           {read: readTime, compare: date(greater)},
	"DateGreaterThanEquals":     {read: readTime, compare: date(greaterOrEqal)},
	"Bool":                      {read: readFlag, compare: sameFlag},
	"IpAddress":                 {read: readNetwork, compare: inNetwork},
	"NotIpAddress":              {read: readNetwork, compare: inNetwork, negated: true},
	"ArnEquals":                 {read: readText, compare: likeARN},
	"ArnLike":                   {read: readText, compare: likeARN},
	"ArnNotEquals":              {read: readText, compare: likeARN, negated: true},
	"ArnNotLike":                {read: readText, compare: likeARN, negated: true},
}

// parseConditions reads {operator: {key: value or values}}. All must hold.
func parseConditions(b json.RawMessage) ([]condition, error) {
	var blocks map[string]map[string]json.RawMessage
	if json.Unmarshal(b, &blocks) != nil {
		return nil, badSyntax(`Condition must have the form {"Operator": {"key": value}}`)
	}
	var list []condition
	for name, keys := range blocks {
		c, err := parseOperator(name)
		if err != nil {
			return nil, err
		}
		if keys == nil {
			c.doubt = fmt.Sprintf("Condition %s is null", name)
			list = append(list, c)
		}
		for key, b := range keys {
			one := c
			one.key = lower(key)
			values, ok := texts(b, true)
			if !ok {
				return nil, malformed("Invalid policy syntax. Condition %s on %s needs a value or a list of values", name, key)
			}
			for _, text := range values {
				v := value{text: text}
				if one.key == "aws:sourceip" {
					if _, ok := parseNetwork(text); !ok {
						return nil, malformed("Invalid IP address in Conditions")
					}
				}
				if one.operator == nil && !readFlag(&v) {
					return nil, malformed("Invalid value in Conditions for operator Null")
				}
				if one.operator == nil || one.operator.read(&v) {
					one.values = append(one.values, v)
				} else {
					one.doubt = fmt.Sprintf("Condition %s on %s has the invalid value %.80q", name, key, text)
				}
			}
			if len(values) == 0 {
				one.doubt = fmt.Sprintf("Condition %s on %s has no value", name, key)
			}
			list = append(list, one)
		}
	}
	slices.SortFunc(list, func(a, b condition) int { return strings.Compare(a.key, b.key) })
	return list, nil
}

// parseOperator reads a name such as ForAnyValue:StringLikeIfExists. Null has no operator.
func parseOperator(name string) (c condition, err error) {
	rest := name
	if s, ok := strings.CutPrefix(rest, "ForAllValues:"); ok {
		rest, c.set = s, forAll
	} else if s, ok := strings.CutPrefix(rest, "ForAnyValue:"); ok {
		rest, c.set = s, forAny
	}
	if rest == "Null" && c.set == single {
		return c, nil
	}
	rest, c.ifExists = strings.CutSuffix(rest, "IfExists")
	if c.operator = operators[rest]; c.operator == nil {
		return c, malformed("Invalid Condition type : %s", name)
	}
	return c, nil
}

// holds evaluates the condition. A key that the request does not have fails what compares and fulfils what is negated.
func (c *condition) holds(r *Request) bool {
	var have []string
	if r.Value != nil {
		have = r.Value(c.key)
	}
	if c.operator == nil {
		return slices.ContainsFunc(c.values, func(v value) bool { return v.flag == (len(have) == 0) })
	}
	if len(have) == 0 {
		return c.ifExists || c.set == forAll || c.set == single && c.operator.negated
	}
	one := func(h string) bool {
		return c.operator.negated != slices.ContainsFunc(c.values, func(v value) bool { return c.operator.compare(h, &v, r) })
	}
	set := c.set
	if c.key == principalARNKey {
		set = single
	}
	if set == forAll || set == single && c.operator.negated {
		return !slices.ContainsFunc(have, func(h string) bool { return !one(h) })
	}
	return slices.ContainsFunc(have, one)
}
