package integration

import (
	"testing"
	"time"

	"github.com/ais/ais/test/prereq"
)

// These benchmarks hold every limit that depends on the speed of the machine. Run them on an idle one.

const (
	// timingLease is the shortest lease that a cluster accepts.
	timingLease = "2s"
	// residentMiB limits a node's resident set, whatever clients do.
	residentMiB = 400
)

// defaultBounds apply to the waits of the harness in every benchmark that sets no limit of its own for them.
func defaultBounds() []bound {
	return []bound{
		atMost("ready-s", 30), atMost("drain-s", 30), atMost("agree-s", 30),
		atMost("job-start-s", 20), atMost("job-s", 120), atLeast("buckets", bucketsLeast),
	}
}

func BenchmarkTimingKillPrimary(b *testing.B) {
	measure(b, killPrimary, atMost("failover-s", 20),
		bound{figure: "failover-s", percentile: 50, limit: 1.5},
		bound{figure: "failover-s", percentile: 99, limit: 3})
}

func BenchmarkTimingStopPrimary(b *testing.B) {
	measure(b, stopPrimary, atMost("failover-s", 3), atMost("primary-changes", 0))
}

// Failover takes longer than after a kill: a node that still hears the primary waits until that steps down.
func BenchmarkTimingPartition(b *testing.B) {
	// Replicas receive the commit watermark once a second. After this time each must serve the object alone.
	const watermarkMax = 2 * time.Second
	measure(b, func(t testing.TB) { partitionPrimary(t, watermarkMax) },
		atMost("failover-s", 5), atMost("majority-read-s", 5), atMost("refused-reads", 0), atMost("refusal-s", 30),
		atMost("heal-s", 15), atMost("primary-changes", 0), atMost("flap-heal-s", 20), atMost("flap-write-s", 15))
}

// The survivor drains for up to 3 s and then waits out a lease of 6 s, in which the lost nodes might still serve.
func BenchmarkTimingForceNew(b *testing.B) {
	forced := atMost("forced-s", 15)
	b.Run("online", func(b *testing.B) { measure(b, forceOnline, forced, atMost("accepted-s", 5)) })
	b.Run("offline", func(b *testing.B) { measure(b, forceOffline, forced) })
}

func BenchmarkTimingPublication(b *testing.B) {
	measure(b, publishMaps, atMost("published-s", 2), atMost("agree-s", 60))
}

func BenchmarkTimingLife(b *testing.B) {
	measure(b, func(t testing.TB) {
		f := startFleet(t, 3)
		f.awaitVoters(hangMax, f.nodes[0], 3)
		seenOnAll(t, f)
		leaveGracefully(t, f)
	}, atMost("visible-s", 5), atMost("leave-s", 2))
}

func BenchmarkTimingObjects(b *testing.B) {
	measure(b, func(t testing.TB) { outliveNodes(t, timingLease) },
		atMost("100-objects-s", 30), atMost("writes-resume-s", 20), atMost("settle-s", 30), atMost("proven-s", 60))
}

func BenchmarkTimingJobs(b *testing.B) {
	measure(b, func(t testing.TB) { disturbJobs(t, timingLease) }, atMost("job-after-failover-s", 5))
}

// A failover must end while the proxy still holds the reads that wait for it.
func BenchmarkTimingCoded(b *testing.B) {
	measure(b, func(t testing.TB) { damageCodedSets(t, timingLease) }, atMost("refused-reads", 0))
}

func BenchmarkTimingRollingRestart(b *testing.B) {
	measure(b, restartRolling, atMost("100-requests-s", 30))
}

func BenchmarkTimingUpgrade(b *testing.B) {
	measure(b, upgradeToNext, atMost("level-s", 10))
}

func BenchmarkTimingRoom(b *testing.B) {
	prereq.Root(b, "to mount a tmpfs")
	measure(b, copyWithoutRoom, atMost("put-s", 5))
}

func BenchmarkTimingKill(b *testing.B) {
	limit := 45 * time.Second
	if long() {
		limit = 10 * time.Minute // each life checks 13 times the keys
	}
	measure(b, killUnderLoad, atMost("20th-life-s", limit.Seconds()), atLeast("requests/life", 10))
}

func BenchmarkTimingWebhook(b *testing.B) {
	measure(b, notifyAfterCrash, atMost("configured-s", 5), atMost("delivered-s", 20))
}

func BenchmarkTimingConnections(b *testing.B) {
	measure(b, holdConnections, atMost("100-requests-s", 10), atMost("slow-headers-s", 50), atMost("peak-MiB", residentMiB))
}

func BenchmarkTimingUploadMemory(b *testing.B) {
	measure(b, func(t testing.TB) { uploadConcurrently(t, 48<<20) }, atMost("peak-MiB", residentMiB))
}

func BenchmarkTimingBadPeerMemory(b *testing.B) {
	measure(b, func(t testing.TB) {
		f := startFleet(t, 3)
		f.awaitVoters(hangMax, f.nodes[0], 3)
		attackGossip(t, f, f.nodes[1])
		forgeJoins(t, f, f.nodes[1])
	}, atMost("growth-MiB", 128))
}
