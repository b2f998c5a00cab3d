package fullsize

import (
	"os"
	"os/exec"
	"syscall"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
)

// slotsOfDisk is what a disk holds among 72, with three copies of each entry. Generated keys keep to so many slots, so
// that the smaller size leaves none of them empty.
const slotsOfDisk = ais.Slots * 3 / 72

// population is the generated data of a cluster.
type population struct {
	inventory
	rebuildCPU    time.Duration // of one node
	rebuildTime   time.Duration // of all at once
	rebuildMemory int64         // peak of one node, in bytes
}

// populate stops an empty cluster, generates its data, has its program index that, and starts it with another.
func (c *cluster) populate(t testing.TB, next string, slots int, generate func(*generator)) population {
	view := c.view(t)
	stop(syscall.SIGKILL, c.nodes...) // nodes that leave would change the map
	progress(t, "formed a cluster")
	g := newGenerator(t, view, c.nodes, slots)
	generate(g)
	p := population{inventory: g.finish(t)}
	progress(t, "generated %d objects, %d references and %d shards", p.objects, p.references, p.shards)
	c.rebuildIndexes(t, &p)
	progress(t, "rebuilt the indexes")
	c.program = next
	c.start(t, c.nodes...)
	c.awaitSettled(t)
	progress(t, "started once")
	return p
}

func (c *cluster) rebuildIndexes(t testing.TB, p *population) {
	began := time.Now()
	var commands []*exec.Cmd
	for _, n := range c.nodes {
		cmd := c.command(append([]string{"volume", "rebuild"}, n.flags()...)...)
		n.launch(t, cmd)
		commands = append(commands, cmd)
	}
	for i, n := range c.nodes {
		<-n.ended
		state := commands[i].ProcessState
		if !state.Success() {
			t.Fatalf("the index rebuild of %s ended with %s", n.host(), state)
		}
		must(t, os.RemoveAll(n.data(volume.RevivedName))) // the data stands for a disk in service, and some of its sets are left out
		p.rebuildCPU = max(p.rebuildCPU, state.UserTime()+state.SystemTime())
		p.rebuildMemory = max(p.rebuildMemory, state.SysUsage().(*syscall.Rusage).Maxrss*kib)
	}
	p.rebuildTime = time.Since(began)
}

// checkUntouched fails if the nodes have lost, freed or repaired generated data, which would void the figures.
func (c *cluster) checkUntouched(t testing.TB, p population) {
	c.checkKept(t, p)
	m := c.metrics(t, c.nodes...)
	for _, name := range []string{"ais_store_damaged_total", "ais_coded_shards_mended_total", "ais_coded_shards_moved_total"} {
		if m.get(t, name) != 0 {
			t.Fatalf("%s is %v, want 0", name, m[name])
		}
	}
}

// checkKept fails if the nodes have fewer shards or objects than were generated.
func (c *cluster) checkKept(t testing.TB, p population) {
	shards := 0
	for _, n := range c.nodes {
		shards += n.files(t, "shards")
	}
	if shards < p.shards {
		t.Fatalf("%d of %d generated shards are left", shards, p.shards)
	}
	objects := 0
	for _, name := range []string{codedBucket, copiesBucket} {
		usage, err := c.api().Usage(t.Context(), name)
		must(t, err)
		objects += int(usage.Objects)
	}
	if objects < p.objects {
		t.Fatalf("%d of %d generated objects are left", objects, p.objects)
	}
}
