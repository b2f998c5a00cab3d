//go:build simulation

package thrash

import (
	"context"
	"errors"
	"fmt"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
)

// An unfinalized cluster is founded by a node that announces the level of the previous release. That node restarts as
// itself before the others join. Buckets that are to have the policy auto have two copies until the step "finalize".

const kindFinalize = "finalize"

// upgradeFounder restarts the first node with the newest level, and requires that the cluster holds the old one.
func (w *world) upgradeFounder() {
	s := w.servers[0]
	s.shutDown()
	s.level = 0
	s.start()
	w.await("the upgrade can be undone", formMax, func() error {
		c, err := w.admin.status()
		if err == nil && (c.Upgrade == nil || c.Upgrade.State != api.UpgradeReversible) {
			err = fmt.Errorf("it is %+v", c.Upgrade)
		}
		return err
	})
	w.await("the policy auto is refused", 0, func() error {
		return w.admin.do(func(ctx context.Context, c *api.Client) error {
			_, err := c.CreateBucket(ctx, api.BucketCreate{Name: "too-early", Policy: policyAuto})
			if ais.IsKind(err, ais.Invalid) || ais.IsKind(err, ais.Precondition) {
				return nil
			}
			return errors.Join(errors.New("it is not"), err)
		})
	})
}

// finalize raises the level under whatever faults there are.
func (f *fault) finalize() bool {
	if !f.unfinalized {
		return false
	}
	err := f.admin.do(func(ctx context.Context, c *api.Client) error {
		_, err := c.Finalize(ctx)
		return err
	})
	f.maybeCrash()
	if err != nil {
		return false
	}
	f.unfinalized = false
	if f.shape.policy == policyAuto {
		f.setPolicy(f.bucket, policyAuto)
	}
	return true
}
