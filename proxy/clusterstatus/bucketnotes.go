package clusterstatus

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/notify"
	"github.com/ais/ais/internal/plural"
	"github.com/ais/ais/xact/archive"
	"github.com/ais/ais/xact/replicate"
)

func archiveNotes(ctx context.Context, view *control.View, objects archive.Lister) []string {
	return Bounded(archive.Notes(ctx, view, objects, time.Now()))
}

// CompressionNotes names the buckets that encrypt their objects before they could be compressed.
func CompressionNotes(buckets []*ais.Bucket) (notes []string) {
	for _, b := range buckets {
		if b.Compression == ais.CompressionZstd && b.Properties["encryption"] != "" {
			notes = append(notes, fmt.Sprintf("bucket %s has compression and default encryption: encrypted objects gain nothing; "+
				"run 'ais bucket props %[1]s compression=off'", b.Name))
		}
	}
	return Bounded(notes)
}

// overdueNotes names every bucket whose expected write has not come. Each was asked for, so none is left out.
func overdueNotes(view *control.View, now time.Time) (notes []string) {
	for _, b := range view.VisibleBuckets() {
		if b.WriteOverdue(now) {
			notes = append(notes, fmt.Sprintf("bucket %s expects a write every %s, but has had none since %s: check the program that writes to it",
				b.Name, control.FormatExpectWrite(b.ExpectWrite()), time.UnixMilli(b.WrittenUnix).UTC().Format(time.RFC3339)))
		}
	}
	return notes
}

// replicationNotes names the buckets whose replication needs an operator.
func replicationNotes(view *control.View) (notes []string) {
	for _, b := range view.Buckets() {
		if b.ReplicatesTo() == "" {
			continue
		}
		if s, err := replicate.StatusOf(view, b, time.Now()); err == nil && s.Failing {
			notes = append(notes, fmt.Sprintf("the replication of bucket %s is failing, with a lag of %s: see 'ais show replication %s'", b.Name, s.Lag, b.Name))
		}
	}
	return Bounded(notes)
}

// unreplicatedNotes names the buckets of a cluster that replication leaves out, once any bucket is replicated. The files
// of a single node can be copied instead, and a cached bucket has its objects in the backend.
func unreplicatedNotes(view *control.View) []string {
	replicated := false
	var names []string
	for _, b := range view.VisibleBuckets() {
		switch {
		case b.Name == notify.Bucket, b.Cached():
		case b.ReplicatesTo() != "":
			replicated = true
		default:
			names = append(names, b.Name)
		}
	}
	if !replicated || len(names) == 0 || len(view.Map().Nodes()) < 2 {
		return nil
	}
	list := strings.Join(names[:min(len(names), bucketNotesMax)], ", ")
	if more := len(names) - bucketNotesMax; more > 0 {
		list += fmt.Sprintf(" and %d more", more)
	}
	return []string{fmt.Sprintf("some buckets are not replicated to a remote (%s): run 'ais bucket props BUCKET replicate=REMOTE/BUCKET'", list)}
}

// hiddenSnapshotNotes names the snapshots that S3 clients cannot read.
func hiddenSnapshotNotes(view *control.View) (notes []string) {
	for _, b := range view.Buckets() {
		for _, s := range b.Snapshots {
			if !control.IsRemoved(b) && control.SnapshotHidden(view, b, s.Name) {
				notes = append(notes, fmt.Sprintf("snapshot %[1]s@%[2]s is hidden from S3 clients, because the name %[1]s--%[2]s is taken or too long: rename a bucket", b.Name, s.Name))
			}
		}
	}
	return Bounded(notes)
}

// deviceNotes names the devices that wait for an operator, and those without CHAP.
func deviceNotes(view *control.View) (notes []string) {
	var open []string
	for _, d := range view.Devices() {
		if d.State == control.DeviceRemoving {
			continue
		}
		if d.Offline != "" {
			notes = append(notes, fmt.Sprintf("device %s is offline: %s; see 'ais block accept-loss --help'", d.Name, d.Offline))
		}
		if d.Access.CHAPUser == "" {
			open = append(open, d.Name)
		}
	}
	if len(open) == 0 {
		return Bounded(notes)
	}
	return append(Bounded(notes), fmt.Sprintf("any host can read and write %s without CHAP (%.200s): see 'ais block access --help'",
		plural.Of(len(open), "device"), strings.Join(open, " ")))
}

// backlogNotesMax is how many destinations the status names.
const backlogNotesMax = 5

// backlogNotes describes the longest backlogs. Errors name addresses, which only administrators see.
func backlogNotes(primary *PrimaryReport, admin bool) (notes []string) {
	if primary == nil {
		return nil
	}
	all := slices.SortedFunc(slices.Values(primary.Backlogs), func(a, b EventBacklog) int {
		return cmp.Or(cmp.Compare(b.Waiting, a.Waiting), cmp.Compare(a.Destination, b.Destination))
	})
	for _, b := range all[:min(len(all), backlogNotesMax)] {
		note := fmt.Sprintf("events for %s have failed since %s, and take disk space until they are delivered (%d waiting)",
			b.Destination, b.Since.UTC().Format(time.RFC3339), b.Waiting)
		if admin {
			note += ": " + b.Error
		}
		notes = append(notes, note)
	}
	if more := len(all) - backlogNotesMax; more > 0 {
		notes = append(notes, fmt.Sprintf("events fail for %d more webhooks or brokers", more))
	}
	return notes
}
