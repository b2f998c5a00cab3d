package xact

import (
	"testing"
	"time"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/bulk"
)

// startBulk asks for a job within the bucket one.
func (r *rig) startBulk(id, action, prefix, toPrefix string) {
	r.t.Helper()
	b, _ := r.state.View().Bucket("one")
	x, err := bulk.Request{Action: action, From: b, To: b, Prefix: prefix, ToPrefix: toPrefix}.Job(r.state.View(), id, time.UnixMilli(r.wall()))
	if err != nil {
		r.t.Fatal(err)
	}
	r.propose(control.XactionCreate{Xaction: *x})
	r.tell()
}

func TestDeletePassesJobsThatWaitForSpace(t *testing.T) {
	const full = "waiting for space: a disk is full"
	for name, c := range map[string]struct {
		failure, prefix string
		want            string
	}{
		"another folder":             {full, "trash/", "assigned 1"},
		"the partial copy":           {full, "copy/", "assigned 1"},
		"a part of the source":       {full, "project/a/src/", "pending"},
		"a folder around the source": {full, "project/", "pending"},
		"the source of a queued job": {full, "old/", "pending"},
		"behind another failure":     {"a node is away", "trash/", "pending"},
	} {
		r := newRig(t, 1)
		r.beats[1].Kinds = []string{bulk.Name}
		r.startBulk("copy", bulk.Copy, "project/a/", "copy/")
		r.startBulk("rename", bulk.Rename, "old/", "new/")
		r.startBulk("move", bulk.Delete, "project/a/", "")
		r.startBulk("delete", bulk.Delete, c.prefix, "")
		r.want(name, "copy assigned 1, rename pending, move pending, delete pending")

		r.report("copy", Broken, "", c.failure)
		r.want(name, "copy pending, rename pending, move pending, delete "+c.want)
	}
}
