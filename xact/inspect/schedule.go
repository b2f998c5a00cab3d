package inspect

import (
	"fmt"
	"time"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

const (
	// A disk is due when its oldest data has waited for 1/dueAfter of inspect.period. The pass then includes everything
	// that has waited for 1/includeAfter of it, and aims to end before the oldest has waited for finishBy.
	dueAfter     = 2
	includeAfter = 4
	finishBy     = 0.9

	damageAgain    = 24 * time.Hour // between inspections of a volume whose damage could not be repaired
	damagePriority = 200
	slowestPace    = 4 << 20 // bytes per second
)

// urgency returns the priority of inspecting a disk now, and the reason. 0 means that it is not due.
func urgency(disk job.Inspection, period time.Duration, now time.Time) (priority int, reason string) {
	age := now.Sub(time.UnixMilli(disk.Oldest))
	switch {
	case repairDue(disk, now):
		return damagePriority, fmt.Sprintf("damaged volumes: %d", disk.Hurt)
	case disk.Oldest > 0 && age >= period/dueAfter:
		return int(min(100, 100*age.Seconds()/period.Seconds())), fmt.Sprintf("the oldest data was last read %s ago", age.Round(time.Minute))
	}
	return 0, ""
}

func repairDue(disk job.Inspection, now time.Time) bool {
	return disk.Hurt > 0 && now.Sub(time.UnixMilli(disk.HurtSince)) >= damageAgain
}

// paceUnder is pace by the settings. A disk that may sleep is read as fast as they allow, so that it is idle for longer.
func paceUnder(c *control.Config, disk job.Inspection, now time.Time) int64 {
	limit := c.Get(control.InspectBandwidth).Size()
	if c.Get(control.MountpathSleep).Duration() > 0 {
		return limit
	}
	return pace(disk, c.Get(control.InspectPeriod).Duration(), limit, now)
}

// pace returns the bytes per second at which a pass that starts now reads a disk. A limit or a result of 0 is no limit.
func pace(disk job.Inspection, period time.Duration, limit int64, now time.Time) int64 {
	left := finishBy*period.Seconds() - now.Sub(time.UnixMilli(disk.Oldest)).Seconds()
	if disk.Hurt > 0 || left < 1 {
		return limit
	}
	needed := max(slowestPace, int64(float64(disk.Bytes)/left))
	if limit == 0 {
		return needed
	}
	return min(limit, needed)
}

// Warning says why a disk is not verified within inspect.period. It returns "" if it is.
func Warning(disk job.Inspection, c *control.Config, now time.Time) string {
	period, limit := c.Get(control.InspectPeriod).Duration(), c.Get(control.InspectBandwidth).Size()
	needed := int64(float64(disk.Bytes) / period.Seconds())
	switch age := now.Sub(time.UnixMilli(disk.Oldest)); {
	case limit > 0 && needed > limit:
		return fmt.Sprintf("inspection cannot meet inspect.period (%s) at inspect.bandwidth (%s): raise the bandwidth to at least %dMiB, or lengthen the period",
			control.FormatDuration(period), control.FormatSize(limit), needed>>20+1)
	case disk.Oldest > 0 && age > period:
		return fmt.Sprintf("inspection is behind inspect.period (%s): see 'ais show job inspect'", control.FormatDuration(period))
	}
	return ""
}
