package aistore

import (
	"archive/tar"
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/proxy/gate"
)

// Nodes observes any node, with the permissions of the matching REST routes.
type Nodes interface {
	// Log returns the most recent lines of a severity or above: "info", "warn" or "error".
	Log(ctx context.Context, c *gate.Caller, node, severity string) ([]byte, error)
	// Counters returns a value for JSON.
	Counters(ctx context.Context, c *gate.Caller, n *cmap.Node) (any, error)
}

func (r *request) serveNodeQuery() error {
	what := r.query.Get("what")
	if what != "log" && what != "node_status" {
		return unsupported("the query what=%.32s", what)
	}
	r.name(what)
	if err := cmp.Or(r.acceptParameters("what", "severity", "all"), r.needUser()); err != nil {
		return err
	}
	text := string(r.ctx.Request.Header.Peek("Ais-Node-Id"))
	id, err := ais.ParseNodeID(text)
	n, found := r.Cluster.View().Map().Node(id)
	if err != nil || !found {
		return ais.Errorf(ais.NotFound, "Ais-Node-Id: there is no node %.64q", text)
	}
	if what == "log" {
		return r.sendLog(id.String())
	}
	counters, err := r.Nodes.Counters(r.context(), r.caller, n)
	if err != nil {
		return err
	}
	r.sendJSON(map[string]any{"tracker": counters})
	return nil
}

func (r *request) sendLog(node string) error {
	archived, err := r.flag("all")
	if err != nil {
		return err
	}
	severity := cmp.Or(r.query.Get("severity"), "info")
	if severity == "warning" {
		severity = "warn"
	}
	lines, err := r.Nodes.Log(r.context(), r.caller, node, severity)
	if err != nil {
		return err
	}
	if !archived {
		r.ctx.SetContentType("text/plain")
		r.ctx.Response.SetBodyRaw(lines)
		return nil
	}
	var archive bytes.Buffer
	compressor := gzip.NewWriter(&archive)
	files := tar.NewWriter(compressor)
	if err := files.WriteHeader(&tar.Header{Name: node + ".log", Mode: 0o644, Size: int64(len(lines)), ModTime: time.Now()}); err != nil {
		return err
	}
	_, err = files.Write(lines)
	r.ctx.SetContentType("application/gzip")
	err = cmp.Or(err, files.Close(), compressor.Close())
	r.ctx.Response.SetBodyRaw(archive.Bytes())
	return err
}
