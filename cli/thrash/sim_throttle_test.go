//go:build simulation

package thrash

import (
	"context"
	"fmt"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/xact"
)

// throttling is a setting that slows or holds repairs. The job, if there is one, must be started when it ends.
type throttling struct{ key, slow, normal, job string }

// throttle slows or holds repairs, which on real disks take much longer than the faults around them.
func (f *fault) throttle() bool {
	t := oneOf(f.random,
		throttling{"rebalance.bandwidth", "64KiB", "0", ""},
		throttling{"rebalance.enabled", "false", "true", xact.Rebalance},
		throttling{"resilver.enabled", "false", "true", xact.Resilver})
	if !f.take(setting(t.key)) {
		return false
	}
	f.say("%s=%s", t.key, t.slow)
	f.admin.plan(t.key, func() error {
		err := f.admin.configure(t.key, t.slow)
		if err != nil {
			f.admin.unanswered = append(f.admin.unanswered, t)
		}
		return err
	})
	f.undo = func() { f.admin.lift(t) }
	return true
}

func (a *administrator) lift(t throttling) {
	a.plan(t.key, func() error {
		err := a.configure(t.key, t.normal)
		if err != nil || t.job == "" {
			return err
		}
		// The answer waits longer than answerMax for a silent node, and each repetition would restart the job.
		return a.doWithin(clusterMax, func(ctx context.Context, client *api.Client) error {
			_, err := client.StartXaction(ctx, api.XactionStart{Kind: t.job})
			return err
		})
	})
}

// liftLate lifts a throttling whose command got no answer, and took effect after the one that ended it.
func (a *administrator) liftLate() error {
	if len(a.unanswered) == 0 {
		return nil
	}
	values := map[string]string{}
	err := a.do(func(ctx context.Context, c *api.Client) error {
		settings, err := c.Config(ctx)
		for _, s := range settings {
			values[s.Name] = s.Value
		}
		return err
	})
	for _, t := range a.unanswered {
		if values[t.key] == t.slow && !a.world.held(setting(t.key)) {
			a.world.say("%s is still %s", t.key, t.slow)
			a.lift(t)
			return fmt.Errorf("%s was still %s", t.key, t.slow)
		}
	}
	return err
}
