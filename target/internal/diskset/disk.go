package diskset

import (
	"context"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/mountpath/withheld"
	"github.com/ais/ais/target/precopy"
)

// Disk is one mountpath with its store. A mountpath that returns to service gets a new Disk.
type Disk struct {
	Path *mountpath.Path
	// Drained: this process has taken it out of service with nothing left on it.
	Drained atomic.Bool

	store atomic.Pointer[volume.Store] // invariant: nil, or equal to lastOpen
	// lastOpen is nil only if no store ever opened. After a failure its claims still say which writes need this disk.
	lastOpen  atomic.Pointer[volume.Store]
	stop      context.CancelFunc // ends the store; nil before it runs
	ended     chan struct{}      // closed when the store has ended
	unflushed atomic.Bool        // records were copied to it since claimWriter.flushCopies
	fresh     atomic.Bool        // this process has created its store, or changed its pool

	absence  *absence // shared with the Disk that stands for this one in the layout, if its store opened too late
	unopened bool     // this is that Disk. The end of the opening closes ended

	// kept are the slots that it had before a pause, until the resilver begins to copy them. See move.catchesUp.
	kept sharedSlots

	withheld *withheld.Folder

	backfilled *precopy.Progress // tagged with the settled map
	// resilvered is tagged with the incarnation. Invariant: the disk had no outdated records of its slots when their copy began.
	resilvered *precopy.Progress
}

func newDisk(p *mountpath.Path) *Disk {
	return &Disk{Path: p, ended: make(chan struct{}), absence: &absence{}, withheld: withheld.NewFolder(p.FS, p.Data(), p.Space),
		backfilled: precopy.NewProgress("backfill"), resilvered: precopy.NewProgress("resilver")}
}

// Store returns nil while the store is being opened again, and if the disk is out of service.
func (d *Disk) Store() *volume.Store { return d.store.Load() }

// Serving returns the store, or why there is none.
func (d *Disk) Serving() (*volume.Store, error) {
	if store := d.Store(); store != nil {
		return store, nil
	}
	if err := d.Path.Err(); err != nil {
		return nil, err
	}
	return nil, ais.Errorf(ais.Unavailable, "mountpath %s is being opened", d.Path.Dir)
}

// inService reports whether the disk has neither failed nor been disabled.
func (d *Disk) inService() bool { return d.Path.Err() == nil }

// recordedLive reports whether the durable state of the mountpath lets it serve. That lags behind a failure.
func (d *Disk) recordedLive() bool { return d.Path.State().Readable() }

// draining reports whether the disk is to leave service once it is empty.
func (d *Disk) draining() bool {
	state := d.Path.State()
	return d.inService() && (state == mountpath.Disabling || state == mountpath.Detaching)
}

func (d *Disk) hasEnded() bool {
	select {
	case <-d.ended:
		return true
	default:
		return false
	}
}

// abandon ends all waits for a disk that is out of service. The store is first, or it would take the errors for damage.
func (d *Disk) abandon() {
	d.store.Store(nil)
	if store := d.lastOpen.Load(); store != nil {
		store.Abandon(d.Path.Err())
	}
	if !d.absence.opens.Load() {
		d.Path.Abandon()
	}
}
