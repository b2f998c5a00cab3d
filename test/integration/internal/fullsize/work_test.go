package fullsize

import (
	"errors"
	"fmt"
	"syscall"
	"testing"
	"time"
)

// measureRestart stops the last node cleanly, and starts it at once.
func (c *cluster) measureRestart(t testing.TB, figures *column) {
	stop(syscall.SIGTERM, c.last())
	spent := c.measure(t, func() {
		c.measureStart(t, figures, syscall.SIGTERM)
		c.awaitInSync(t)
	})
	figures.add(row{name: "a restart until all is in sync, s", limit: onEvent}, spent.elapsed.Seconds())
	figures.add(row{name: "a restart until all is in sync, CPU s", limit: onEvent}, spent.cpu.Seconds())
}

// measureRequests leaves half of the objects.
func (c *cluster) measureRequests(t testing.TB, figures *column, o objects) {
	count := float64(o.count)
	spent := c.measure(t, func() { c.put(t, o) })
	figures.add(row{name: "a PUT, CPU ms", limit: steady}, spent.millisEach(count))
	spent = c.measure(t, func() { c.get(t, o) })
	figures.add(row{name: "a GET, CPU ms", limit: steady}, spent.millisEach(count))
	spent = c.measure(t, func() { c.deleteHalf(t, o) })
	figures.add(row{name: "a DELETE, CPU ms", limit: steady}, spent.millisEach(count/2))
}

// measureVacuum has the replicas of some objects vacuumed, of which half were deleted.
func (c *cluster) measureVacuum(t testing.TB, figures *column, o objects) {
	before := c.metrics(t, c.nodes...)
	spent := c.measure(t, func() { c.vacuumVolumes(t) })
	if c.metrics(t, c.nodes...).since(t, before, "ais_store_vacuumed_total") == 0 {
		t.Fatal("vacuum has removed no volume")
	}
	figures.add(row{name: "a record that vacuum handles, CPU ms", limit: steady}, spent.millisEach(float64(o.count*entryCopies)))
}

// measureCoding has all real objects coded.
func (c *cluster) measureCoding(t testing.TB, figures *column) {
	before := c.metrics(t, c.nodes...)
	var spent cost
	indexBytes := c.indexWrites(t, func() {
		spent = c.measure(t, func() { c.runJob(t, "ec", codedBucket) })
	})
	after := c.metrics(t, c.nodes...)
	sets := after.since(t, before, "ais_coded_sets_encoded_total")
	if sets == 0 {
		t.Fatal("the ec job has coded nothing")
	}
	figures.add(row{name: "a set that is coded, CPU ms", limit: steady}, spent.millisEach(sets))
	figures.add(row{name: "a set that is coded, KiB of index writes", limit: steady, floor: 4}, float64(indexBytes)/kib/sets)

	read := after.since(t, before, "ais_mountpath_read_bytes_total") / after.since(t, before, "ais_coded_encoded_bytes_total")
	figures.add(row{name: "bytes that the ec job reads for each that it codes", most: 2}, read)
}

// measureCodedDeletes deletes half of the objects that measureRequests has left, now that they are coded, and has their
// sets compacted.
func (c *cluster) measureCodedDeletes(t testing.TB, figures *column, o objects) {
	deleted := float64(o.count / 4)
	spent := c.measure(t, func() { c.deleteQuarter(t, o) })
	figures.add(row{name: "a DELETE of a coded object, CPU ms", limit: steady}, spent.millisEach(deleted))

	before := c.metrics(t, c.nodes...)
	spent = c.measure(t, func() {
		c.await(t, "a coded set to be freed", func() error {
			c.runJob(t, "vacuum", "")
			if c.metrics(t, c.nodes...).since(t, before, "ais_coded_shards_freed_total") == 0 {
				return errors.New("vacuum has freed no shard")
			}
			return nil
		})
	})
	figures.add(row{name: "vacuum of coded sets, CPU ms for each deleted object", limit: steady}, spent.millisEach(deleted))
	figures.add(row{name: "the same, KiB between nodes"}, float64(spent.traffic)/kib/deleted)
}

// measureCrash kills the last node, and writes objects that it has to fetch when it returns.
func (c *cluster) measureCrash(t testing.TB, figures *column, missed objects) {
	stop(syscall.SIGKILL, c.last())
	c.put(t, missed)
	var starting time.Duration
	spent := c.measure(t, func() {
		c.measureStart(t, figures, syscall.SIGKILL)
		starting = c.last().cpu(t)
		c.awaitSettled(t)
	})
	spent.cpu -= starting
	c.awaitInSync(t)
	records := float64(missed.count*entryCopies) / float64(len(c.nodes))
	figures.add(row{name: "a record that repair handles, CPU ms with the return", limit: steady}, spent.millisEach(records))
}

// measureRounds measures a cluster of six whose keys begin with numbers below spread.
func (c *cluster) measureRounds(t testing.TB, figures *column, spread int) {
	c.awaitInSync(t)
	c.sparePrimary(t)
	c.addFiles(t, figures)
	for round := range *rounds {
		c.awaitCalm(t)
		c.measureRestart(t, figures)
		c.awaitCalm(t)
		c.measureSurveys(t, figures)
		c.measureProbes(t, figures)
		c.measureHeap(t, figures)
		progress(t, "measured a restart and the idle cluster")

		o := objects{name: fmt.Sprint("round", round), count: 2000, size: 16 * kib, spread: spread}
		c.measureRequests(t, figures, o)
		c.measureVacuum(t, figures, o)
		c.measureCoding(t, figures)
		c.measureCodedDeletes(t, figures, o)
		progress(t, "measured requests and jobs")
		c.measureCrash(t, figures, objects{name: fmt.Sprint("missed", round), count: 1000, size: 100, spread: spread})
		progress(t, "finished round %d", round+1)
	}
}
