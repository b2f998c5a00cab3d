package discovery

import (
	"context"
	"crypto/rand"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"reflect"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/sockets"
	"github.com/ais/ais/internal/transport/join"
)

func TestAsk(t *testing.T) {
	secret, err := join.NewSecret("a secret of some length")
	if err != nil {
		t.Fatal(err)
	}
	wrong, err := join.NewSecret("another secret of some length")
	if err != nil {
		t.Fatal(err)
	}
	status := Status{Node: 1, Cluster: 2, Phase: Accepted, Roles: ais.RoleProxy, Bootstrap: []string{"a:1"}, RootKey: "k",
		Epoch: 3, ClusterAddress: "a:2", GossipAddress: "a:3"}
	current := Responder(func() Status { return status })
	for _, c := range []struct {
		name                 string
		answer               func(context.Context, []byte) ([]byte, bool)
		serverTLS, preferTLS bool
		secret               join.Secret
		want                 Status
		denied               bool
	}{
		{name: "HTTP", answer: current, secret: secret, want: status},
		{name: "HTTPS", answer: current, serverTLS: true, preferTLS: true, secret: secret, want: status},
		{name: "HTTP after HTTPS", answer: current, preferTLS: true, secret: secret, want: status},
		{name: "HTTPS after HTTP", answer: current, serverTLS: true, secret: secret, want: status},
		{name: "the release", secret: secret, want: Status{Phase: Member}},
		{name: "wrong secret", answer: current, serverTLS: true, secret: wrong, denied: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			server, err := join.NewServer(join.Options{Secret: secret, Random: rand.Reader, Logger: slog.New(slog.DiscardHandler), Answer: c.answer,
				Admit: func(context.Context, string, []byte) ([]byte, error) { return nil, ais.Errorf(ais.Invalid, "not JSON") }})
			if err != nil {
				t.Fatal(err)
			}
			port := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				body, _ := io.ReadAll(r.Body)
				code, reply := server.Handle(r.Context(), 1, "test", body)
				w.WriteHeader(code)
				_, _ = w.Write(reply)
			}))
			port.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelDebug)
			if c.serverTLS {
				port.StartTLS()
			} else {
				port.Start()
			}
			defer port.Close()
			got := NewClient(sockets.OS(), func() (join.Secret, error) { return c.secret, nil }, c.preferTLS).Ask(t.Context(), port.Listener.Addr().String())
			if !reflect.DeepEqual(got.Status, c.want) || (got.Err != nil) != c.denied || c.denied && !ais.IsKind(got.Err, ais.Denied) {
				t.Errorf("got %+v, want %+v, denied: %t", got, c.want, c.denied)
			}
			if n := server.Counts().Admitted; n != 0 {
				t.Errorf("the question counts as %d joins", n)
			}
		})
	}
}

func TestFinderSearchesOnlyWhileMembersAreMissing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		peer := Status{Node: 2, Cluster: 7, Phase: Member}
		var missing atomic.Bool
		var searches, hints atomic.Int32
		f := &Finder{Self: 1, Cluster: 7, Missing: missing.Load, Found: func(Status) { hints.Add(1) },
			Ask: func(context.Context) []Answer {
				searches.Add(1)
				return []Answer{
					{Address: "self", Status: Status{Node: 1, Cluster: 7, Phase: Member}},
					{Address: "peer", Status: peer},
					{Address: "other cluster", Status: Status{Node: 3, Cluster: 8, Phase: Member}},
					{Address: "not joined", Status: Status{Node: 4, Cluster: 7, Phase: Accepted}},
					{Address: "release", Status: Status{Phase: Member}},
				}
			}}
		go func() { _ = f.Run(t.Context()) }()
		<-time.After(time.Minute + time.Second)
		if n := searches.Load(); n != 0 {
			t.Errorf("%d searches while no member is missing", n)
		}
		missing.Store(true)
		<-time.After(time.Minute) // searches after 1, 5, 13, 29 and 59 seconds
		if searches.Load() != 5 || hints.Load() != 5 || !reflect.DeepEqual(f.Members(), []Status{peer}) {
			t.Errorf("got %d searches, %d hints and %+v; want 5, 5 and the peer", searches.Load(), hints.Load(), f.Members())
		}
	})
}
