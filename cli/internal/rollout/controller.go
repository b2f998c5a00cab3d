package rollout

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais/internal/flow"
)

const (
	stepEvery  = 2 * time.Second
	stepMax    = time.Minute
	unaskedMax = 60 // steps
)

// Controller keeps the pods of one StatefulSet at its newest revision.
type Controller struct {
	Kubernetes  *Kubernetes
	StatefulSet string
	// MayStop returns why the node in a pod must keep running, or nil.
	MayStop func(ctx context.Context, pod string) error
	Log     *slog.Logger

	complete atomic.Bool
	unasked  int // steps in a row in which the cluster could not be asked
}

// Run works until ctx ends. On probes it answers 200 while all pods are updated and ready, and otherwise 503.
func (c *Controller) Run(ctx context.Context, probes net.Listener) error {
	server := &http.Server{Handler: http.HandlerFunc(c.serveProbe), ReadTimeout: 10 * time.Second}
	var serving sync.WaitGroup
	defer serving.Wait()
	serving.Go(func() { _ = server.Serve(probes) }) // a failure shows as a pod that is not ready
	logged := ""
	for {
		status := "all pods are updated and ready"
		pending := c.step(ctx)
		if pending != nil {
			status = pending.Error()
		}
		c.complete.Store(pending == nil)
		if status != logged {
			c.Log.Info("rollout", "status", status)
			logged = status
		}
		if flow.Sleep(ctx, stepEvery) != nil {
			return server.Close()
		}
	}
}

// step replaces at most one pod. It returns why the rollout is not complete, or nil.
func (c *Controller) step(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, stepMax)
	defer cancel()
	set, pods, err := c.Kubernetes.read(ctx, c.StatefulSet)
	if err != nil {
		return err
	}
	p, err := next(set, pods)
	if p == nil {
		return err
	}
	if p.running() {
		if err := c.mayStop(ctx, p.Metadata.Name); err != nil {
			return fmt.Errorf("%s may not stop yet: %w", p.Metadata.Name, err)
		}
	}
	if err := c.Kubernetes.remove(ctx, p); err != nil {
		return err
	}
	return fmt.Errorf("%s is being replaced", p.Metadata.Name)
}

// mayStop is called while all other pods are ready. That alone decides if the cluster cannot be asked for minutes: the
// update may be a change of TLS, with which this process reaches only the new pods.
func (c *Controller) mayStop(ctx context.Context, pod string) error {
	err := c.MayStop(ctx, pod)
	if errors.Is(err, ErrUnasked) {
		c.unasked++
		if c.unasked < unaskedMax {
			return err
		}
		c.Log.Warn("replacing a pod because all others are ready", "pod", pod, "err", err)
		err = nil
	}
	c.unasked = 0
	return err
}

func (c *Controller) serveProbe(w http.ResponseWriter, _ *http.Request) {
	if !c.complete.Load() {
		http.Error(w, "the rollout is not complete", http.StatusServiceUnavailable)
	}
}
