package cli

import (
	"fmt"
	"log/slog"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/node"
	"github.com/ais/ais/ais/nodedir"
	"github.com/ais/ais/internal/disk"
)

// forceNewOffline starts a new generation in the directory of a stopped node.
func forceNewOffline(c *cobra.Command, s Surroundings, snapshot string, after ais.Generation, confirm func(question, want string) error) error {
	cfg, err := readNodeConfig(c, s)
	if err != nil {
		return usageError{err}
	}
	from := "its own control state"
	if snapshot != "" {
		from = snapshot
	}
	if err := confirm(fmt.Sprintf("The node in %s will become the only voter, starting from %s.", cfg.Dir, from), "force-new"); err != nil {
		return err
	}
	log := slog.New(slog.NewTextHandler(s.Stderr, &slog.HandlerOptions{Level: max(cfg.LogLevel, slog.LevelWarn)}))
	if err := node.ForceNewAfter(c.Context(), cfg, node.Surroundings{Log: log, Announce: s.Stdout, Version: thisBuild().Version, AsOwner: true}, snapshot, after); err != nil {
		return err
	}
	notice(s.Stdout, "a new generation has begun; start the node as before")
	return nil
}

func markRestored(_ *cobra.Command, s Surroundings, dir string) error {
	dir, _, err := nodeIn(dir)
	if err != nil && !nodedir.WasLocked(disk.OS(), dir) { // a start that has waited for drives may have left no more
		return err
	}
	if err := nodedir.BecomeOwner(dir, nil); err != nil {
		return err
	}
	if err := node.MarkRestored(dir, node.Surroundings{Log: slog.New(slog.NewTextHandler(s.Stderr, nil))}); err != nil {
		return err
	}
	notice(s.Stdout, "the next start suspends all writes to remotes")
	return nil
}
