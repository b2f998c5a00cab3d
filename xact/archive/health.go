package archive

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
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
	count   int
	counted bool
	late    bool // time ran out before it was counted
}

// withArchives returns the buckets that have an archive.
func withArchives(v *control.View) []*ais.Bucket {
	return slices.DeleteFunc(slices.Clone(v.Buckets()), func(b *ais.Bucket) bool { return b.Archive() == "" || b.Deleting || control.IsRemoved(b) })
}

// damages counts for each bucket in turn, for at most countMax.
func damages(ctx context.Context, buckets []*ais.Bucket, objects Lister) []damage {
	ctx, cancel := context.WithTimeout(ctx, countMax)
	defer cancel()
	return flow.Map(len(buckets), counters, func(i int) damage { return countDamage(ctx, buckets[i], objects) })
}

func countDamage(ctx context.Context, b *ais.Bucket, objects Lister) damage {
	list := ais.ListRequest{Bucket: b, Versions: true, Tags: ais.ArchiveFilter(ais.ArchiveFailed)}
	for count := 0; ctx.Err() == nil; {
		list.Limit = damagedMax - count
		page, err := objects.List(ctx, &list)
		if err != nil {
			break
		}
		count += len(page.Entries)
		if !page.Truncated || count >= damagedMax {
			return damage{count: count, counted: true}
		}
		list.After = page.Next
		list.AfterVersion = &page.NextVersion
	}
	return damage{late: ctx.Err() != nil}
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
	buckets := withArchives(v)
	for i, d := range damages(ctx, buckets, objects) {
		count := fmt.Sprint(d.count)
		if d.count == damagedMax {
			count = "at least " + count
		}
		if d.count > 0 {
			notes = append(notes, fmt.Sprintf("bucket %s has objects whose archived copy is missing or damaged (%s): see 'ais archive ls %s --state failed'", buckets[i].Name, count, buckets[i].Name))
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

// metrics begins each scrape where the last one ran out of time, and keeps the counts of the buckets that it did not reach.
type metrics struct {
	ctx     context.Context
	damaged *prometheus.Desc
	buckets func() []*ais.Bucket // to report
	objects Lister

	mu     sync.Mutex // one scrape at a time
	counts map[ais.BucketID]int
	next   int
}

// Metrics returns the collector for buckets with an archive. It reports them while exports returns true.
func Metrics(ctx context.Context, state job.State, objects Lister, exports func() bool) prometheus.Collector {
	return newMetrics(ctx, objects, func() []*ais.Bucket {
		if !exports() {
			return nil
		}
		return withArchives(state.View())
	})
}

func newMetrics(ctx context.Context, objects Lister, buckets func() []*ais.Bucket) *metrics {
	const help = "Archived versions of a bucket whose copy is missing or damaged, counted up to 100. Only voters report it."
	damaged := prometheus.NewDesc("ais_bucket_archive_damaged_objects", help, []string{"bucket"}, nil)
	return &metrics{ctx: ctx, damaged: damaged, buckets: buckets, objects: objects}
}

// Describe implements prometheus.Collector.
func (m *metrics) Describe(ch chan<- *prometheus.Desc) { ch <- m.damaged }

// Collect implements prometheus.Collector.
func (m *metrics) Collect(ch chan<- prometheus.Metric) {
	m.mu.Lock()
	defer m.mu.Unlock()
	all := m.buckets()
	first := m.next % max(len(all), 1)
	buckets := slices.Concat(all[first:], all[:first])
	found := damages(m.ctx, buckets, m.objects)
	counts := map[ais.BucketID]int{}
	for i, b := range buckets {
		count, known := found[i].count, found[i].counted
		if found[i].late {
			count, known = m.counts[b.ID]
		}
		if known {
			counts[b.ID] = count
			ch <- prometheus.MustNewConstMetric(m.damaged, prometheus.GaugeValue, float64(count), b.Name)
		}
	}
	m.counts = counts
	m.next = first + max(slices.IndexFunc(found, func(d damage) bool { return d.late }), 1)
}
