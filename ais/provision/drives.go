package provision

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/proxy/clusterstatus"
)

// attachPause is how often a new drive is tried that may only be late.
const attachPause = 5 * time.Second

// Drives attaches the drives that are new on the line. It never removes a mountpath.
type Drives struct {
	listed []Drive
	set    *mountpath.Set
	attach func(ctx context.Context, dir string) error
	log    *slog.Logger

	mu      sync.Mutex
	leftOut map[string]obstacle // by Drive.Path
}

// obstacle is why a drive has not been attached.
type obstacle struct {
	err     error
	refused bool // by the attach
}

func (o obstacle) mayPass() bool { return ais.IsKind(o.err, ais.Unavailable) }

// NewDrives returns the drives of a line. attach does what 'ais storage mountpath attach' does, and fails with Precondition
// only if the drive would leave no room.
func NewDrives(listed []Drive, set *mountpath.Set, attach func(ctx context.Context, dir string) error, log *slog.Logger) *Drives {
	return &Drives{listed: listed, set: set, attach: attach, log: log, leftOut: map[string]obstacle{}}
}

// Attach tries each new drive once.
func (d *Drives) Attach(ctx context.Context) {
	d.tryEach(ctx, func(Drive) bool { return true })
}

// Run tries the drives again whose obstacle may pass, such as a disk that is not mounted yet, until ctx ends.
func (d *Drives) Run(ctx context.Context) error {
	mayPass := func(drive Drive) bool { return d.obstacles()[drive.Path].mayPass() }
	for slices.ContainsFunc(d.listed, mayPass) && flow.Poll(ctx, attachPause) {
		d.tryEach(ctx, mayPass)
	}
	<-ctx.Done()
	return nil
}

func (d *Drives) tryEach(ctx context.Context, wanted func(Drive) bool) {
	for _, drive := range d.listed {
		if drive.CheckBlank == nil || !wanted(drive) {
			continue
		}
		found := d.try(ctx, drive)
		before := d.obstacles()[drive.Path]
		if found.err != nil && (before.err == nil || before.err.Error() != found.err.Error()) {
			d.log.Warn("a drive of the line is not in use", "drive", drive.Path, "err", found.err)
		}
		d.mu.Lock()
		d.leftOut[drive.Path] = found
		d.mu.Unlock()
	}
}

// try attaches a drive unless it is in the set.
func (d *Drives) try(ctx context.Context, drive Drive) obstacle {
	if d.inSet(drive) {
		return obstacle{}
	}
	if slices.ContainsFunc(drive.Places, d.set.Detached) {
		return obstacle{err: ais.Errorf(ais.Precondition, "it was detached")}
	}
	for _, p := range d.set.Paths() {
		if p.Err() != nil && p.State() != mountpath.Disabled {
			// The drive may be the mount point of that disk, under a new name or after a swap.
			return obstacle{err: ais.Errorf(ais.Unavailable, "it is new while the disk that was at %s is missing", p.Dir)}
		}
	}
	if err := checkBlank(ctx, drive); err != nil {
		return obstacle{err: err}
	}
	err := d.attach(ctx, drive.Path)
	return obstacle{err: err, refused: err != nil}
}

// checkBlank gives up on a disk that hangs, for good. Its goroutine stays until the kernel lets go of it.
func checkBlank(ctx context.Context, drive Drive) error {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	answer := make(chan error, 1)
	go func() { answer <- drive.CheckBlank() }()
	select {
	case err := <-answer:
		return err
	case <-ctx.Done():
		return ais.Errorf(ais.Precondition, "it does not answer")
	}
}

func (d *Drives) inSet(drive Drive) bool {
	return slices.ContainsFunc(d.set.Paths(), func(p *mountpath.Path) bool { return slices.Contains(drive.Places, p.Dir) })
}

func (d *Drives) obstacles() map[string]obstacle {
	d.mu.Lock()
	defer d.mu.Unlock()
	return maps.Clone(d.leftOut)
}

// LeftOut returns the drives of the line that are no mountpaths.
func (d *Drives) LeftOut() (drives []clusterstatus.LeftOutDrive) {
	obstacles := d.obstacles()
	for _, drive := range d.listed {
		if found := obstacles[drive.Path]; found.err != nil && !d.inSet(drive) {
			drives = append(drives, clusterstatus.LeftOutDrive{Path: drive.Path, Why: found.err.Error(), Retried: found.mayPass(),
				NoRoom: found.refused && ais.IsKind(found.err, ais.Precondition)})
		}
	}
	return drives
}

// Unlisted returns the mountpaths in service that are not on the line. A line cannot name those of the capacity pool.
func (d *Drives) Unlisted() (dirs []string) {
	for _, p := range d.set.Paths() {
		listed := slices.ContainsFunc(d.listed, func(drive Drive) bool { return slices.Contains(drive.Places, p.Dir) })
		if !listed && p.State() == mountpath.Enabled && p.Err() == nil && p.Pool() == mountpath.Main {
			dirs = append(dirs, p.Dir)
		}
	}
	return dirs
}
