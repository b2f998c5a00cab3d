package block

import (
	"context"
	"net"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/proxy/block/iscsi"
)

// routeAgain is how often a login that waits for an owner looks again.
const routeAgain = 50 * time.Millisecond

// directory implements iscsi.Directory. A portal's never serves a unit.
type directory struct {
	*Service
	serves bool
}

// Names implements iscsi.Directory.
func (r directory) Names() (names []string) {
	for _, d := range r.config.State.View().Devices() {
		if d.State != control.DeviceReady {
			continue
		}
		names = append(names, d.Target(nil))
		for i := range d.Snapshots {
			names = append(names, d.Target(&d.Snapshots[i]))
		}
	}
	return names
}

// find looks up a target. A node without a lease may have missed its creation, and must not deny that it exists.
func (r directory) find(v *control.View, target string) (*control.Device, *control.DeviceSnapshot, error) {
	d, snapshot, err := v.DeviceByTarget(target)
	if err != nil {
		if expired := r.config.State.Lease(); expired != nil {
			return nil, nil, expired
		}
	}
	return d, snapshot, err
}

// Access implements iscsi.Directory.
func (r directory) Access(ctx context.Context, target string) (iscsi.Access, error) {
	d, _, err := r.find(r.config.State.View(), target)
	if err != nil {
		return iscsi.Access{}, err
	}
	access := iscsi.Access{Initiators: d.Access.Initiators}
	if d.Access.CHAPUser == "" {
		return access, nil
	}
	secret, err := r.secret(ctx, d)
	if err != nil {
		return iscsi.Access{}, err
	}
	access.CHAP = iscsi.Credentials{User: d.Access.CHAPUser, Secret: secret}
	return access, nil
}

// Route implements iscsi.Directory. It redirects only to an owner that has just answered: after a refused connection
// initiators pause for longer and longer, whereas a login that waits here continues as soon as there is a new owner.
func (r directory) Route(ctx context.Context, target string, _ net.Addr) (iscsi.Route, error) {
	for {
		v := r.config.State.View()
		d, snapshot, err := r.find(v, target)
		if err != nil {
			return iscsi.Route{}, err
		}
		switch owner, ok := v.OwnerOf(d); {
		case !ok:
		case r.serves && owner.Node == r.config.State.Self():
			if unit := r.unit(d, snapshot); unit != nil {
				return iscsi.Route{Unit: unit}, nil
			}
		default:
			if answer, err := r.askOwner(ctx, d, false); err == nil && answer.Serving {
				return iscsi.Route{Redirect: owner.Access}, nil
			}
		}
		if flow.Sleep(ctx, routeAgain) != nil {
			return iscsi.Route{}, ais.Errorf(ais.Unavailable, "device %q has no owner that answers", d.Name)
		}
	}
}
