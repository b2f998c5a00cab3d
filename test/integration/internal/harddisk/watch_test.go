package harddisk

import (
	"context"
	"fmt"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ais/ais/test/hdd"
)

const (
	readingInterval = 50 * time.Millisecond
	silenceLimit    = 20 * time.Second // the wait for the first write
	noiseBytes      = mib              // more than probes and a new store write
)

// incidentalBytes is more than a receiver writes before and after the data of a repair: claims, and objects that clients read.
func incidentalBytes() int64 { return max(noiseBytes, int64(*diskMiB)*mib/32) }

// reading is the state of a repair at one moment. Taking it costs the nodes nothing.
type reading struct {
	time              time.Time
	disks             []hdd.Counts // in the order of server.disks
	all               hdd.Counts
	received          int64 // bytes written to the receiving disks
	answered, refused int64 // requests of the clients
	cpu               cpuTicks
}

// course is how a repair went.
type course struct {
	start, firstWrite, end reading
	restoredBytes          int64
	steadyFrom, steadyTo   reading // when a tenth of the bytes was written, and when nine tenths were
}

// sustained returns the restored bytes, and the clients' requests, in each second of the steady part.
func (c course) sustained() (bytes, requests float64) {
	seconds := c.steadyTo.time.Sub(c.steadyFrom.time).Seconds()
	part := float64(c.steadyTo.received-c.steadyFrom.received) / float64(c.end.received-c.start.received)
	return part * float64(c.restoredBytes) / seconds, float64(c.steadyTo.answered-c.steadyFrom.answered) / seconds
}

// watcher follows a repair.
type watcher struct {
	*cluster
	receivers []*hdd.Disk
	clients   *load
}

// follow causes a repair, and follows it to its last write or to the time limit.
func (w watcher) follow(t testing.TB, cause func()) course {
	held := w.metrics(t)
	first := w.read(t)
	hasData := func(r reading) bool { return r.received > first.received+incidentalBytes() }
	stop := w.record(t, first)
	defer stop()

	cause()
	caused := w.read(t)
	await(t, "the repair to write", func() bool { return hasData(w.read(t)) || time.Since(caused.time) > silenceLimit })
	finished := w.awaitEnd(t)
	restored := w.metrics(t).restoredSince(held)
	readings := stop()
	last := readings[len(readings)-1]
	if *timeline {
		printTimeline(t, readings, caused.time)
	}

	c := course{start: caused, firstWrite: caused, end: last}
	if hasData(last) {
		begun := slices.IndexFunc(readings, hasData)
		c.firstWrite = readings[begun-1]
	}
	if c.firstWrite.time.Before(caused.time) {
		c.start = c.firstWrite
	}
	if finished && hasData(last) {
		c.end = readings[slices.IndexFunc(readings, func(r reading) bool { return r.received+incidentalBytes() > last.received })]
	}
	// The metrics can count bytes that have yet to reach a disk, and those that went to other disks.
	c.restoredBytes = min(restored, c.end.received-c.start.received)
	c.steadyFrom = c.afterTenths(readings, 1)
	c.steadyTo = c.afterTenths(readings, 9)
	return c
}

// afterTenths returns the first reading by which the receivers had written a part of their bytes.
func (c course) afterTenths(readings []reading, tenths int64) reading {
	wanted := c.start.received + (c.end.received-c.start.received)*tenths/10
	return readings[slices.IndexFunc(readings, func(r reading) bool { return r.received >= wanted })]
}

// record takes readings until stop is called.
func (w watcher) record(t testing.TB, first reading) (stop func() []reading) {
	readings := []reading{first}
	var stopped atomic.Bool
	var recorder sync.WaitGroup
	recorder.Go(func() {
		for !stopped.Load() {
			<-time.After(readingInterval)
			readings = append(readings, w.read(t))
		}
	})
	return func() []reading {
		stopped.Store(true)
		recorder.Wait()
		return readings
	}
}

// awaitEnd reports whether the repair has ended within the time limit.
func (w watcher) awaitEnd(t testing.TB) bool {
	ctx, cancel := context.WithTimeout(t.Context(), *repairLimit)
	defer cancel()
	err := w.settle(ctx)
	if ctx.Err() != nil {
		return false
	}
	must(t, err)
	return true
}

func (w watcher) read(t testing.TB) reading {
	r := reading{answered: w.clients.answered.Load(), refused: w.refused.Load(), cpu: readCPU(t), time: time.Now()}
	for _, d := range w.disks() {
		counts := w.rack.Counts(t, d)
		r.disks = append(r.disks, counts)
		r.all = r.all.Plus(counts)
		if slices.Contains(w.receivers, d) {
			r.received += counts.WrittenBytes
		}
	}
	return r
}

// cpuTicks is the time that all cores of the machine have spent.
type cpuTicks struct{ busy, idle int64 }

func readCPU(t testing.TB) cpuTicks {
	text, err := os.ReadFile("/proc/stat")
	must(t, err)
	var user, nice, system, idle, ioWait, irq, softIRQ, stolen int64
	_, err = fmt.Sscanf(string(text), "cpu %d %d %d %d %d %d %d %d", &user, &nice, &system, &idle, &ioWait, &irq, &softIRQ, &stolen)
	must(t, err)
	return cpuTicks{busy: user + nice + system + irq + softIRQ + stolen, idle: idle + ioWait}
}

func (c cpuTicks) percentSince(earlier cpuTicks) float64 {
	busy := c.busy - earlier.busy
	return 100 * float64(busy) / float64(busy+c.idle-earlier.idle)
}
