package kms

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/seal"
)

// rig is a control state, and a service with all keys but those that end in "typo". A wrapping is "VERSION:SEED". Its time is simulated.
type rig struct {
	t     *testing.T
	state *control.Memory

	sealed, hung, revoked atomic.Bool
	version, unwraps      atomic.Int32
	expiry                atomic.Int64 // Unix time; 0 for none
	throttled             atomic.Bool  // one call in five seconds passes
	lastCall              atomic.Int64 // the number of its five seconds
}

func withRig(t *testing.T, test func(*rig)) {
	synctest.Test(t, func(t *testing.T) {
		r := &rig{t: t, state: control.NewMemory(control.NewView())}
		r.apply(control.ClusterInit{Cluster: 7})
		r.apply(control.NodeJoin{Node: cmap.Node{ID: 1, Seat: 1, Epoch: 1, Roles: ais.RoleProxy, Versions: cmap.Versions{Command: control.Level}}})
		r.apply(control.ClusterLevel{Level: control.Level})
		r.apply(control.ConfigSet{Values: map[string]string{"s3.vault_key": "main"}})
		test(r)
	})
}

func (r *rig) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *rig) apply(c control.Command) {
	_, _, err := r.state.Propose(r.t.Context(), c)
	r.must(err)
}

func (r *rig) start(s Service) *Keys {
	began := time.Now()
	k := New(Config{State: r.state, Service: s, Now: func() ais.Instant { return ais.Instant(time.Since(began)) }, Log: slog.New(slog.DiscardHandler)})
	var running sync.WaitGroup
	running.Go(func() { _ = k.Run(r.t.Context()) })
	running.Go(func() { k.FollowRotations(r.t.Context()) })
	r.t.Cleanup(running.Wait)
	synctest.Wait()
	return k
}

func (r *rig) pass(d time.Duration) {
	r.must(flow.Sleep(r.t.Context(), d))
	synctest.Wait()
}

// write seals a text, and returns a function that opens it on a node.
func (r *rig) write(k *Keys, name string) (read func(*Keys) error) {
	r.t.Helper()
	number, key, err := k.Newest(name)
	r.must(err)
	sealed, err := key.Seal(rand.Reader, "test", []byte("text"))
	r.must(err)
	return func(k *Keys) error {
		key, err := k.Root(number)
		if err == nil {
			_, err = key.Open("test", sealed)
		}
		return err
	}
}

func (r *rig) want(err error, kind ais.Kind, noun ais.Noun) {
	r.t.Helper()
	if !ais.IsKind(err, kind) || ais.NounOf(err) != noun {
		r.t.Fatalf("got %v, want kind %s and noun %s", err, kind, noun)
	}
}

func (r *rig) Renew(ctx context.Context) (time.Duration, error) {
	if r.hung.Load() {
		<-ctx.Done()
	}
	if r.sealed.Load() {
		return 0, errors.New("sealed")
	}
	if now := time.Now().Unix() / 5; r.throttled.Load() && r.lastCall.Swap(now) == now {
		return 0, ais.Errorf(ais.Exhausted, "rate limit quota exceeded")
	}
	return 0, ctx.Err()
}

func (r *rig) Expiry() time.Time {
	if end := r.expiry.Load(); end != 0 {
		return time.Unix(end, 0)
	}
	return time.Time{}
}

func (r *rig) Generate(ctx context.Context, name string) (string, error) {
	if strings.HasSuffix(name, "typo") {
		return "", ais.Errorf(ais.NotFound, "no such key")
	}
	return "0:" + rand.Text(), flow.Sleep(ctx, time.Millisecond)
}

func (r *rig) Unwrap(ctx context.Context, name, wrapped string) (*seal.Key, error) {
	r.unwraps.Add(1)
	if _, err := r.Renew(ctx); err != nil {
		return nil, err
	}
	if r.revoked.Load() && name == "main" {
		return nil, ais.Errorf(ais.Denied, "revoked")
	}
	sum := sha256.Sum256([]byte(wrapped[1:]))
	return seal.New(sum[:])
}

