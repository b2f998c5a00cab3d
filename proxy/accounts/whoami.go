package accounts

import (
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
)

// WhoAmI tells any caller who it is and what it may administer.
func (s *Service) WhoAmI(call *Call) api.Caller {
	view := s.config.State.View()
	out := api.Caller{AccessKey: call.Identity.AccessKey, Root: call.Identity.Root, Actions: call.Caller.Actions()}
	if u := call.Identity.User; u != nil {
		out.User = u.Name
		out.ID = u.ID
		out.ARN = u.ARN()
	}
	if end := call.Caller.Expiry(); !end.IsZero() {
		out.Expires = new(end.UTC())
	}
	u := storedUser(view, call.Identity.User)
	if u != nil {
		out.OwnKeys = call.Identity.Root || u.Name != access.RootName && call.Caller.AllowOwnKeys() == nil
	} else {
		u, _ = control.ExternalUser(view, out.ID)
		out.OwnKeys = allowSignOnKeys(view, out.User) == nil && call.Caller.AllowOwnKeys() == nil
	}
	if u != nil {
		out.QuotaBytes = u.QuotaBytes
		out.QuotaObjects = u.QuotaObjects
		out.Usage = s.config.Usage(call.Context, call.Caller, u)
	}
	return out
}
