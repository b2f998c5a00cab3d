package node

import (
	"context"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais"
	"github.com/ais/ais/access"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/control"
	"github.com/ais/ais/internal/watch"
	"github.com/ais/ais/notify"
)

// webhookPatience is how long a webhook may take for one event.
const webhookPatience = 10 * time.Second

// openNotify makes what tells webhooks of changes: the outbox, into which the home of a name writes, and the sender, which runs
// where the primary is.
func (n *node) openNotify() {
	n.outbox = notify.NewOutbox(notify.OutboxConfig{Node: n.record.Node, Region: func() string { return n.configured().Get(control.S3Region).Text() },
		Bucket: n.outboxBucket, Now: time.Now,
		Here: func(b *ais.Bucket, name string) bool {
			view := n.replica.View()
			home, ok := view.Map().Home(cmap.SlotOf(uint64(view.Cluster().HashSeed), b.ID, name))
			return ok && home == n.record.Node
		},
		Put: func(ctx context.Context, r *ais.PutRequest) (*ais.Object, error) {
			return leasedStore{store: n.opened.Load(), lease: n.leased}.Put(ctx, r)
		}})
	n.sender = notify.NewSender(notify.SenderConfig{Webhooks: n.webhooks, Log: n.log,
		Bucket: func() (*ais.Bucket, bool) { return n.replica.View().Bucket(notify.Bucket) },
		List:   n.everywhere.List, Open: n.everywhere.Open, Delete: n.everywhere.DeleteAll,
		Client: &http.Client{Transport: &http.Transport{Proxy: http.ProxyFromEnvironment, MaxIdleConnsPerHost: 8, IdleConnTimeout: time.Minute},
			Timeout: webhookPatience, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}})
	n.metrics.MustRegister(webhookMetrics{n.sender})
}

// webhooks are those of the configuration, which was checked when it was set.
func (n *node) webhooks() []notify.Webhook {
	hooks, err := notify.ParseWebhooks(n.configured().Get(control.NotifyWebhooks).Text())
	if err != nil {
		n.log.Error("webhooks are not known", "err", err)
	}
	return hooks
}

// outboxBucket gives the bucket of events, and makes it with the first one.
func (n *node) outboxBucket(ctx context.Context) (*ais.Bucket, error) {
	if b, ok := n.replica.View().Bucket(notify.Bucket); ok {
		return b, nil
	}
	b, err := n.buckets.CreateBucket(ctx, ais.Bucket{Name: notify.Bucket, Owner: access.RootID, Region: n.configured().Get(control.S3Region).Text()})
	if ais.IsKind(err, ais.Exists) { // others were first
		return n.buckets.Bucket(notify.Bucket)
	}
	return b, err
}

// homeStore is a target for those who change names of which it is the home.
func (n *node) homeStore(t namedStore) namedStore {
	return tellingStore{leasedStore{store: t, lease: n.leased}, n.outbox, &n.journal}
}

// tellingStore keeps an event for each change that its bucket wants told, before anybody hears that the change is made.
type tellingStore struct {
	namedStore
	outbox  *notify.Outbox
	journal *watch.Journal
}

func (s tellingStore) tells(b *ais.Bucket) bool {
	return b.Properties[notify.Property] != "" || s.journal.Active()
}

func (s tellingStore) tell(ctx context.Context, b *ais.Bucket, e notify.Event) error {
	s.journal.Add(b, e, time.Now())
	return s.outbox.Keep(ctx, b, e)
}

func (s tellingStore) Put(ctx context.Context, r *ais.PutRequest) (*ais.Object, error) {
	o, err := s.namedStore.Put(ctx, r)
	name := notify.CreatedPut
	switch r.Origin {
	case ais.OriginPost:
		name = notify.CreatedPost
	case ais.OriginCopy:
		name = notify.CreatedCopy
	}
	return s.created(ctx, r.Bucket, name, o, err)
}

func (s tellingStore) Complete(ctx context.Context, r *ais.CompleteRequest) (*ais.Object, error) {
	o, err := s.namedStore.Complete(ctx, r)
	return s.created(ctx, r.Bucket, notify.CreatedComplete, o, err)
}

func (s tellingStore) created(ctx context.Context, b *ais.Bucket, event string, o *ais.Object, err error) (*ais.Object, error) {
	if err != nil || !s.tells(b) {
		return o, err
	}
	if err := s.tell(ctx, b, notify.Created(event, o)); err != nil {
		return nil, err
	}
	return o, nil
}

func (s tellingStore) Delete(ctx context.Context, r *ais.DeleteRequest) (ais.DeleteResult, error) {
	if !s.tells(r.Bucket) {
		return s.namedStore.Delete(ctx, r)
	}
	// What is not there may have been deleted by an earlier try of the same request, which nobody was told of.
	ordered := *r
	ordered.Ordered = r.Ordered || r.Bucket.Properties[notify.Property] != ""
	done, err := s.namedStore.Delete(ctx, &ordered)
	if err == nil {
		err = s.tell(ctx, r.Bucket, notify.Removed(r, done))
	}
	return done, err
}

// webhookMetrics shows what the sender does to Prometheus. Its label is what the operator has named.
type webhookMetrics struct{ sender *notify.Sender }

func webhookDesc(name, help string) *prometheus.Desc {
	return prometheus.NewDesc(name, help, []string{"webhook"}, nil)
}

func sentDesc() *prometheus.Desc {
	return webhookDesc("ais_events_sent_total", "Events that a webhook has taken from this node.")
}

func failedDesc() *prometheus.Desc {
	return webhookDesc("ais_events_failed_total", "Attempts to tell a webhook of an event that failed; each is made again.")
}

func waitingDesc() *prometheus.Desc {
	return webhookDesc("ais_events_waiting", "Events that a webhook has not taken, when this node tried last; all nodes but the primary have old figures.")
}

// Describe implements prometheus.Collector.
func (webhookMetrics) Describe(ch chan<- *prometheus.Desc) {
	ch <- sentDesc()
	ch <- failedDesc()
	ch <- waitingDesc()
}

// Collect implements prometheus.Collector.
func (m webhookMetrics) Collect(ch chan<- prometheus.Metric) {
	m.sender.Each(func(webhook string, c *notify.Counts) {
		ch <- prometheus.MustNewConstMetric(sentDesc(), prometheus.CounterValue, float64(c.Sent.Load()), webhook)
		ch <- prometheus.MustNewConstMetric(failedDesc(), prometheus.CounterValue, float64(c.Failed.Load()), webhook)
		ch <- prometheus.MustNewConstMetric(waitingDesc(), prometheus.GaugeValue, float64(c.Waiting.Load()), webhook)
	})
}
