package volume

import (
	"sync/atomic"

	"github.com/ais/ais"
)

// Clock gives the names that must never be given twice: stamps, volume ids, LSNs and write ids. One
// serves all the mountpaths of a target; the epoch keeps its lives apart, the counters all
// that happens within one. It is safe for concurrent use.
type Clock struct {
	target  ais.TargetID
	epoch   atomic.Uint32
	moment  atomic.Uint64 // generation and map version, as in a stamp
	stamps  atomic.Uint64
	volumes atomic.Uint64
	lsns    atomic.Uint64
	writes  atomic.Uint64
}

// NewClock makes the clock of one process life. The epoch must be durable on every mountpath, and
// never have been used before.
func NewClock(t ais.TargetID, e ais.Epoch, generation uint16, mapVersion uint64) *Clock {
	c := &Clock{target: t}
	c.epoch.Store(uint32(e))
	c.moment.Store(momentOf(generation, mapVersion))
	return c
}

// versionBits are those of a map version in a stamp.
const versionBits = 40

func momentOf(generation uint16, mapVersion uint64) uint64 {
	return uint64(generation)<<versionBits | mapVersion&(1<<versionBits-1)
}

// SetMap takes a newer version of the cluster map, of the same or a newer generation, for the stamps to come;
// an older one changes nothing.
func (c *Clock) SetMap(generation uint16, version uint64) {
	moment := momentOf(generation, version)
	for {
		now := c.moment.Load()
		if moment <= now || c.moment.CompareAndSwap(now, moment) {
			return
		}
	}
}

// now is the newest map, as Mark and Since count: the generation above the version.
func (c *Clock) now() ais.MapVersion { return ais.MapVersion(c.moment.Load()) }

// Epoch is that of the target's life.
func (c *Clock) Epoch() ais.Epoch { return ais.Epoch(c.epoch.Load()) }

// Renew begins a new life of the target within the process. The epoch must be durable, and never have been used
// before. The counters go on.
func (c *Clock) Renew(e ais.Epoch) { c.epoch.Store(uint32(e)) }

// Moment is the newest map, as Mark and Since count.
func (c *Clock) Moment() ais.MapVersion { return c.now() }

// Stamp gives a version that is newer than every one given before.
func (c *Clock) Stamp() ais.Stamp {
	m := c.moment.Load()
	counter := c.stamps.Add(1)
	for counter%ais.RestampEvery == 0 {
		counter = c.stamps.Add(1)
	}
	return ais.MakeStamp(uint16(m>>versionBits), m&(1<<versionBits-1), c.Epoch(), counter)
}

// Restamp is Stamp for a record that has had one. Only its versions are ais.Stamp.IsRestamp.
func (c *Clock) Restamp() ais.Stamp {
	m := c.moment.Load()
	for {
		now := c.stamps.Load()
		counter := now - now%ais.RestampEvery + ais.RestampEvery
		if c.stamps.CompareAndSwap(now, counter) {
			return ais.MakeStamp(uint16(m>>versionBits), m&(1<<versionBits-1), c.Epoch(), counter)
		}
	}
}

// Peek returns a stamp whose counter is below that of every stamp to come, and whose map is no newer.
func (c *Clock) Peek() ais.Stamp {
	m := c.moment.Load()
	return ais.MakeStamp(uint16(m>>versionBits), m&(1<<versionBits-1), c.Epoch(), c.stamps.Load())
}

// Raise makes the stamps to come have a higher counter than this.
func (c *Clock) Raise(counter uint64) {
	for now := c.stamps.Load(); now < counter; now = c.stamps.Load() {
		c.stamps.CompareAndSwap(now, counter)
	}
}

func (c *Clock) Volume() ais.VolumeID { return ais.MakeVolumeID(c.Epoch(), c.volumes.Add(1)) }
func (c *Clock) LSN() ais.LSN         { return ais.MakeLSN(c.Epoch(), c.lsns.Add(1)) }
func (c *Clock) Write() ais.WriteID   { return ais.MakeWriteID(c.target, c.Epoch(), c.writes.Add(1)) }
