package gate

import (
	"github.com/ais/ais/access"
	"github.com/ais/ais/auth"
	"github.com/ais/ais/internal/program/auditlog"
)

// Identify puts the result of an authentication into an audit record, which may be nil.
func Identify(r *auditlog.Record, id auth.Identity, err error) {
	if r == nil {
		return
	}
	if err != nil {
		r.Auth, r.User, r.AccessKey, r.Session = auditlog.AuthFailed, "", "", ""
		// A wrong signature implies that the key exists. An unknown key may be a secret in the wrong field.
		for _, d := range auth.DetailsOf(err) {
			if d.Name == "AWSAccessKeyId" && auth.ReasonOf(err) == auth.SignatureMismatch {
				r.AccessKey = d.Value
			}
		}
		return
	}
	r.Auth, r.AccessKey = id.Kind.String(), id.AccessKey
	if id.User != nil {
		r.User = id.User.Name
	}
	if id.Session != nil {
		r.AccessKey, r.Session = id.Session.Parent, id.Session.Name
	}
	if access.IsLogin(r.AccessKey) {
		r.Person = id.User.DisplayName
	}
}
