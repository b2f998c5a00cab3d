package policy

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ais/ais/internal/userinput"
)

// Warnings describes the restrictions that no request can meet, so that the policy allows more than it seems to,
// and the actions that look misspelled.
// Like IAM, Parse accepts them, because policies from other systems name actions, keys and accounts that ais does not have.
func (p *Policy) Warnings() (warnings []string) {
	for i := range p.statements {
		s := &p.statements[i]
		found := slices.Concat(s.principalWarnings(), s.actionWarnings(), s.resourceWarnings(), s.conditionWarnings())
		slices.Sort(found)
		for _, text := range slices.Compact(found) {
			warnings = append(warnings, fmt.Sprintf("statement %d: %s", s.origin.Number, text))
		}
	}
	return warnings
}

// restricts reports whether a match takes access away, in an element that is negated or not.
func (s *statement) restricts(negated bool) bool { return s.deny != negated }

func (s *statement) principalWarnings() (warnings []string) {
	if !s.restricts(s.principals.not) {
		return nil
	}
	absent := slices.Clone(s.principals.absent)
	for _, name := range s.principals.names {
		here := isAccount(name) || strings.HasPrefix(name, IAMResourcePrefix+"user/") || strings.HasPrefix(name, "arn:aws:iam:::user/")
		if strings.HasPrefix(name, "arn:") && !here {
			absent = append(absent, name)
		}
	}
	for _, name := range absent {
		warnings = append(warnings, fmt.Sprintf("the principal %+.120q is no user of the account %s, so naming it restricts nothing", name, Account))
	}
	return warnings
}

func (s *statement) actionWarnings() (warnings []string) {
	var named scope
	for _, g := range s.resources.globs {
		named |= resourceScope(g)
	}
	for _, g := range s.actions.globs {
		needed := actionScope(g)
		switch {
		case unknownAdminAction(g):
			warnings = append(warnings, fmt.Sprintf("the action %+.80q is unknown, so naming it has no effect", g))
		case !s.restricts(s.actions.not):
			if intended := intendedAction(g); needed == 0 && intended != "" {
				warnings = append(warnings, fmt.Sprintf("the action %+.80q is unknown, so naming it allows nothing: did you mean %q?", g, intended))
			}
		case needed == 0:
			warnings = append(warnings, fmt.Sprintf("no request needs the action %+.80q, so naming it restricts nothing", g))
		case s.deny && !s.resources.not && named != 0 && named&needed == 0:
			warnings = append(warnings, fmt.Sprintf("the action %+.80q applies to none of the resources, so naming it restricts nothing", g))
		}
	}
	return warnings
}

// intendedAction returns the S3 action of which g is a likely misspelling, or "".
func intendedAction(g glob) string {
	name, ofS3 := strings.CutPrefix(g.text, "s3:")
	wildcard := strings.IndexByte(name, anyText) >= 0 || strings.IndexByte(name, anyRune) >= 0
	if !ofS3 || wildcard || actionKnown(g.text) {
		return ""
	}
	if nearest := userinput.Nearest(name, strings.Fields(bucketActionNames+" "+objectActionNames+" ListAllMyBuckets")); nearest != "" {
		return "s3:" + nearest
	}
	return ""
}

func (s *statement) resourceWarnings() (warnings []string) {
	if !s.restricts(s.resources.not) {
		return nil
	}
	for _, g := range s.resources.globs {
		if resourceScope(g) == 0 {
			warnings = append(warnings, fmt.Sprintf("the resource %+.120q cannot exist, so naming it restricts nothing", g))
		}
		warnings = append(warnings, variableWarnings(g)...)
	}
	return warnings
}

func (s *statement) conditionWarnings() (warnings []string) {
	for i := range s.conditions {
		c := &s.conditions[i]
		if !s.supplies(c.key) {
			warnings = append(warnings, s.absentKeyWarnings(c)...)
			continue
		}
		if c.operator == nil || !s.restricts(c.operator.negated) {
			continue
		}
		for _, v := range c.values {
			warnings = append(warnings, variableWarnings(v.glob)...)
			if !callerCanHave(c.key, v.glob) {
				warnings = append(warnings, fmt.Sprintf("no caller has %+.120q as its %s, so naming it restricts nothing", v.text, c.key))
			}
		}
	}
	return warnings
}

// absentKeyWarnings is silent about a key of AWS whose absence can only take access away.
func (s *statement) absentKeyWarnings(c *condition) []string {
	subject := fmt.Sprintf("no such request has the condition key %+.80q", c.key)
	holds := c.holds(&Request{})
	switch {
	case s.deny && !holds:
		return []string{subject + ", so the Deny never applies"}
	case !s.deny && holds:
		return []string{subject + ", so the condition does not narrow the Allow"}
	case !KnownKey(c.key):
		return []string{fmt.Sprintf("the condition key %+.80q is unknown, so no request has it", c.key)}
	}
	return nil
}

// variableWarnings names the variables without a default that never have a value.
func variableWarnings(g glob) (warnings []string) {
	if !g.variables {
		return nil
	}
	for _, rest := range strings.Split(g.text, "${")[1:] {
		name, _, _ := strings.Cut(rest, "}")
		if !strings.Contains(name, ",") && !supplied(lower(strings.TrimSpace(name))) {
			warnings = append(warnings, fmt.Sprintf("the variable %+.80q never has a value, so what contains it restricts nothing", name))
		}
	}
	return warnings
}
