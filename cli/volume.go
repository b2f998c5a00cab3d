//go:build linux

package cli

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/node"
	"github.com/ais/ais/cli/internal/offline"
	"github.com/ais/ais/mountpath/volume"
)

func newVolume(s Surroundings, g *globals) *cobra.Command {
	c := &cobra.Command{Use: "volume", Short: "Check, rebuild and show the volumes of a stopped node", Args: cobra.NoArgs,
		Long: `Check, rebuild and show the volumes of a stopped node. Give these commands the same --dir and --mountpath
flags as 'ais node', or the same configuration file. Without --index-dir, each index stays where it is.
--dir may be the directory of 'ais server'.

check and show write only below TMPDIR and take no lock, so they work on a read-only filesystem.`,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() }}
	c.AddCommand(newVolumeCheck(s, g), newVolumeRebuild(s, g), newVolumeShow(s, g))
	return c
}

// eachStore hands the stores of a stopped node to use, one after the other.
type eachStore func(ctx context.Context, use func(ctx context.Context, mountpath string, st *volume.Store) error) error

// volumeVerb makes a verb that works on the stores of a node that does not run. Only a rebuild locks and changes them.
func volumeVerb(s Surroundings, use, short string, rebuild bool, run func(context.Context, eachStore) error) *cobra.Command {
	c := &cobra.Command{
		Use:   use,
		Short: short,
		Args:  cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			cfg, err := readNodeConfig(c, s)
			if err != nil {
				return usageError{err}
			}
			limitMemory(s, &cfg)
			log := slog.New(slog.NewTextHandler(s.Stderr, &slog.HandlerOptions{Level: max(cfg.LogLevel, slog.LevelWarn)}))
			return run(c.Context(), func(ctx context.Context, use func(context.Context, string, *volume.Store) error) error {
				if rebuild {
					return node.Offline(ctx, cfg, node.Surroundings{Log: log, Announce: s.Stdout, AsOwner: true}, true, use)
				}
				return offline.EachStore(ctx, cfg, log, use)
			})
		},
	}
	nodeFlags(c)
	return c
}

// checked is what a check found on a mountpath.
type checked struct {
	Mountpath string  `json:"mountpath"`
	Seconds   float64 `json:"seconds"`
	*volume.CheckReport
}

func newVolumeCheck(s Surroundings, g *globals) *cobra.Command {
	return volumeVerb(s, "check --dir DIR", "Verify the header and data of every indexed record", false, func(ctx context.Context, each eachStore) error {
		all, wrong := []checked{}, 0
		err := each(ctx, func(ctx context.Context, mountpath string, st *volume.Store) error {
			began := time.Now()
			r, err := st.Check(ctx)
			if err != nil {
				return err
			}
			wrong += len(r.Findings)
			c := checked{Mountpath: mountpath, Seconds: time.Since(began).Seconds(), CheckReport: r}
			all = append(all, c)
			if g.json {
				return nil
			}
			notice(s.Stdout, "%s: %d volumes, %d records of %s verified in %.1fs, %s dead, %d findings", mountpath, r.Volumes, r.Records,
				g.units.size(r.Bytes), c.Seconds, g.units.size(r.Dead), len(r.Findings))
			for _, f := range r.Findings {
				notice(s.Stdout, "  volume %s at %d: %s%s", f.Volume, f.Offset, objectOf(f), f.What)
			}
			return nil
		})
		if g.json {
			if e := printJSON(s.Stdout, all); err == nil {
				err = e
			}
		}
		if err == nil && wrong > 0 {
			err = ais.Errorf(ais.Corrupt, "%d findings", wrong)
		}
		return err
	})
}

func objectOf(f volume.CheckFinding) string {
	if f.Object == "" {
		return ""
	}
	return fmt.Sprintf("object %q: ", f.Object)
}

func newVolumeRebuild(s Surroundings, g *globals) *cobra.Command {
	return volumeVerb(s, "rebuild --dir DIR", "Rebuild the index from the volumes", true, func(ctx context.Context, each eachStore) error {
		began := time.Now()
		return each(ctx, func(_ context.Context, mountpath string, st *volume.Store) error {
			x := st.Stats()
			took := time.Since(began)
			began = time.Now()
			if g.json {
				return printJSON(s.Stdout, map[string]any{"mountpath": mountpath, "volumes": x.Volumes, "records": x.Records, "seconds": took.Seconds()})
			}
			notice(s.Stdout, "%s: index rebuilt from %d volumes with %d records in %.1fs", mountpath, x.Volumes, x.Records, took.Seconds())
			return nil
		})
	})
}

// shown is the volumes of a mountpath.
type shown struct {
	Mountpath string              `json:"mountpath"`
	Volumes   []volume.VolumeInfo `json:"volumes"`
}

func newVolumeShow(s Surroundings, g *globals) *cobra.Command {
	return volumeVerb(s, "show --dir DIR", "Show the state and size of every volume", false, func(ctx context.Context, each eachStore) error {
		all := []shown{}
		err := each(ctx, func(_ context.Context, mountpath string, st *volume.Store) error {
			all = append(all, shown{mountpath, append([]volume.VolumeInfo{}, st.Volumes()...)})
			return nil
		})
		if err != nil {
			return err
		}
		if g.json {
			return printJSON(s.Stdout, all)
		}
		t := table{headers: []string{"MOUNTPATH", "VOLUME", "STATE", "CLASS", "SIZE", "LIVE", "DEAD", "TOMBSTONES", "RECORDS"}}
		for _, m := range all {
			for _, v := range m.Volumes {
				t.add(m.Mountpath, v.ID.String(), v.State, v.Class, g.units.size(v.End), g.units.size(v.Live), g.units.size(v.Dead),
					g.units.size(v.Tombs), fmt.Sprint(v.Records))
			}
		}
		return t.print(s.Stdout, !g.noHeaders)
	})
}
