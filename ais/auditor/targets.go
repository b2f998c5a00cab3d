package auditor

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/audit"
	"github.com/ais/ais/target/replica"
)

var storesCall = rpc.Method[struct{}, []audit.Store]{Path: "/node/stores", Codec: rpc.JSON}

const (
	answerMax   = 20 * time.Second // for one target; its slot states may be megabytes
	askedAtOnce = 16
)

// storesFunc asks a target for the state of its mountpaths.
type storesFunc func(context.Context, ais.NodeID) ([]audit.Store, error)

// Routes returns the calls that the auditors of other nodes make.
func (a *Auditor) Routes() []rpc.Route { return []rpc.Route{storesCall.Handle(a.serveStores)} }

func (a *Auditor) serveStores(ctx context.Context, _ ais.NodeID, _ struct{}) ([]audit.Store, error) {
	t, err := a.Local()
	if err != nil {
		return nil, err
	}
	return t.Audit(ctx, false)
}

// stores is the storesFunc that reads no records.
func (a *Auditor) stores(ctx context.Context, id ais.NodeID) ([]audit.Store, error) {
	ctx, cancel := context.WithTimeout(ctx, answerMax)
	defer cancel()
	if id == a.Self {
		return a.serveStores(ctx, id, struct{}{})
	}
	return storesCall.Call(ctx, a.Network, id, struct{}{})
}

// Told asks every target that is not out what it holds. One that does not answer is an entry with an error.
func (a *Auditor) Told(ctx context.Context, m *cmap.Map) []audit.Told {
	return a.told(ctx, m, a.stores)
}

func (a *Auditor) told(ctx context.Context, m *cmap.Map, stores storesFunc) []audit.Told {
	var all []audit.Told
	for _, t := range m.Targets() {
		switch t.State {
		case cmap.Out:
		case cmap.Down:
			all = append(all, audit.Told{Node: t.ID, Err: ais.Errorf(ais.Unavailable, "it is down")})
		default:
			all = append(all, audit.Told{Node: t.ID})
		}
	}
	slots := &ais.SlotSet{}
	for slot := range ais.Slots {
		slots.Add(ais.Slot(slot))
	}
	flow.All(askedAtOnce, all, func(i int, _ audit.Told) {
		t := &all[i]
		if t.Err != nil {
			return
		}
		// The disks come first, so that a long read does not leave the slot states out of date.
		if t.Stores, t.Err = stores(ctx, t.Node); t.Err == nil {
			t.Stated, t.Err = a.states(ctx, t.Node, &replica.States{Map: m.Version(), Slots: slots})
		}
	})
	return all
}

func (a *Auditor) replicas(id ais.NodeID) (Replicas, error) {
	if id == a.Self {
		return a.Local()
	}
	return a.Remote, nil
}

func (a *Auditor) states(ctx context.Context, id ais.NodeID, q *replica.States) (*replica.Stated, error) {
	r, err := a.replicas(id)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, answerMax)
	defer cancel()
	return r.States(ctx, id, q)
}

// scan lists all that a target holds of a slot, for one copy count.
func (a *Auditor) scan(ctx context.Context, id ais.NodeID, m ais.MapVersion, slot ais.Slot, copies uint8) (items []volume.Item, err error) {
	r, err := a.replicas(id)
	if err != nil {
		return nil, err
	}
	q := replica.Scan{Map: m, Slot: slot, Copies: copies, Limit: replica.ScanMax}
	for {
		page, err := r.Scan(ctx, id, &q)
		if err != nil {
			return nil, err
		}
		if items = append(items, page.Items...); !page.More || len(page.Items) == 0 {
			return items, nil
		}
		q.After = page.Items[len(page.Items)-1].Modified
	}
}
