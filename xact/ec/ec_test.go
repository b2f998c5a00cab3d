package ec

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/test/jobtest"
	"github.com/ais/ais/xact/convert"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/pack"
	"github.com/ais/ais/xact/rebuild"
)

// targets has idle volumes in every bucket. It records the plans that it is asked for, and finds nothing for them.
type targets struct {
	pack.Sets
	pack.Home
	mu    sync.Mutex
	plans map[string]int
}

func (*targets) NewSet(data, parity int) ais.SetID { return ais.MakeSetID(1, data, parity) }

func (*targets) Packable(ais.BucketID, time.Duration) (int, int64) { return 1, 1 << 30 }

func (s *targets) Pack(_ context.Context, r job.PackRequest) (job.PackPlan, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.plans[fmt.Sprint(uint64(r.Bucket), r.All)]++
	return job.PackPlan{}, nil
}

// setUp returns three targets with one bucket of copies and some of ec=2+1.
func setUp(t *testing.T, coded int) (r *jobtest.Rig, s *targets, k job.Kind, ids []ais.BucketID) {
	r, s = jobtest.New(t, 3), &targets{plans: map[string]int{}}
	r.CreateBucket("plain", nil)
	for i := range coded {
		ids = append(ids, r.Apply(control.BucketCreate{Bucket: ais.Bucket{Name: fmt.Sprint("coded", i), Policy: control.FullPolicy("ec=2+1")}}).Bucket.ID)
	}
	return r, s, New(Needs{Convert: convert.Needs{Coder: pack.Coder{Sets: s, Home: s}}, Volumes: s}), ids
}

func TestEveryCodedBucketGetsItsTurn(t *testing.T) {
	r, _, k, want := setUp(t, candidatesMax+4)
	var got []ais.BucketID
	for second := range int64(2) {
		found := k.Detect(r.Env, time.Unix(second, 0))
		if len(found) != candidatesMax {
			t.Fatalf("got %d candidates, want %d", len(found), candidatesMax)
		}
		for _, c := range found {
			got = append(got, c.Scope.Bucket)
		}
	}
	if slices.Sort(got); !slices.Equal(slices.Compact(got), want) {
		t.Errorf("got jobs for other buckets than %v", want)
	}
}

func TestOnlyARequestedJobTakesFreshVolumes(t *testing.T) {
	r, s, k, ids := setUp(t, 2)
	automatic := jobtest.On(ids[0])
	automatic.Parameters = k.Detect(r.Env, time.Now())[0].Parameters
	for _, x := range []control.Xaction{automatic, jobtest.On(0)} {
		if got := r.Run(k, x, ""); got.Stage != job.Done {
			t.Fatalf("got %+v", got)
		}
	}
	first, second := uint64(ids[0]), uint64(ids[1])
	if want := (map[string]int{fmt.Sprint(first, false): 3, fmt.Sprint(first, true): 3, fmt.Sprint(second, true): 3}); !reflect.DeepEqual(s.plans, want) {
		t.Errorf("got the plans %v, want %v", s.plans, want)
	}
}

func TestTheTotalIsWhatTheJobWillEncode(t *testing.T) {
	r, s, _, ids := setUp(t, 2)
	b, _ := r.Env.State.View().BucketByID(ids[0])
	copies := int64(r.Env.State.View().Copies(b))
	needs := Needs{Volumes: s, Convert: convert.Needs{Coder: pack.Coder{Sets: s, Home: s},
		Usage: func(context.Context, []*ais.Bucket) ([]ais.BucketUsage, error) {
			return []ais.BucketUsage{{Usage: ais.Usage{Bytes: 9 << 30}}}, nil
		},
		Coded: func(ais.BucketID) (map[ais.SetID]int64, error) { // on each of the three targets
			return map[ais.SetID]int64{ais.MakeSetID(1, 2, 1): copies << 30}, nil
		}}}
	k := New(needs)
	k.Routes = func(env *job.Env) []rpc.Route {
		return append(needs.routes(env), convert.New(needs.Convert).Routes(env)...)
	}
	automatic := jobtest.On(ids[0])
	automatic.Parameters = map[string]string{parameterCold: "true"}
	for want, x := range map[int64]control.Xaction{6 << 30: jobtest.On(ids[0]), 12 << 30: jobtest.On(0), 3 << 30 / copies: automatic} {
		if got := r.Run(k, x, ""); got.Stage != job.Done || got.Progress.BytesTotal != want {
			t.Errorf("got %+v, want a total of %d", got, want)
		}
	}
}

func TestPriorityGrowsWithTheWait(t *testing.T) {
	r, s, _, _ := setUp(t, 1)
	priority := func(waited time.Duration, pressed bool) int {
		k := New(Needs{Convert: convert.Needs{Coder: pack.Coder{Sets: s, Home: s}}, Volumes: s, Pressed: func() bool { return pressed },
			LongestIdle: func(_ ais.BucketID, idle time.Duration) time.Duration { return idle + waited }})
		return k.Detect(r.Env, time.Now())[0].Priority
	}
	for waited, want := range map[time.Duration]int{-time.Hour: 0, 0: 0, time.Hour: 4, 12 * time.Hour: 48, 1000 * time.Hour: 99} {
		if got := priority(waited, false); got != want {
			t.Errorf("after %v: got the priority %d, want %d", waited, got, want)
		}
	}
	if got := priority(0, true); got != 100 || got >= rebuild.Priority-ais.ShardsMax {
		t.Errorf("a filling main pool has the priority %d, want 100, which is below that of a rebuild", got)
	}
}

func TestOnlyAMainPoolHasInterimSetsMade(t *testing.T) {
	for _, pool := range []bool{false, true} {
		r, s, _, ids := setUp(t, 1)
		var interim atomic.Bool
		coder := pack.Coder{Sets: s, Home: s, Interim: func(_ context.Context, data, parity int, _ bool) (ais.SetID, error) {
			interim.Store(true)
			return s.NewSet(data, parity), nil
		}}
		runner := Needs{Convert: convert.Needs{Coder: coder}, Volumes: s}
		short := runner
		short.Pressed = func() bool { return pool }
		short.Overdrawn = func() bool { return !pool }
		found := short.detect(r.Env, time.Now())[0]
		if found.Parameters[job.ParameterUrgent] == "" || found.Priority != pressedPriority {
			t.Errorf("with a pool: %t: got %+v, want an urgent job", pool, found)
		}
		x := jobtest.On(ids[0])
		x.Parameters = found.Parameters
		if got := r.Run(New(runner), x, ""); got.Stage != job.Done || interim.Load() != pool {
			t.Errorf("with a pool: %t: got %+v, and interim sets: %t", pool, got, interim.Load())
		}
	}
}
