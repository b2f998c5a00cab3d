//go:build simulation

package thrash_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais/api/client"
)

func withIndexDir(h *home) { h.indexDir = true }

func TestSimulatedNodeIsDownWhileItsIndexDeviceHangs(t *testing.T) {
	atHome(t, 3, 2, "copies=2", func(t *testing.T, h *home) {
		const keys = 20
		last := h.nodes[2]
		state := func() string {
			cluster, err := h.Cluster(t.Context())
			check(t, err)
			return cluster.Nodes[slices.IndexFunc(cluster.Nodes, func(n client.Node) bool { return n.ID == last })].State
		}
		putAll := func() {
			for i := range keys {
				check(t, h.put(fmt.Sprint(i), 100))
			}
		}
		h.set("cluster.out_after", "3m")
		device := h.spindles[len(h.spindles)-1]
		responds := make(chan struct{})
		device.change(func() { device.held = responds })
		putAll() // the next flush of the indexes hangs
		pass(2 * time.Minute)
		if got := state(); got != "down" {
			t.Fatalf("the node is %s while its index device hangs, want down", got)
		}
		putAll()

		pass(4 * time.Minute) // a paused disk would have failed by now
		close(responds)
		pass(2 * time.Minute)
		if got := state(); got != "alive" {
			t.Fatalf("the node is %s although its index device responds, want alive", got)
		}
		for i := range keys {
			check(t, h.get(fmt.Sprint(i)))
		}
		if strings.Contains(h.scrape(), "ais_mountpath_verdicts_total{") {
			t.Error("a disk was paused, disabled or found slow")
		}
	}, withIndexDir)
}

func TestSimulatedIndexDeviceSleepsAndSpinsUp(t *testing.T) {
	atHome(t, 2, 1, "copies=2", func(t *testing.T, h *home) {
		h.fallAsleep()
		before, err := h.Cluster(t.Context())
		check(t, err)
		check(t, h.put("key", 100))
		h.fallAsleep()
		after, err := h.Cluster(t.Context())
		check(t, err)
		if after.Map.Version != before.Map.Version {
			t.Errorf("the cluster map has changed from version %d to %d", before.Map.Version, after.Map.Version)
		}
	}, withIndexDir)
}