func (r *rig) Rewrap(ctx context.Context, _, wrapped string) (string, int, error) {
	if _, err := r.Renew(ctx); err != nil {
		return "", 0, err
	}
	version := int(r.version.Load())
	return fmt.Sprint(version, wrapped[1:]), version, nil
}

func TestFirstWritesShareOneRootKey(t *testing.T) {
	withRig(t, func(r *rig) {
		nodes := []*Keys{r.start(r), r.start(r)}
		r.must(errors.Join(flow.Map(100, flow.Unlimited, func(i int) error {
			_, _, err := nodes[i%2].Newest("main")
			return err
		})...))
		r.must(r.write(nodes[0], "arn:aws:kms:main")(nodes[1]))
		if roots := r.state.View().KMSRoots(); len(roots) != 1 || r.unwraps.Load() != 2 {
			t.Errorf("got %v and %d calls, want one key and one call for each node", roots, r.unwraps.Load())
		}
	})
}

func TestMistypedNamesLeaveNothing(t *testing.T) {
	withRig(t, func(r *rig) {
		k := r.start(r)
		for _, name := range []string{"typo", "", "..", "a/b", "a?b", "main\n", strings.Repeat("a", 129)} {
			_, _, err := k.Newest(name)
			r.want(err, ais.Invalid, Noun)
		}
		r.pass(2 * keyLife)
		if roots := r.state.View().KMSRoots(); roots != nil || k.Notes() != nil {
			t.Errorf("got the keys %v and the notes %q", roots, k.Notes())
		}
	})
}

func TestKeyInUseCostsTwoCallsInFiveMinutes(t *testing.T) {
	withRig(t, func(r *rig) {
		k := r.start(r)
		read := r.write(k, "main")
		for range 6 {
			for range 300 {
				r.must(read(k))
				r.pass(time.Second)
			}
			if calls := r.unwraps.Swap(0); calls < 1 || calls > 2 {
				t.Errorf("got %d calls in five minutes", calls)
			}
		}
	})
}

func TestRevocationEndsReadsOfThatKey(t *testing.T) {
	withRig(t, func(r *rig) {
		busy, idle := r.start(r), r.start(r)
		read, readOther := r.write(idle, "main"), r.write(idle, "other")
		r.must(read(busy))
		r.revoked.Store(true)
		r.pass(refreshAfter)
		r.must(read(busy))
		synctest.Wait()
		r.want(read(busy), ais.Denied, Noun)
		r.pass(5*time.Minute - refreshAfter)
		r.want(read(idle), ais.Denied, Noun)
		r.must(readOther(idle))
		if notes := fmt.Sprint(idle.Notes()); !strings.Contains(notes, "revoked") || idle.Outage() != "" {
			t.Errorf("got the notes %s and the outage %q", notes, idle.Outage())
		}
		r.revoked.Store(false)
		r.pass(retryAfter)
		r.must(read(idle))
	})
}

func TestOutageDelaysNoRequestAndExtendsNoKey(t *testing.T) {
	withRig(t, func(r *rig) {
		for _, fault := range []*atomic.Bool{&r.sealed, &r.hung} {
			k := r.start(r)
			read := r.write(k, "main")
			fault.Store(true)
			began := time.Now()
			for range 300 {
				r.must(read(k))
				r.pass(time.Second)
			}
			r.want(read(k), ais.Unavailable, ais.NounBackend)
			if waited := time.Since(began) - 5*time.Minute; waited != 0 || k.Outage() == "" {
				t.Errorf("requests have waited %v, and the outage is %q", waited, k.Outage())
			}
			fault.Store(false)
			r.pass(callMax + retryAfter)
			r.must(read(k))
		}
	})
}

func TestFirstRequestsToAHungServiceWaitBriefly(t *testing.T) {
	withRig(t, func(r *rig) {
		read := r.write(r.start(r), "main")
		k := r.start(r)
		r.hung.Store(true)
		for _, want := range []time.Duration{waitMax, 0} {
			began := time.Now()
			r.want(read(k), ais.Unavailable, ais.NounBackend)
			if got := time.Since(began); got != want {
				t.Errorf("waited %v, want %v", got, want)
			}
			r.pass(callMax)
		}
	})
}

