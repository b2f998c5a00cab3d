package node

import (
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktest"
)

func TestNodeThatReadsItsDisksIsToldFromAStoppedOne(t *testing.T) {
	t.Parallel()
	founder, other := listedPair(t)
	second := launch(t, other, discarded())
	r := start(t, founder)
	defer r.stop()
	second.awaitReady()
	c, err := r.client.Cluster(t.Context())
	mustSucceed(t, err)
	id := c.Nodes[slices.IndexFunc(c.Nodes, func(n api.Node) bool { return n.Addresses.Public == other.Listen })].ID
	askForMap := func() error { return r.client.DecodeMap(t.Context(), id, new(cmap.Map)) }
	second.stop()
	if err := askForMap(); err == nil || ais.IsKind(err, ais.StaleMap) {
		t.Errorf("stopped: got %v, want an error of another kind than StaleMap", err)
	}

	m := realMachine()
	released := make(chan struct{})
	m.FS = disktest.NewFaulty(m.FS, func(op disk.Op) error {
		if strings.HasPrefix(op.Name, other.Mountpaths[0]) {
			<-released
		}
		return nil
	})
	second = launch(t, other, Surroundings{Log: slog.New(slog.DiscardHandler), Machine: m})
	defer second.stop()
	release := sync.OnceFunc(func() { close(released) })
	defer release()
	cacheEventually(t, "the health check passes", func() error {
		if status, body := second.admin("/healthz"); status != http.StatusOK {
			return ais.Errorf(ais.Unavailable, "%d %s", status, body)
		}
		return nil
	})
	if err := askForMap(); !ais.IsKind(err, ais.StaleMap) {
		t.Errorf("starting: got %v, want kind StaleMap", err)
	}
	release()
	second.awaitReady()
	mustSucceed(t, askForMap())
}
