package powercut

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/minio/minio-go/v7"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/test/hdd"
	"github.com/ais/ais/test/testsize"
)

// startFlushes is about how many flushes a start takes.
const startFlushes = 120

// TestPowerCutsDuringWrites cuts the power while a server takes PUTs, deletes and uploads, and vacuums and codes.
func TestPowerCutsDuringWrites(t *testing.T) {
	for _, disks := range []int{1, 4} {
		for _, filesystem := range []hdd.Filesystem{hdd.Ext4, hdd.XFS, hdd.Btrfs} {
			t.Run(fmt.Sprint(filesystem, "-", disks), func(t *testing.T) {
				t.Parallel()
				cutWrites(newServer(t, filesystem, disks))
			})
		}
	}
}

func cutWrites(s *server) {
	t := s.t
	s.start()
	_, err := s.rest.ChangeConfig(t.Context(), api.SettingsChange{
		"volume.size": new("16MiB"), "ec.idle": new("1s"), "ec.arrival_size": new("2MiB"), "vacuum.copy_time": new("0s")})
	must(t, err)
	policy := "copies=1"
	if len(s.disks) == 4 {
		policy = "ec=2+2"
	}
	_, err = s.rest.CreateBucket(t.Context(), api.BucketCreate{Name: bucket, Policy: policy})
	must(t, err)
	for _, d := range s.disks {
		d.Sync(t) // so a server without syncs fails at its objects, not at its identity
	}

	l := &load{server: s, work: expectedWork(len(s.disks))}
	small := []step{l.writer().writeSmall, l.writer().writeSmall, l.writer().writeSmall, l.writer().writeSmall}
	uploader := l.writer()
	large := []step{l.writer().writeLarge, l.writer().writeLarge, uploader.writeParts}
	must(t, uploader.writeParts(t.Context())) // the first cut may come before another upload has ended
	for round := range testsize.Pick(2, 24) {
		switch round % 3 {
		case 0:
			l.cut("during large writes", large, 4+s.random.IntN(8))
		case 1:
			l.cut("during small writes", small, 30+s.random.IntN(200))
		case 2:
			l.cut("during writes of all sizes", slices.Concat(small, large), 30+s.random.IntN(200))
		}
		if round%4 == 1 {
			s.launch()
			at := 1 + s.random.IntN(startFlushes)
			s.cut("during its recovery", func(flushes int) bool { return flushes >= at || s.ready() })
		}
		s.start()
		for _, w := range l.writers {
			must(t, w.verify(t.Context()))
		}
		s.inspect()
	}
	t.Logf("%d requests were acknowledged, beside this work: %v", l.acked.Load(), l.work)
	for name, count := range l.work {
		if count == 0 {
			t.Errorf("%s has stayed 0, so no cut has met that work", name)
		}
	}
}

// expectedWork names the counters of what a server must do among the writes. Only the full size fills volumes for certain.
func expectedWork(disks int) map[string]float64 {
	work := map[string]float64{}
	full := testsize.Pick(false, true)
	if full {
		work["ais_store_vacuumed_total"] = 0
	}
	if disks > 1 {
		work["ais_coded_sets_striped_total"] = 0
	}
	if disks > 1 && full {
		work["ais_coded_sets_encoded_total"] = 0
	}
	return work
}

// step is one change by a writer.
type step func(context.Context) error

// load is the writers of a server.
type load struct {
	server  *server
	writers []*writer
	acked   atomic.Int64
	work    map[string]float64 // counters that must rise, summed over the starts
}

func (l *load) writer() *writer {
	w := &writer{s3: l.server.s3, prefix: fmt.Sprint(len(l.writers), "/"), random: rand.New(rand.NewPCG(l.server.random.Uint64(), 0)),
		acked: &l.acked, possible: map[string][]value{}}
	l.writers = append(l.writers, w)
	return w
}

// cut repeats some steps at once until so many requests are acknowledged. It then starts jobs, and cuts the power a few flushes later.
func (l *load) cut(during string, steps []step, requests int) {
	s := l.server
	goal := l.acked.Load() + int64(requests)
	ctx, stop := context.WithCancel(s.t.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	for _, step := range steps {
		running.Go(func() { l.repeat(ctx, step) })
	}
	s.await("the server takes writes", func() bool { return l.acked.Load() >= goal || s.t.Failed() })
	for name := range l.work {
		l.work[name] += s.metric(name)
	}
	s.startJob(api.XactionStart{Kind: "vacuum"})
	if len(s.disks) > 1 {
		s.startJob(api.XactionStart{Kind: "ec"})
	}
	at := 1 + s.random.IntN(100)
	limit := l.acked.Load() + int64(2*at) // for a server that acknowledges without flushes
	s.cut(during, func(flushes int) bool { return flushes >= at || l.acked.Load() >= limit || s.t.Failed() })
}

// repeat stops with the power, because each further request would add a value that the check must accept.
func (l *load) repeat(ctx context.Context, step step) {
	for {
		err := step(ctx)
		if l.server.killed.Load() || ctx.Err() != nil {
			return
		}
		if err != nil && minio.ToErrorResponse(err).StatusCode != http.StatusServiceUnavailable {
			l.server.t.Error("a request has failed before the cut:", err)
			return
		}
	}
}
