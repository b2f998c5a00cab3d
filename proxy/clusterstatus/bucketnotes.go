package clusterstatus

import (
	"cmp"
	"context"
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

func archiveNotes(ctx context.Context, view *control.View, objects archive.Lister) []note {
	return bounded(codeArchive.notes(archive.Notes(ctx, view, objects, time.Now())))
}

// CompressionNotes names the buckets that encrypt their objects before they could be compressed.
func CompressionNotes(buckets []*ais.Bucket) []string { return lines(compressionNotes(buckets)) }

func compressionNotes(buckets []*ais.Bucket) (notes []note) {
	for _, b := range buckets {
		if b.Compression == ais.CompressionZstd && b.Properties["encryption"] != "" {
			notes = append(notes, codeCompressionWasted.note(ofBucket(b.Name), "bucket %s has compression and default encryption: encrypted objects gain nothing", b.Name).
				step("Turn compression off", "ais bucket props "+b.Name+" compression=off"))
		}
	}
	return bounded(notes)
}

// overdueNotes names every bucket whose expected write has not come. Each was asked for, so none is left out.
func overdueNotes(view *control.View, now time.Time) (notes []note) {
	for _, b := range view.VisibleBuckets() {
		if b.WriteOverdue(now) {
			notes = append(notes, codeWriteOverdue.note(ofBucket(b.Name), "bucket %s expects a write every %s, but has had none since %s",
				b.Name, control.FormatExpectWrite(b.ExpectWrite()), time.UnixMilli(b.WrittenUnix).UTC().Format(time.RFC3339)).
				step("Check the program that writes to it", ""))
		}
	}
	return notes
}

// replicationNotes names the buckets whose replication needs an operator.
func replicationNotes(view *control.View) (notes []note) {
	for _, b := range view.Buckets() {
		if b.ReplicatesTo() == "" {
			continue
		}
		if s, err := replicate.StatusOf(view, b, time.Now()); err == nil && s.Failing {
			notes = append(notes, codeReplicationFails.note(ofBucket(b.Name), "the replication of bucket %s is failing, with a lag of %s", b.Name, s.Lag).
				step("Find the cause", "ais show replication "+b.Name))
		}
	}
	return bounded(notes)
}

// unreplicatedNotes names the buckets of a cluster that replication leaves out, once any bucket is replicated. The files
// of a single node can be copied instead, and a cached bucket has its objects in the backend.
func unreplicatedNotes(view *control.View) []note {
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
	return []note{codeNotReplicated.note(ofCluster, "some buckets are not replicated to a remote (%s)", someOf(names, bucketNotesMax)).
		step("For each that has no other backup, run 'ais bucket props BUCKET replicate=REMOTE/BUCKET'", "")}
}

// hiddenSnapshotNotes names the snapshots that S3 clients cannot read.
func hiddenSnapshotNotes(view *control.View) (notes []note) {
	for _, b := range view.Buckets() {
		for _, s := range b.Snapshots {
			if !control.IsRemoved(b) && control.SnapshotHidden(view, b, s.Name) {
				notes = append(notes, codeSnapshotHidden.note(ofBucket(b.Name), "snapshot %[1]s@%[2]s is hidden from S3 clients, because the name %[1]s--%[2]s is taken or too long", b.Name, s.Name).
					step("Rename a bucket", ""))
			}
		}
	}
	return bounded(notes)
}

// deviceNotes names the devices that wait for an operator, and those without CHAP.
func deviceNotes(view *control.View) (notes []note) {
	var open []string
	for _, d := range view.Devices() {
		if d.State == control.DeviceRemoving {
			continue
		}
		if d.Offline != "" {
			notes = append(notes, codeDeviceOffline.note("device "+d.Name, "device %s is offline: %s", d.Name, d.Offline).
				step("Bring back the nodes and disks that are away, if there are any", "").
				lastResort("Otherwise put the device back into service, and check its filesystem", "ais block accept-loss "+d.Name, "the writes that the device lacks"))
		}
		if d.Access.CHAPUser == "" {
			open = append(open, d.Name)
		}
	}
	if len(open) == 0 {
		return bounded(notes)
	}
	return append(bounded(notes), codeNoCHAP.note(ofCluster, "any host can read and write %s without CHAP (%.200s)", plural.Of(len(open), "device"), strings.Join(open, " ")).
		step("For each, run 'ais block access NAME --chap-user USER'", ""))
}

// backlogNotesMax is how many destinations the status names.
const backlogNotesMax = 5

// backlogNotes describes the longest backlogs. Errors name addresses, which only administrators see.
func backlogNotes(primary *PrimaryReport, admin bool) (notes []note) {
	if primary == nil {
		return nil
	}
	all := slices.SortedFunc(slices.Values(primary.Backlogs), func(a, b EventBacklog) int {
		return cmp.Or(cmp.Compare(b.Waiting, a.Waiting), cmp.Compare(a.Destination, b.Destination))
	})
	for _, b := range all[:min(len(all), backlogNotesMax)] {
		n := codeEventsFail.note("destination "+b.Destination, "events for %s have failed since %s, and take disk space until they are delivered (%d waiting)",
			b.Destination, b.Since.UTC().Format(time.RFC3339), b.Waiting)
		if admin {
			n.text += ": " + b.Error
		}
		notes = append(notes, n.step("Start the receiver, or correct its address or password", ""))
	}
	if more := len(all) - backlogNotesMax; more > 0 {
		notes = append(notes, codeEventsFail.note(ofCluster, "events fail for %d more webhooks or brokers", more))
	}
	return notes
}
