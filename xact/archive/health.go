package archive

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/xact/job"
)

const (
	damagedMax = 100 // counted in a bucket
	countMax   = 2 * time.Second
	counters   = 8 // buckets that are counted at once
)

// Lister lists the versions of a bucket on all targets.
type Lister interface {
	List(ctx context.Context, r *ais.ListRequest) (*ais.ListPage, error)
}

// damage is the number of failed versions in a bucket.
type damage struct {
	bucket string
	count  int
}

// damages counts for each bucket with an archive. It omits those that cannot be listed in time.
func damages(ctx context.Context, v *control.View, objects Lister) (all []damage) {
	ctx, cancel := context.WithTimeout(ctx, countMax)
	defer cancel()
	buckets := v.Buckets()
	for _, d := range flow.Map(len(buckets), counters, func(i int) *damage {
		b := buckets[i]
		if b.Archive() == "" || b.Deleting {
			return nil
		}
		d := &damage{bucket: b.Name}
		for list, more := (ais.ListRequest{Bucket: b, Versions: true, Tags: ais.ArchiveFilter(ais.ArchiveFailed)}), true; more && d.count < damagedMax; {
			list.Limit = damagedMax - d.count
			page, err := objects.List(ctx, &list)
			if err != nil {
				return nil
			}
			d.count, more, list.After, list.AfterVersion = d.count+len(page.Entries), page.Truncated, page.Next, &page.NextVersion
		}
		return d
	}) {
		if d != nil {
			all = append(all, *d)
		}
	}
	return all
}

// Notes returns what the cluster's status says about archives.
func Notes(ctx context.Context, v *control.View, objects Lister, now time.Time) (notes []string) {
	for _, x := range v.Xactions() {
		if x.Kind == InspectName && job.Automatic(x) && !x.State.Finished() && now.Sub(time.UnixMilli(x.Created)) > periodOf(v) {
			notes = append(notes, fmt.Sprintf("the inspection of archives is behind inspect.archive_period (%s): raise inspect.archive_bandwidth, or lower inspect.archive_sample",
				control.FormatDuration(periodOf(v))))
		}
		if leftUninspected(v, x) {
			notes = append(notes, fmt.Sprintf("an archive could not be inspected, so its objects may not be restorable: see 'ais show job %s', remove the cause, and run 'ais start %s'", x.ID, InspectName))
		}
	}
	for _, d := range damages(ctx, v, objects) {
		count := fmt.Sprint(d.count)
		if d.count == damagedMax {
			count = "at least " + count
		}
		if d.count > 0 {
			notes = append(notes, fmt.Sprintf("bucket %s has objects whose archived copy is missing or damaged (%s): see 'ais archive ls %s --state failed'", d.bucket, count, d.bucket))
		}
	}
	return notes
}

// leftUninspected reports whether a job has skipped an archive, and no later one has covered its buckets.
func leftUninspected(v *control.View, x *control.Xaction) bool {
	covers := func(y *control.Xaction, id ais.BucketID) bool { return y.Scope.Bucket == 0 || y.Scope.Bucket == id }
	return x.Kind == InspectName && x.State == control.XactionFailed && strings.Contains(x.Error, notInspected) &&
		slices.ContainsFunc(v.Buckets(), func(b *ais.Bucket) bool { return managed(b) && covers(x, b.ID) }) &&
		!slices.ContainsFunc(v.Xactions(), func(y *control.Xaction) bool {
			ran := y.State == control.XactionCompleted || y.State == control.XactionFailed
			return y.Kind == InspectName && ran && y.Revision > x.Revision && covers(y, x.Scope.Bucket)
		})
}

type metrics struct {
	damaged *prometheus.Desc
	count   func() []damage
}

// Metrics returns the collector for buckets with an archive. It reports them while exports returns true.
func Metrics(ctx context.Context, state job.State, objects Lister, exports func() bool) prometheus.Collector {
	const help = "Archived versions of a bucket whose copy is missing or damaged, counted up to 100. Only voters report it."
	return &metrics{prometheus.NewDesc("ais_bucket_archive_damaged_objects", help, []string{"bucket"}, nil), func() []damage {
		if !exports() {
			return nil
		}
		return damages(ctx, state.View(), objects)
	}}
}

// Describe implements prometheus.Collector.
func (m *metrics) Describe(ch chan<- *prometheus.Desc) { ch <- m.damaged }

// Collect implements prometheus.Collector.
func (m *metrics) Collect(ch chan<- prometheus.Metric) {
	for _, d := range m.count() {
		ch <- prometheus.MustNewConstMetric(m.damaged, prometheus.GaugeValue, float64(d.count), d.bucket)
	}
}
