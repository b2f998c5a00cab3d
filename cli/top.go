package cli

import (
	"context"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/plural"
)

const (
	topRefresh = 2 * time.Second
	topRowsMax = 10
)

func newTop(s Surroundings, g *globals) *cobra.Command {
	return &cobra.Command{
		Use:   "top",
		Short: "Show the busiest users, buckets and clients, and the slowest requests, disks and links",
		Long: `Rank the requests that have finished in the last minute. On a terminal, the view refreshes until it is
interrupted, with as many rows as fit. Otherwise it is printed once. This needs the policy monitor.

FAILED counts the requests that failed through the cluster's fault. A LINK has the requests that one node
has forwarded to another, so a slow disk there shows in it too. A slow request mostly WAITED FOR its client,
its user's share, a failover, the node that it was forwarded to, or storage: disks and the other replicas.`,
		Example: "  ais top\n  ais top --json | jq '.clients[0]'",
		Args:    cobra.NoArgs,
		RunE: g.connected(func(c *cobra.Command, _ []string, r *remote) error {
			top, err := r.Top(c.Context())
			if err != nil {
				return err
			}
			if g.json {
				return printJSON(s.Stdout, top)
			}
			r.learnHosts(c.Context())
			view := topView{g: g, top: top}
			if screen, ok := s.Stdout.(*os.File); ok && isTerminal(screen) {
				return view.follow(c.Context(), r, screen)
			}
			_, err = io.WriteString(s.Stdout, view.render(topRowsMax))
			return err
		}),
		ValidArgsFunction: completeNothing,
	}
}

// topView lays out the rankings.
type topView struct {
	g     *globals
	top   *api.Top
	stale error // why top is not current
}

func (v *topView) follow(ctx context.Context, r *remote, screen *os.File) error {
	const clearScreen = "\x1b[H\x1b[J"
	for {
		width, height, _ := term.GetSize(int(screen.Fd())) // 0 if it is unknown
		if _, err := io.WriteString(screen, clearScreen+v.fit(width, height)); err != nil {
			return err
		}
		_ = flow.Sleep(ctx, topRefresh) // the call fails too
		top, err := r.Top(ctx)
		switch {
		case ctx.Err() != nil:
			return nil
		case err == nil:
			v.top = top
		case !ais.IsKind(err, ais.Unavailable):
			return err
		}
		v.stale = err
	}
}

// fit renders as many rows of each table as a screen holds, but at least one.
func (v *topView) fit(width, height int) string {
	for rows := topRowsMax; ; rows-- {
		text := v.render(rows)
		if width == 0 || rows == 1 {
			return text
		}
		used := 0
		for line := range strings.Lines(text) {
			used += (len(line) + width - 1) / width
		}
		if used < height {
			return text
		}
	}
}

func (v *topView) render(rows int) string {
	var out strings.Builder
	top := v.top
	notice(&out, "%s and %s in the last %.0f s", plural.Of(top.Total.Requests, "request"), plural.Of(top.Total.Errors, "error"), top.Seconds)
	if v.stale != nil {
		printLabelled(&out, "stale", printable(v.stale.Error()))
	}
	if len(top.Missing) > 0 {
		printLabelled(&out, "missing", v.g.hosts.annotate(printable(strings.Join(top.Missing, ", "))))
	}
	if len(top.Failures) > 0 && top.Failures[0].Example != "" {
		printLabelled(&out, "error", v.g.hosts.annotate(printable(top.Failures[0].Example)))
	}
	name := func(l api.Load) string { return l.Name }
	disk := func(l api.Load) string { return v.g.hosts.annotate(l.Node) + " " + l.Name }
	link := func(l api.Load) string { return v.g.hosts.annotate(l.Node + " to " + l.Name) }
	for _, t := range []table{v.failures(), v.loads("USER", top.Users, name), v.loads("BUCKET", top.Buckets, name), v.loads("CLIENT", top.Clients, name),
		v.requests(), v.loads("DISK", top.Disks, disk), v.loads("LINK", top.Links, link)} {
		if len(t.rows) > 0 {
			t.rows = t.rows[:min(rows, len(t.rows))]
			out.WriteString("\n")
			_ = t.print(&out, !v.g.noHeaders) // into memory
		}
	}
	return out.String()
}

func (v *topView) failures() table {
	t := table{headers: []string{"FAILED", "AT NODE", "CAUSE"}}
	for _, f := range v.top.Failures {
		t.add(fmt.Sprint(f.Requests), v.g.hosts.annotate(f.Node), v.g.hosts.annotate(f.Cause))
	}
	return t
}

func (v *topView) loads(header string, loads []api.Load, name func(api.Load) string) table {
	t := table{headers: []string{header, "OPS/S", "IN/S", "OUT/S", "MEAN", "ERRORS"}}
	rate := func(n int64) float64 { return float64(n) / max(v.top.Seconds, 1) }
	for _, l := range loads {
		t.add(name(l), strconv.FormatFloat(rate(l.Requests), 'f', 1, 64), v.g.units.size(int64(rate(l.ReceivedBytes))),
			v.g.units.size(int64(rate(l.SentBytes))), formatLatency(l.MeanSeconds), fmt.Sprint(l.Errors))
	}
	return t
}

func (v *topView) requests() table {
	t := table{headers: []string{"REQUEST", "TOOK", "STATUS", "SIZE", "BUCKET", "USER", "AT NODE", "WAITED FOR"}}
	for _, r := range v.top.Requests {
		t.add(orDash(r.Operation), formatLatency(r.Seconds), strconv.Itoa(r.Status), v.g.units.size(r.Bytes), orDash(r.Bucket), r.User,
			v.g.hosts.annotate(r.Node), v.g.hosts.annotate(r.WaitedFor))
	}
	return t
}