func TestNodeWithoutSettingsRefuses(t *testing.T) {
	withRig(t, func(r *rig) {
		k := r.start(nil)
		_, _, err := k.Newest("main")
		r.want(err, ais.Unavailable, ais.NounBackend)
		r.want(r.write(r.start(r), "main")(k), ais.Unavailable, ais.NounBackend)
		if !strings.Contains(k.Outage(), "vault-address") {
			t.Errorf("got the outage %q", k.Outage())
		}
	})
}

func TestRotations(t *testing.T) {
	withRig(t, func(r *rig) {
		k := r.start(r)
		read := r.write(k, "main")
		r.write(k, "other")
		wantVersions := func(want string) {
			t.Helper()
			got := ""
			for _, root := range r.state.View().KMSRoots() {
				got += root.Wrapped[:1]
			}
			if got != want {
				t.Errorf("the root keys have the versions %s, want %s", got, want)
			}
		}
		r.version.Store(1)
		r.revoked.Store(true)
		r.pass(rewrapEvery)
		wantVersions("01") // a wrapping that does not open replaces nothing

		r.revoked.Store(false)
		r.apply(control.RootPut{Root: control.Root{Number: 1, Wrapped: []byte("new-key")}})
		synctest.Wait()
		wantVersions("11")
		r.write(k, "main")
		wantVersions("110")
		r.must(read(k))
	})
}

func TestAPassThatMeetsAnOutageIsRepeated(t *testing.T) {
	withRig(t, func(r *rig) {
		r.write(r.start(r), "main")
		r.version.Store(1)
		r.sealed.Store(true) // no check has noticed it yet
		r.apply(control.RootPut{Root: control.Root{Number: 1, Wrapped: []byte("new-key")}})
		synctest.Wait()
		r.sealed.Store(false)
		r.pass(checkEvery)
		if got := r.state.View().KMSRoots()[0].Wrapped; got[0] != '1' {
			t.Errorf("got the wrapping %s, want one by version 1", got)
		}
	})
}

func TestMistypedNamesHideNoKeyThatHasObjects(t *testing.T) {
	withRig(t, func(r *rig) {
		read := r.write(r.start(r), "main")
		r.revoked.Store(true)
		k := r.start(r)
		r.want(read(k), ais.Denied, Noun)
		for i := range notesMax {
			_, _, err := k.Newest(fmt.Sprint(i, "typo"))
			r.want(err, ais.Invalid, Noun)
		}
		if notes := k.Notes(); len(notes) != notesMax || !strings.Contains(notes[0], "revoked") {
			t.Errorf("got the notes %q, want %d, and the revoked key first", notes, notesMax)
		}
	})
}

func TestRewrappingResumesUnderARateLimit(t *testing.T) {
	withRig(t, func(r *rig) {
		k := r.start(r)
		for i := range 30 {
			r.write(k, fmt.Sprint("key", i))
		}
		r.version.Store(1)
		r.throttled.Store(true)
		r.apply(control.RootPut{Root: control.Root{Number: 1, Wrapped: []byte("new-key")}})
		for range 60 {
			r.pass(time.Second)
			if notes := fmt.Sprint(k.Notes()); !strings.Contains(notes, "rate limit") || k.Outage() != "" {
				t.Fatalf("got the notes %s and the outage %q", notes, k.Outage())
			}
		}
		r.pass(15 * time.Minute)
		for _, root := range r.state.View().KMSRoots() {
			if root.Wrapped[0] != '1' {
				t.Errorf("%s is not rewrapped", root.Name)
			}
		}
		if notes := k.Notes(); notes != nil {
			t.Errorf("afterwards: got the notes %q", notes)
		}
	})
}

func TestANearExpiryIsAnnounced(t *testing.T) {
	withRig(t, func(r *rig) {
		k := r.start(r)
		r.expiry.Store(time.Now().Add(72 * time.Hour).Unix())
		if notes := fmt.Sprint(k.Notes()); !strings.Contains(notes, "expires at 2000-01-04 00:00 UTC") || !strings.Contains(notes, "-period") {
			t.Errorf("got the notes %s", notes)
		}
	})
}
