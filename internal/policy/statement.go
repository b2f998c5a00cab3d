package policy

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// parse reads a statement. bucket is "" for that of an identity policy.
func (s *statement) parse(m map[string]json.RawMessage, bucket string, known func(string) bool) error {
	if sid, ok := m["Sid"]; ok {
		if _, ok := text(sid); !ok {
			return badSyntax("Sid must be a string")
		}
	}
	if err := s.parseEffect(m["Effect"]); err != nil {
		return err
	}
	if err := s.parsePrincipal(m, bucket, known); err != nil {
		return err
	}
	actions, err := s.parseActions(m, bucket != "")
	if err != nil {
		return err
	}
	if bucket == "" && m["Resource"] == nil && m["NotResource"] == nil && !s.actions.not && !slices.ContainsFunc(actions, needsResource) {
		m["Resource"] = json.RawMessage(`"*"`)
	}
	resources, err := s.parseResources(m, bucket)
	if err != nil {
		return err
	}
	if c, ok := m["Condition"]; ok {
		if s.conditions, err = parseConditions(c); err != nil {
			return err
		}
	}
	if bucket == "" {
		return nil
	}
	if err := checkKeys(s.conditions, actions); err != nil {
		return err
	}
	if !s.actions.not && !s.resources.not && !apply(actions, resources) {
		return malformed("Action does not apply to any resource(s) in statement")
	}
	return nil
}

func (s *statement) parseEffect(b json.RawMessage) error {
	if b == nil {
		return malformed("Missing required field Effect")
	}
	effect, _ := text(b)
	switch effect {
	case "Allow":
	case "Deny":
		s.deny = true
	default:
		return hinted{malformed("Invalid effect: %s", effect), `write "Allow" or "Deny"`}
	}
	return nil
}

// either gives the one of two fields that exclude each other, and whether it is the second.
func either(m map[string]json.RawMessage, name, not string) (b json.RawMessage, negated bool, err error) {
	b, plain := m[name]
	other, negated := m[not]
	switch {
	case plain && negated:
		return nil, false, malformed("Statement must not have both %s and %s", name, not)
	case negated:
		return other, true, nil
	case !plain:
		return nil, false, malformed("Missing required field %s", name)
	}
	return b, false, nil
}

// parsePrincipal reads "*", a name, a list of names, or {"AWS": …, "CanonicalUser": …, "Service": …, "Federated": …}.
// Services and federated users are taken, and are nobody here.
func (s *statement) parsePrincipal(m map[string]json.RawMessage, bucket string, known func(string) bool) error {
	if bucket == "" {
		if m["Principal"] != nil || m["NotPrincipal"] != nil {
			return malformed("Policy document should not specify a principal.")
		}
		s.principals.all = true
		return nil
	}
	b, not, err := either(m, "Principal", "NotPrincipal")
	if err != nil {
		return err
	}
	if not && !s.deny {
		return malformed("NotPrincipal is allowed only in Deny statements.")
	}
	s.principals.not = not
	invalid := func(format string, args ...any) error {
		return malformed("Invalid principal in policy: statement %d %s", s.origin.Number, fmt.Sprintf(format, args...))
	}
	kinds := map[string]json.RawMessage{"AWS": b}
	if b[0] == '{' {
		clear(kinds)
		maps.Insert(kinds, members(b))
		if len(kinds) == 0 {
			return invalid("names nobody")
		}
	}
	for kind, b := range kinds {
		names, ok := texts(b, false)
		if !ok || len(names) == 0 || slices.Contains(names, "") {
			return invalid("needs a name or a list of names")
		}
		switch kind {
		case "AWS", "CanonicalUser":
			if slices.Contains(names, "*") {
				if len(names) > 1 {
					return invalid("has * beside other names")
				}
				s.principals.all = true
				continue
			}
			for _, name := range names {
				if !known(name) {
					return invalid("names %.200q, which is no user, group or access key", name)
				}
			}
			s.principals.names = append(s.principals.names, names...)
		case "Service", "Federated":
			s.principals.absent = append(s.principals.absent, names...)
		default:
			return invalid("has the kind %.40q, not AWS, CanonicalUser, Service or Federated", kind)
		}
	}
	// In AWS an Allow for the account leaves the decision to the users' own policies, so here it stays one for root.
	s.principals.account = s.deny && !not && slices.ContainsFunc(s.principals.names, isAccount)
	return nil
}

// parseActions reads the actions, in lower case. In a bucket policy each must be one that S3 has, or match some.
func (s *statement) parseActions(m map[string]json.RawMessage, bucket bool) ([]string, error) {
	b, not, err := either(m, "Action", "NotAction")
	if err != nil {
		return nil, err
	}
	names, ok := texts(b, false)
	if !ok || len(names) == 0 {
		return nil, malformed("Policy has invalid action")
	}
	s.actions.not = not
	for i, name := range names {
		names[i] = lower(name)
		if names[i] != "*" && (!strings.Contains(name, ":") || bucket && !actionKnown(names[i])) {
			return nil, malformed("Policy has invalid action: %.200q", name)
		}
		s.actions.globs = append(s.actions.globs, compile(names[i], false))
	}
	return names, nil
}

// parseResources reads the resources; of a bucket policy all must be that bucket or in it. What it returns are the
// resources without ResourcePrefix.
func (s *statement) parseResources(m map[string]json.RawMessage, bucket string) ([]string, error) {
	b, not, err := either(m, "Resource", "NotResource")
	if err != nil {
		return nil, err
	}
	names, ok := texts(b, false)
	if !ok || len(names) == 0 {
		return nil, malformed("Policy has invalid resource")
	}
	s.resources.not = not
	for i, name := range names {
		s.resources.globs = append(s.resources.globs, compile(name, true))
		path, ours := strings.CutPrefix(name, ResourcePrefix)
		names[i] = path
		if name == "*" && bucket == "" {
			names[i] = name
			continue
		}
		if bucket == "" && ofOtherService(name) {
			continue
		}
		first, _, _ := strings.Cut(path, "/")
		if !ours || first == "" || bucket != "" && bucket != anyBucket && !strings.Contains(first, "${") && !matchGlob(compile(first, false).text, bucket) {
			return nil, malformed("Policy has invalid resource: %.200q", name)
		}
	}
	return names, nil
}

func lower(s string) string { return strings.ToLower(s) }

// needsResource is false for the actions that MinIO writes without a Resource.
func needsResource(action string) bool {
	service, _, _ := strings.Cut(action, ":")
	return service != "admin" && service != "kms" && service != "sts"
}

// ofOtherService reports whether an ARN names something that ais does not have, such as a KMS key.
func ofOtherService(arn string) bool {
	parts := strings.SplitN(arn, ":", 6)
	return len(parts) == 6 && parts[0] == "arn" && parts[2] != "" && !strings.EqualFold(parts[2], "s3")
}
