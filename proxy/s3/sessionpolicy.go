package s3

import (
	"net/url"
	"regexp"
	"strings"

	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/policy"
	"github.com/ais/ais/proxy/gate"
)

// sessionTokenMax leaves room for the other headers of a request that carries the token.
const sessionTokenMax = headersMax - 1<<10

var policyARNParameter = regexp.MustCompile(`^PolicyArns\.member\.\d+\.arn$`)

// checkSessionForm refuses STS parameters that would be ignored, because any of them may be meant as a restriction.
func checkSessionForm(form url.Values) error {
	action := form.Get("Action")
	for name, values := range form {
		switch {
		case len(values) > 1:
			return twoValues(name)
		case name == "Action", name == "Version", name == "DurationSeconds", values[0] == "":
		case action == assumeWithToken && name == "WebIdentityToken":
		case action == assumeWithPassword && (name == "LDAPUsername" || name == "LDAPPassword"):
		case !strings.HasPrefix(action, "AssumeRole"):
			return notImplemented("parameter", name)
		case name == "Policy", policyARNParameter.MatchString(name):
		case name == "RoleArn", name == "RoleSessionName", name == "ExternalId": // these matter to roles, and there are none
		default:
			return notImplemented("parameter", name)
		}
	}
	return nil
}

// sessionPolicy returns the most that a session may do: what Policy or one of PolicyArns allows and none denies.
// It is "" if the request names no policy.
func (r *request) sessionPolicy(form url.Values) (string, error) {
	inline := policy.NormalizeDates([]byte(form.Get("Policy")))
	documents := gate.One(string(inline))
	if p, err := policy.Parse(inline); err == nil { // Union reports the other faults
		if err := p.CheckDenials(); err != nil {
			return "", err
		}
	}
	for parameter := range form {
		if !policyARNParameter.MatchString(parameter) {
			continue
		}
		arn := form.Get(parameter)
		name, ours := strings.CutPrefix(arn, "arn:aws:iam::"+access.Account+":policy/")
		document := access.Canned[name]
		if rest, ofAWS := strings.CutPrefix(arn, access.AWSPolicyARN); ofAWS {
			name = access.AWSPrefix + rest
			ours = true
		}
		if document == "" {
			document = r.h.config.Policy(name)
		}
		if !ours || document == "" {
			return "", failArgument("There is no such policy: want arn:aws:iam::"+access.Account+":policy/NAME.", "PolicyArns", arn)
		}
		documents = append(documents, document)
	}
	if len(documents) == 0 {
		return "", nil
	}
	union, err := policy.Union(documents...)
	if err != nil {
		return "", err
	}
	if p, err := policy.Parse([]byte(union)); err == nil { // one that is too large is refused with its token
		gate.Warn(r.ctx, p.Warnings())
	}
	return union, nil
}
