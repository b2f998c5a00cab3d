package identity

import (
	"errors"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/auditlog"
)

// unmappedError refuses a user who has proved who they are.
type unmappedError struct{ user string }

func (e *unmappedError) Error() string { return e.user + " has no access to this cluster" }

// Audit puts the result of a sign-in into an audit record, which may be nil. A name that the provider has not confirmed
// is left out, because it may be a password in the wrong field.
func Audit(r *auditlog.Record, s *Session, err error) {
	if r == nil {
		return
	}
	if unmapped, ok := errors.AsType[*unmappedError](err); ok {
		r.Auth, r.User = auditlog.AuthProvider, unmapped.user
	} else if ais.IsKind(err, ais.Denied) {
		r.Auth = auditlog.AuthFailed
	} else if err == nil {
		r.Auth, r.User, r.Person, r.AccessKey, r.Session = auditlog.AuthProvider, s.User(), s.Login.DisplayName, s.Login.Key, s.Name
	}
}
