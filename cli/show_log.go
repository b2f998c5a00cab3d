package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/auditlog"
	"github.com/ais/ais/internal/flow"
)

// logPoll is how often --follow asks a node whose log has nothing new.
const logPoll = time.Second

func newShowLog(s Surroundings, g *globals) *cobra.Command {
	var query api.LogQuery
	var follow, audit, requests bool
	c := &cobra.Command{
		Use:   "log [NODE]",
		Short: "Show recent log messages or the audit log",
		Long: `Show the most recent log entries of one node, or of all nodes merged by time. This needs the policy monitor.

By default the entries are the server's messages, of which each node keeps the last 2000 in memory. In the audit log
and the request log, a refused request has severity warn and a server failure has severity error.
With --json, each entry is one line.`,
		Example: "  ais show log --severity warn --follow\n  ais show log --audit --lines 200 --json",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) (err error) {
			if query, err = checkLogQuery(query, audit, requests); err != nil {
				return err
			}
			r, err := g.connect()
			if err != nil {
				return err
			}
			view := &logView{s: s, g: g, r: r, query: query}
			if err := view.selectNodes(c.Context(), args); err != nil {
				return err
			}
			if err := view.tail(c.Context()); err != nil || !follow {
				return err
			}
			return view.follow(c.Context())
		},
	}
	f := c.Flags()
	f.IntVarP(&query.Limit, "lines", "n", 50, "number of recent entries to show, at most 1000")
	f.BoolVarP(&follow, "follow", "f", false, "print new entries until interrupted")
	f.StringVar(&query.Severity, "severity", "debug", "lowest severity to show: debug, info, warn or error")
	f.BoolVar(&audit, "audit", false, "show the audit log of administrative requests")
	f.BoolVar(&requests, "requests", false, "show the log of all other requests (needs audit_log.requests=true)")
	c.ValidArgsFunction = completeArgs(g, completeNode)
	return c
}

func checkLogQuery(q api.LogQuery, audit, requests bool) (api.LogQuery, error) {
	if q.Severity = strings.ToLower(q.Severity); q.Severity == "warning" {
		q.Severity = "warn"
	}
	switch {
	case !slices.Contains([]string{"debug", "info", "warn", "error"}, q.Severity):
		return q, usagef("--severity %q: use debug, info, warn or error", q.Severity)
	case q.Limit < 0 || q.Limit > api.LogLimitMax:
		return q, usagef("--lines %d: use 0 to %d", q.Limit, api.LogLimitMax)
	case audit && requests:
		return q, usagef("--audit and --requests select different logs: use one of them")
	case audit:
		q.Log = api.LogAudit
	case requests:
		q.Log = api.LogRequests
	}
	return q, nil
}

// logView reads one log of several nodes.
type logView struct {
	s       Surroundings
	g       *globals
	r       *remote
	query   api.LogQuery
	sources []*logSource
	output  sync.Mutex // held to print while following
}

// logSource is the position in the log of one node.
type logSource struct {
	node, cursor string
	err          error // of the last read
}

// nodeEntry is a log entry with the node that it is from.
type nodeEntry struct {
	Node string `json:"node"`
	api.LogEntry
}

func (v *logView) selectNodes(ctx context.Context, args []string) error {
	cluster, err := v.r.Cluster(ctx)
	if err != nil {
		return err
	}
	nodes := cluster.Nodes
	if len(args) == 1 {
		n, err := findNode(nodes, args[0])
		if err != nil {
			return err
		}
		nodes = []api.Node{*n}
	}
	for i := range nodes {
		v.sources = append(v.sources, &logSource{node: nodes[i].ID})
	}
	return nil
}

// read returns the next page of a source, which is empty after an error.
func (v *logView) read(ctx context.Context, source *logSource, limit int) *api.LogPage {
	q := v.query
	q.Cursor, q.Limit = source.cursor, limit
	page, err := v.r.Log(ctx, source.node, q)
	if source.err = err; err != nil {
		return &api.LogPage{}
	}
	source.cursor = page.Cursor
	return page
}

// tail prints the most recent entries. It fails only if no node answers.
func (v *logView) tail(ctx context.Context) error {
	pages := flow.Map(len(v.sources), flow.Unlimited, func(i int) *api.LogPage { return v.read(ctx, v.sources[i], max(v.query.Limit, 1)) })
	if len(v.sources) > 0 && !slices.ContainsFunc(v.sources, func(s *logSource) bool { return s.err == nil }) {
		return v.sources[0].err
	}
	var entries []nodeEntry
	for i, source := range v.sources {
		if source.err != nil {
			v.warn(source, source.err.Error())
		}
		for _, e := range pages[i].Entries {
			entries = append(entries, nodeEntry{source.node, e})
		}
	}
	slices.SortStableFunc(entries, func(a, b nodeEntry) int { return a.Time.Compare(b.Time) })
	for _, e := range entries[max(len(entries)-v.query.Limit, 0):] {
		if err := v.print(e); err != nil {
			return err
		}
	}
	return nil
}

