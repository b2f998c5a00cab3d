package node

import (
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
	"github.com/ais/ais/courier"
	"github.com/ais/ais/everywhere"
	"github.com/ais/ais/internal/redundancy/feedservice"
	"github.com/ais/ais/internal/redundancy/local"
	"github.com/ais/ais/internal/request/buckets"
	"github.com/ais/ais/internal/request/events"
	"github.com/ais/ais/internal/request/routing"
	"github.com/ais/ais/internal/request/watch"
	"github.com/ais/ais/proxy"
)

// openGateway builds the parts that a request passes on its way to a target.
func (n *node) openGateway(g *group) (err error) {
	if n.courier, err = courier.New(n.courierConfig(), n.network, n.book.Find, n.log); err != nil {
		return err
	}
	g.start("courier", controlPhase, n.courier.Run)
	n.local = local.New(n.state, n.cfg.Roles)
	n.handover = local.NewHandover(n.state, n.network.ByID(), n.local.Receiver())
	others := &routing.Peers{Self: n.record.Node, Network: n.network, Local: n.local.Receiver(), Remote: n.courier, Report: n.replica.Accuse}
	if err := n.openEverywhere(others); err != nil {
		return err
	}
	n.openCoded()
	n.openBuckets(g)
	n.openEvents()
	n.openRemotes(g)
	n.feeds = &feedservice.Service{State: n.state, Network: n.network.ByID(), Target: n.holds, Update: n.buckets.UpdateBucket, Log: n.log}
	n.openBlock(g)
	n.openDispatch()
	n.openAuditor()
	n.openUsage(g)
	if err := n.openObserver(g); err != nil {
		return err
	}
	n.doors.State = n.state
	n.gateway, err = proxy.New(proxy.Config{
		Self: n.record.Node, Places: routing.NewPlaces(n.state), Do: others.Forward, DoShort: others.ForwardShort, Ready: n.local.Ready,
		Doors: n.doors.Front(), Domains: n.doors.Domains, Sites: n.doors.Sites, Form: n.doors.Form, Verifier: n.doors.Verifier,
		OpenLocated: n.openLocated(g.ctx), TicketKey: n.state.TicketKey, Limits: proxy.DefaultLimits(), Log: n.log,
	})
	if err != nil {
		return err
	}
	n.forwarded = routing.NewForwarded(n.state, n.doors.Started, n.gateway.Receive)
	return nil
}

func (n *node) openEverywhere(lists everywhere.Lists) (err error) {
	c := everywhere.Config{Self: n.record.Node, Guard: n.guard.Load(), Lists: lists, Cluster: n.state, Network: n.network,
		Find: n.book.Find, Admit: n.jobAccess().AdmitCopy, Limits: everywhere.DefaultLimits()}
	if n.cfg.Roles.Has(ais.RoleTarget) {
		c.Own = local.Unrouted{Store: n.local}
	}
	n.everywhere, err = everywhere.New(c)
	return err
}

func (n *node) openBuckets(g *group) {
	n.emptiness = buckets.NewEmptiness(n.state, n.network.ByID(), n.local.Receiver(), n.everywhere)
	n.buckets = control.NewBuckets(n.replica, n.emptiness, time.Now)
	n.buckets.RunAs(n.record.Node, n.epoch)
	n.catchup = buckets.New(g.ctx, buckets.Config{Table: n.buckets, State: n.state, Network: n.network.ByID(),
		Primary: func() ais.NodeID { return n.replica.Status().Primary }, Updated: n.awaitConvertJob, Log: n.log})
}

func (n *node) openEvents() {
	n.journals = &watch.Targets{Self: n.record.Node, Map: n.state.Map, Network: n.network.ByID()}
	n.events = events.NewEmitter(n.state, n.buckets, n.local.PutWithoutEvent, &n.journals.Own)
	n.sender = events.NewSender(n.state, n.everywhere, n.log)
	n.metrics.MustRegister(events.Metrics(n.sender))
}
