package s3

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ais/ais"
)

// postPolicy is what the maker of a form allows to be filled in.
type postPolicy struct {
	expires     time.Time
	conditions  []postCondition
	least, most int64 // bytes of the file
}

// postCondition is one condition about a field.
type postCondition struct {
	startsWith bool   // else equal
	field      string // in lower case
	value      string
	text       string // as a message tells it
}

func badPolicy(why string) error {
	return failWith(codeInvalidPolicyDocument, "Invalid Policy: "+why)
}

// parsePostPolicy reads a policy document: base64 of JSON, whose names are told apart by case.
func parsePostPolicy(text string) (*postPolicy, error) {
	document, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		return nil, badPolicy("invalid Base64 encoding.")
	}
	if len(bytes.TrimSpace(document)) == 0 {
		return nil, badPolicy("Expecting '{' but found End-of-Input")
	}
	var members map[string]json.RawMessage
	if json.Unmarshal(document, &members) != nil {
		return nil, badPolicy("Invalid JSON.")
	}
	for name := range members {
		if name != "expiration" && name != "conditions" && !strings.EqualFold(name, "expiration") && !strings.EqualFold(name, "conditions") {
			return nil, badPolicy("Unexpected: " + strconv.Quote(name))
		}
	}
	p := &postPolicy{most: math.MaxInt64}
	if p.expires, err = parseExpiration(members["expiration"]); err != nil {
		return nil, err
	}
	if members["conditions"] == nil {
		return nil, badPolicy("Policy missing conditions.")
	}
	var conditions []json.RawMessage
	if json.Unmarshal(members["conditions"], &conditions) != nil {
		return nil, badPolicy("Invalid 'conditions' value: must be a List.")
	}
	for _, c := range conditions {
		if err := p.add(c); err != nil {
			return nil, err
		}
	}
	return p, nil
}

func parseExpiration(member json.RawMessage) (time.Time, error) {
	if member == nil {
		return time.Time{}, badPolicy("Policy missing expiration.")
	}
	var text string
	if json.Unmarshal(member, &text) != nil {
		return time.Time{}, badPolicy("Invalid JSON.")
	}
	for _, layout := range []string{time.RFC3339Nano, "20060102T150405Z"} {
		if at, err := time.Parse(layout, text); err == nil {
			return at, nil
		}
	}
	return time.Time{}, badPolicy("Invalid 'expiration' value: '" + text + "'")
}

// add takes one condition: {"field": "value"}, ["eq", "$field", "value"], ["starts-with", …] or
// ["content-length-range", least, most].
func (p *postPolicy) add(condition json.RawMessage) error {
	var simple map[string]json.RawMessage
	if json.Unmarshal(condition, &simple) == nil && simple != nil {
		if len(simple) != 1 {
			return badPolicy("Invalid Simple-Condition: Simple-Conditions must have exactly one property specified.")
		}
		for field, member := range simple {
			var value string
			if json.Unmarshal(member, &value) != nil {
				return badPolicy("Invalid Simple-Condition: value must be a string.")
			}
			p.conditions = append(p.conditions, postCondition{field: strings.ToLower(field), value: value,
				text: "[" + strconv.Quote("eq") + ", " + strconv.Quote("$"+field) + ", " + strconv.Quote(value) + "]"})
		}
		return nil
	}
	var list []json.RawMessage
	if json.Unmarshal(condition, &list) != nil || list == nil {
		return badPolicy("Invalid condition test: must be a List or Object.")
	}
	if len(list) == 0 {
		return badPolicy("Invalid Condition: missing operation identifier.")
	}
	var operation string
	if json.Unmarshal(list[0], &operation) != nil {
		return badPolicy("Invalid JSON.")
	}
	known := strings.ToLower(operation)
	if !slices.Contains([]string{"eq", "starts-with", "content-length-range"}, known) {
		return badPolicy("Invalid Condition: unknown operation '" + operation + "'.")
	}
	if len(list) != 3 {
		return badPolicy("Invalid " + operation + ": wrong number of arguments.")
	}
	if known == "content-length-range" {
		return p.addRange(list[1], list[2])
	}
	var field, value string
	if json.Unmarshal(list[1], &field) != nil || json.Unmarshal(list[2], &value) != nil {
		return badPolicy("Invalid JSON.")
	}
	name, ok := strings.CutPrefix(field, "$")
	if !ok {
		name = "" // about no field that there can be
	}
	p.conditions = append(p.conditions, postCondition{startsWith: known == "starts-with", field: strings.ToLower(name), value: value, text: string(condition)})
	return nil
}

// addRange narrows the length that the file may have.
func (p *postPolicy) addRange(least, most json.RawMessage) error {
	for i, member := range []json.RawMessage{least, most} {
		n, err := strconv.ParseInt(strings.Trim(string(member), `"`), 10, 64)
		if err != nil {
			return badPolicy("Invalid JSON.")
		}
		if n < 0 {
			return badPolicy("Invalid content-length-range: negative length.")
		}
		if i == 0 {
			p.least = max(p.least, n)
		} else {
			p.most = min(p.most, n)
		}
	}
	return nil
}

// exempt reports whether a field needs no condition: it is the signature, or says nothing.
func exempt(field string) bool {
	switch field {
	case "awsaccesskeyid", "signature", "x-amz-signature", "policy", "file":
		return true
	}
	return strings.HasPrefix(field, "x-ignore-") || strings.HasPrefix(field, "x-amz-checksum-")
}

func policyExpired() error {
	return failWith(codeAccessDenied, "Invalid according to Policy: Policy expired.")
}

// check holds the fields of a form to the policy: all conditions hold, and nothing is said that none allows.
func (p *postPolicy) check(bucket, key string, fields []ais.Pair, now time.Time) error {
	if now.After(p.expires) {
		return policyExpired()
	}
	denied := func(why string) error { return failWith(codeAccessDenied, "Invalid according to Policy: "+why) }
	values := map[string]string{"bucket": bucket}
	for _, f := range fields {
		name := strings.ToLower(f.Name)
		if _, twice := values[name]; twice && name != "bucket" {
			return failArgument("The form has this field twice.", f.Name, f.Value) // which of both would be held to the policy?
		}
		values[name] = f.Value
	}
	values["bucket"], values["key"] = bucket, key
	covered := map[string]bool{}
	for i := range p.conditions {
		c := &p.conditions[i]
		value, ok := values[c.field]
		if !ok && !c.startsWith || !c.holds(value) {
			return denied("Policy Condition failed: " + c.text)
		}
		covered[c.field] = true
	}
	if !covered["bucket"] {
		return denied("Extra input fields: bucket")
	}
	for _, f := range fields {
		if name := strings.ToLower(f.Name); !covered[name] && !exempt(name) {
			return denied("Extra input fields: " + name)
		}
	}
	return nil
}

func (c *postCondition) holds(value string) bool {
	switch {
	case !c.startsWith:
		return value == c.value
	case c.field == "content-type": // several types with commas must all be as the condition wants
		for part := range strings.SplitSeq(value, ",") {
			if !strings.HasPrefix(strings.TrimSpace(part), c.value) {
				return false
			}
		}
		return true
	}
	return strings.HasPrefix(value, c.value)
}
