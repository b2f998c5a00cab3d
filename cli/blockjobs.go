package cli

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact/device"
)

func newBlockClone(s Surroundings, g *globals) *cobra.Command {
	var create api.DeviceCreate
	var noWait bool
	c := &cobra.Command{
		Use:   "clone DEVICE[@SNAPSHOT] NAME",
		Short: "Copy a snapshot to a new device",
		Long: `Copy a snapshot to a new device, which is independent of its source.
Without @SNAPSHOT, the command takes a snapshot and removes it when the copy is done.

The clone gets the initiators of its source, unless --initiator is given.
` + newDeviceHelp,
		Example:           "  ais block clone template@v3 vm2",
		Args:              cobra.ExactArgs(2),
		ValidArgsFunction: completeArgs(g, completeDevice),
		RunE: showingDevice(s, g, func(c *cobra.Command, r *remote, args []string) (d *api.Device, err error) {
			ctx := c.Context()
			create.Source, create.Name = args[0], args[1]
			if create.CHAPSecret, err = askCHAPSecret(s, g, create.CHAPUser); err != nil {
				return nil, err
			}
			if !strings.Contains(create.Source, "@") {
				if noWait {
					return nil, usagef("--no-wait needs a snapshot as the source: DEVICE@SNAPSHOT")
				}
				snapshot := "clone-" + strings.ToLower(rand.Text()[:8])
				if _, err := r.CreateSnapshot(ctx, args[0], snapshot); err != nil {
					return nil, err
				}
				create.Source += "@" + snapshot
				defer func() {
					if left := r.DeleteSnapshot(ctx, args[0], snapshot, true); left != nil {
						notice(s.Stderr, "the snapshot stays until you run 'ais block rm %s': %v", create.Source, left)
					}
				}()
			}
			if d, err = r.CreateDevice(ctx, create); err != nil || noWait {
				return d, err
			}
			secret := d.CHAPSecret
			if d, err = awaitDevice(ctx, s, g, r, d, device.CloneName); err != nil {
				if secret != "" {
					notice(s.Stderr, "the clone's CHAP secret was not shown: set one with 'ais block access %s --chap-user NAME'", create.Name)
				}
				return nil, err
			}
			d.CHAPSecret = secret
			return d, nil
		}),
	}
	c.Flags().IntVar(&create.Copies, "copies", 0, "number of replicas (default: as the source)")
	c.Flags().BoolVar(&noWait, "no-wait", false, "return at once; the device is in the state cloning until its job is done")
	newDeviceFlags(c, &create)
	return c
}

func newBlockRemove(s Surroundings, g *globals) *cobra.Command {
	var force, noWait bool
	c := &cobra.Command{
		Use:               "rm DEVICE[@SNAPSHOT]…",
		Short:             "Remove devices with their contents, or snapshots",
		Args:              cobra.MinimumNArgs(1),
		ValidArgsFunction: completeEach(g, completeDevice),
		RunE: removeEach(s, g, func(ctx context.Context, r *remote, name string) error {
			if name, snapshot, ok := strings.Cut(name, "@"); ok {
				return r.DeleteSnapshot(ctx, name, snapshot, force)
			}
			d, err := r.Device(ctx, name)
			if err != nil {
				return err
			}
			if err := r.DeleteDevice(ctx, name, force); err != nil || noWait {
				return err
			}
			d.State = "removing"
			if _, err = awaitDevice(ctx, s, g, r, d, device.RemoveName); errors.Is(err, errDeviceGone) {
				return nil
			}
			return err
		}),
	}
	c.Flags().BoolVar(&force, "force", false, "also if initiators are logged in, or the device has snapshots")
	c.Flags().BoolVar(&noWait, "no-wait", false, "return at once; the name is taken until a job has deleted the contents")
	return c
}

var errDeviceGone = errors.New("the device was removed")

// awaitDevice waits until the job of a kind has moved a device out of its state.
func awaitDevice(ctx context.Context, s Surroundings, g *globals, r *remote, d *api.Device, kind string) (*api.Device, error) {
	bar := newProgress(s.Stderr, g, d.State+" "+d.Name)
	defer bar.stop()
	var shown int64
	for pause := 20 * time.Millisecond; ; pause = min(2*pause, time.Second) {
		if flow.Sleep(ctx, pause) != nil {
			return nil, ctx.Err()
		}
		now, err := r.Device(ctx, d.Name)
		switch {
		case ais.IsKind(err, ais.NotFound) || err == nil && now.Serial != d.Serial:
			return nil, errDeviceGone
		case err != nil || now.State != d.State && d.State != "removing": // the node may not know of the removal yet
			return now, err
		}
		jobs, err := r.Xactions(ctx, kind)
		if err != nil {
			return nil, err
		}
		for _, x := range slices.Backward(jobs) {
			if x.Bucket != "block:"+d.Name || x.Created.Before(d.Created) {
				continue
			}
			if x.State == "failed" || x.State == "aborted" {
				return nil, ais.Errorf(ais.Unavailable, "job %s of device %q ended: %s; another one starts in ten minutes", x.ID, d.Name, cmp.Or(x.Error, x.State))
			}
			if shown == 0 && x.Bytes > 0 {
				bar.expect(x.BytesTotal)
			}
			bar.add(x.Bytes - shown)
			shown = x.Bytes
			break
		}
	}
}