// follow polls each node on its own, so that one that is down does not delay the others.
func (v *logView) follow(parent context.Context) error {
	ctx, stop := context.WithCancelCause(parent)
	defer stop(nil)
	flow.All(flow.Unlimited, v.sources, func(_ int, source *logSource) {
		stop(v.followSource(ctx, source))
	})
	if parent.Err() != nil {
		return nil
	}
	return context.Cause(ctx)
}

func (v *logView) followSource(ctx context.Context, source *logSource) error {
	for more := false; more || flow.Sleep(ctx, logPoll) == nil; {
		failed := source.err != nil
		page := v.read(ctx, source, api.LogLimitMax)
		switch {
		case ctx.Err() != nil:
			return nil
		case ais.IsKind(source.err, ais.Denied):
			return source.err
		case source.err != nil && !failed:
			v.warn(source, source.err.Error())
		case page.Missed:
			v.warn(source, "some entries are no longer available")
		}
		for _, e := range page.Entries {
			if err := v.print(nodeEntry{source.node, e}); err != nil {
				return err
			}
		}
		more = page.More
	}
	return nil
}

func (v *logView) warn(source *logSource, text string) {
	v.output.Lock()
	defer v.output.Unlock()
	notice(v.s.Stderr, "node %s: %s", v.g.hosts.annotate(printable(source.node)), printable(text))
}

func (v *logView) print(e nodeEntry) (err error) {
	var line []byte
	switch {
	case !v.g.json:
		line = []byte(v.g.hosts.annotate(formatLogEntry(e)))
	case e.Record != nil:
		line, err = auditlog.Line(e.Record)
	default:
		line, err = auditlog.Line(e)
	}
	if err != nil {
		return err
	}
	v.output.Lock()
	defer v.output.Unlock()
	_, err = v.s.Stdout.Write(line)
	return err
}

// formatLogEntry returns one line without control characters.
func formatLogEntry(e nodeEntry) string {
	var r auditlog.Record
	if json.Unmarshal(e.Record, &r) == nil {
		e.Message, e.Fields = summarizeRecord(&r)
	}
	var b strings.Builder
	fmt.Fprintf(&b, "%s %s %-5s %s", e.Time.Local().Format("2006-01-02 15:04:05.000"), printable(e.Node),
		printable(strings.ToUpper(e.Severity)), printable(e.Message))
	for _, name := range slices.Sorted(maps.Keys(e.Fields)) {
		value := e.Fields[name]
		if value == "" || strings.Contains(value, " ") || printable(value) != value {
			value = strconv.Quote(value)
		}
		fmt.Fprintf(&b, " %s=%s", printable(name), value)
	}
	return b.String() + "\n"
}

// summarizeRecord selects what a person reads of an audit record; --json shows all of it.
func summarizeRecord(r *auditlog.Record) (message string, fields map[string]string) {
	if r.Dropped > 0 {
		return fmt.Sprintf("%d lines were dropped because the disk was full or slow", r.Dropped), nil
	}
	message = r.Operation + " " + r.Path
	if r.API == "rest" || r.Operation == auditlog.OperationUnknown {
		message = r.Method + " " + r.Path
	}
	if strings.HasSuffix(r.Operation, auditlog.DryRunSuffix) {
		message += auditlog.DryRunSuffix
	}
	fields = map[string]string{"user": cmp.Or(r.User, "("+r.Auth+")"), "from": r.SourceIP, "status": strconv.Itoa(r.Status), "request": r.RequestID}
	for name, value := range map[string]string{"person": r.Person, "error": r.Error, "cause": r.Cause, "cause_node": r.CauseNode, "waited_for": r.WaitedFor} {
		if value != "" {
			fields[name] = value
		}
	}
	if r.WaitedFor != "" {
		fields["took"] = formatLatency(r.DurationMS / 1000)
	}
	for _, c := range r.Checks {
		if !c.Allowed && r.Status == http.StatusForbidden {
			fields["denied"] = c.Action + " by " + c.By
			break
		}
	}
	if body, err := json.Marshal(r.Body); err == nil && len(r.Body) > 0 {
		fields["body"] = auditlog.Clip(body, 200)
	}
	return message, fields
}
