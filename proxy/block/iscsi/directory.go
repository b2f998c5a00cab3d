package iscsi

import (
	"context"
	"net"
	"slices"
	"strings"

	"github.com/ais/ais/proxy/block/scsi"
)

// Directory tells a Server which targets exist and who serves them. Its methods are called concurrently.
type Directory interface {
	// Names returns the names of all targets, for discovery. Names are in lower case.
	Names() []string
	// Access returns who may log in to a target. An error of kind ais.NotFound means that there is no such target;
	// any other tells the initiator to try again. It is called before authentication, so it must be cheap, and it
	// must return when ctx ends.
	Access(ctx context.Context, target string) (Access, error)
	// Route says where the target is served. It is called for an allowed initiator name, but before CHAP. During a
	// takeover it should wait: ctx ends after Config.RouteTimeout. Errors mean the same as for Access. Local is the
	// address at which the initiator reached this node.
	Route(ctx context.Context, target string, local net.Addr) (Route, error)
}

// Access says who may log in to a target. A portal checks the name; the owner checks the name and CHAP.
type Access struct {
	// Initiators are the allowed initiator names, compared without regard to case. Empty allows all.
	// Discovery shows a target only to these.
	Initiators []string
	// CHAP, if it has a secret, is what the initiator must prove.
	CHAP Credentials
}

func (a Access) allows(initiator string) bool {
	return len(a.Initiators) == 0 ||
		slices.ContainsFunc(a.Initiators, func(name string) bool { return strings.ToLower(name) == initiator })
}

// Credentials are a CHAP name with its secret.
type Credentials struct{ User, Secret string }

// Route is where a login leads. Exactly one field is set.
type Route struct {
	// Redirect is the host:port to which the initiator is sent, with the status "moved temporarily".
	Redirect string
	// Unit is served on this connection as LUN 0, until the unit is closed.
	Unit *scsi.Unit
}
