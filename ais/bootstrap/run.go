package bootstrap

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/discovery"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/transport/join"
)

const (
	// The pause between two rounds of questions doubles from pauseMin to pauseMax while nothing changes.
	pauseMin = 50 * time.Millisecond
	pauseMax = time.Second
	// pauseRefused stays below the rate at which a node starts to ignore a machine that sends wrong secrets.
	pauseRefused = 3 * time.Second
	logEvery     = 30 * time.Second // how often an unchanged reason is logged again
)

// Options describe a node that has no cluster yet.
type Options struct {
	Self   discovery.Status // its stored phase and cluster id, and its configuration
	Secret join.Secret
	Client *discovery.Client
	// Store makes a phase and a cluster id durable. The next start must pass them in Self. listed has the node at
	// each address of the bootstrap list.
	Store func(_ discovery.Phase, _ ais.ClusterID, listed map[string]ais.NodeID) error
	Log   *slog.Logger
	// Waiting is called with a sentence for operators whenever the reason for waiting is logged.
	Waiting func(why string)
	// ProbedAsMinIO passes the health checks that MinIO passes while it waits for its peers.
	ProbedAsMinIO bool
}

// RootKeyDigest returns the value of discovery.Status.RootKey for a configured root key.
func RootKeyDigest(accessKey, secret string) string {
	if accessKey == "" {
		return ""
	}
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "ais root key %q %q", accessKey, secret)))
}

// Run answers on the public port ln and waits until the decision is Found or Join, which it returns. It closes ln.
// A cluster secret that all other listed nodes refuse is Denied.
func Run(ctx context.Context, ln net.Listener, o Options) (Decision, error) {
	v := &voter{Options: o}
	v.status.Store(&o.Self)
	stop, err := serve(ctx, ln, &o, v.current)
	if err != nil {
		return Decision{}, err
	}
	defer stop()
	for {
		all := o.Client.AskAll(ctx, o.Self.Bootstrap, isMember)
		if ctx.Err() != nil {
			return Decision{}, context.Cause(ctx)
		}
		switch d := Decide(v.current(), all); d.Action {
		case Found:
			o.Log.Info("founding the cluster", "cluster", v.current().Cluster)
			return d, nil
		case Join:
			o.Log.Info("joining the running cluster", "address", d.Addresses[0])
			return d, nil
		case Fail:
			return d, ais.Errorf(ais.Denied, "bootstrap: %s: %s", strings.Join(d.Addresses, ", "), d.Reason)
		case Propose:
			err = v.store(discovery.Proposing, newClusterID(), all)
		case Accept:
			err = v.store(discovery.Accepted, d.Cluster, all)
		case Wait:
			err = v.wait(ctx, d, all)
		}
		if err != nil {
			return Decision{}, err
		}
	}
}

// voter is the state of Run. Only status is shared, with the handlers of the public port.
type voter struct {
	Options
	status atomic.Pointer[discovery.Status]

	last   Decision // the last Wait
	logged time.Time
	pause  time.Duration
}

func (v *voter) current() discovery.Status { return *v.status.Load() }

// store enters a phase. Other nodes see it only once it is durable.
func (v *voter) store(phase discovery.Phase, cluster ais.ClusterID, all answers) error {
	listed := map[string]ais.NodeID{}
	for _, a := range all {
		listed[a.Address] = a.Node
	}
	if err := v.Store(phase, cluster, listed); err != nil {
		return err
	}
	next := v.current()
	next.Phase, next.Cluster = phase, cluster
	v.status.Store(&next)
	return nil
}

// wait logs what the node waits for, and pauses.
func (v *voter) wait(ctx context.Context, d Decision, all answers) error {
	changed := d.Reason != v.last.Reason || !slices.Equal(d.Addresses, v.last.Addresses)
	if changed || time.Since(v.logged) >= logEvery {
		v.log(ctx, d, all)
		v.logged = time.Now()
	}
	switch v.last = d; {
	case d.Reason == wrongSecret:
		v.pause = pauseRefused
	case changed:
		v.pause = pauseMin
	default:
		v.pause = min(2*v.pause, pauseMax)
	}
	return flow.Sleep(ctx, v.pause)
}

func (v *voter) log(ctx context.Context, d Decision, all answers) {
	level := slog.LevelWarn
	if d.Reason == founderNext || d.Reason == notAccepted || d.Reason == notListed {
		level = slog.LevelInfo
	}
	attributes := []any{"reason", d.Reason, "nodes", strings.Join(d.Addresses, ",")}
	var causes []string
	for _, a := range all {
		if a.Err != nil && !isRefusal(a) {
			causes = append(causes, a.Err.Error())
		}
	}
	if causes != nil {
		attributes = append(attributes, "err", strings.Join(causes, "; "))
	}
	why := fmt.Sprintf("%s: %s", notFormed, d.Reason)
	if len(d.Addresses) > 0 {
		why += " (" + strings.Join(d.Addresses, ", ") + ")"
	}
	v.Waiting(why)
	v.Log.Log(ctx, level, "waiting to form or join the cluster", attributes...)
}

func newClusterID() (id ais.ClusterID) {
	for id == 0 {
		var b [8]byte
		_, _ = rand.Read(b[:]) // never fails
		id = ais.ClusterID(binary.LittleEndian.Uint64(b[:]))
	}
	return id
}
