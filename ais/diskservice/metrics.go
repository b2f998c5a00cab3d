package diskservice

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais/ais/observe"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target"
)

// StoreEvents returns the counter of what the stores report; the stores log it themselves.
func StoreEvents() *prometheus.CounterVec {
	return prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "ais_store_events_total", Help: "Events of the storage engine, such as incomplete writes found at recovery, damage and failed volumes.",
	}, []string{"mountpath", "kind"})
}

// Metrics exports the state of a target's stores.
func (s *Service) Metrics(t *target.Target) []prometheus.Collector {
	perDisk := []string{"mountpath"}
	return []prometheus.Collector{
		s.poolMetrics(t),
		observe.Series("ais_mountpath_pool", "Always 1. The label is the storage pool of the disk.", []string{"mountpath", "pool"}, func(emit func(float64, ...string)) {
			for _, p := range s.Disks.Paths() {
				emit(1, p.ID.String(), p.Pool().String())
			}
		}),
		observe.Table[*volume.Stats]{Prefix: "ais_store_", Labels: perDisk, Figures: storeFigures(), Rows: func(emit func(*volume.Stats, ...string)) {
			for _, m := range t.Disks().BriefStatus() {
				if m.Err == nil {
					emit(&m.Stats, m.Path.ID.String())
				}
			}
		}},
		observe.Table[*target.MountStatus]{Prefix: "ais_mountpath_", Labels: perDisk, Figures: mountFigures(), Rows: func(emit func(*target.MountStatus, ...string)) {
			for _, m := range t.Disks().Status() {
				emit(&m, m.Path.ID.String())
			}
		}},
		observe.Series("ais_mountpath_state", "Always 1. The label is the current state of the disk.", []string{"mountpath", "state"}, func(emit func(float64, ...string)) {
			for _, m := range t.Disks().BriefStatus() {
				emit(1, m.Path.ID.String(), m.Path.State().String())
			}
		}),
		observe.Table[*target.InspectionStatus]{Prefix: "ais_inspect_", Labels: perDisk, Figures: inspectFigures(), Rows: func(emit func(*target.InspectionStatus, ...string)) {
			for _, i := range t.Inspections(time.Now().Add(-s.State.Config().Get(control.InspectPeriod).Duration()).UnixMilli()) {
				emit(&i, i.Mountpath.String())
			}
		}},
		observe.Table[*target.ResilverStatus]{Prefix: "ais_resilver_", Rows: func(emit func(*target.ResilverStatus, ...string)) { emit(new(t.Disks().Resilver())) },
			Figures: []observe.Figure[*target.ResilverStatus]{
				{Name: "slots_left", Help: "Slots that the latest resilver has yet to move.", Value: func(r *target.ResilverStatus) float64 { return float64(r.SlotsTotal - r.SlotsDone) }},
				{Name: "objects", Help: "Objects copied by the latest resilver.", Value: func(r *target.ResilverStatus) float64 { return float64(r.Objects) }},
				{Name: "bytes", Help: "Bytes copied by the latest resilver.", Value: func(r *target.ResilverStatus) float64 { return float64(r.Bytes) }}}},
		prometheus.NewCounterFunc(prometheus.CounterOpts{Name: "ais_replication_resends_total",
			Help: "Payloads sent from disk because a replica did not receive them during the upload."}, func() float64 { payloads, _ := t.Resends(); return float64(payloads) }),
		prometheus.NewCounterFunc(prometheus.CounterOpts{Name: "ais_replication_resent_bytes_total",
			Help: "Bytes sent from disk because a replica did not receive them during the upload."}, func() float64 { _, size := t.Resends(); return float64(size) }),
		prometheus.NewCounterFunc(prometheus.CounterOpts{Name: "ais_replication_neighbor_lookups_total",
			Help: "Lookups of a key by get-from-neighbor, because this target was not in sync for its slot."},
			func() float64 {
				all, _ := t.NeighborLookups()
				return float64(all)
			}),
		prometheus.NewCounterFunc(prometheus.CounterOpts{Name: "ais_replication_neighbor_lookups_inconclusive_total",
			Help: "Lookups by get-from-neighbor that lacked the answer of a required replica. A few around map changes are normal."},
			func() float64 {
				_, inconclusive := t.NeighborLookups()
				return float64(inconclusive)
			}),
	}
}

func storeFigures() []observe.Figure[*volume.Stats] {
	return []observe.Figure[*volume.Stats]{
		{Name: "total_bytes", Help: "Size of the filesystem.", Value: func(s *volume.Stats) float64 { return float64(s.Total) }},
		{Name: "free_bytes", Help: "Free space of the filesystem.", Value: func(s *volume.Stats) float64 { return float64(s.Free) }},
		{Name: "reserve_bytes", Help: "Free space reserved for deletes and vacuum. Client writes fail when only this is left.", Value: func(s *volume.Stats) float64 { return float64(s.Reserve) }},
		{Name: "index_bytes", Help: "Size of the index.", Value: func(s *volume.Stats) float64 { return float64(s.Index) }},
		{Name: "index_separate", Help: "1 if the index is in index-dir, 0 if it is on the mountpath.", Value: func(s *volume.Stats) float64 { return observe.Truth(s.IndexSeparate) }},
		{Name: "live_bytes", Help: "Bytes of records that are in use.", Value: func(s *volume.Stats) float64 { return float64(s.Live) }},
		{Name: "dead_bytes", Help: "Bytes of deleted or overwritten records that vacuum can reclaim.", Value: func(s *volume.Stats) float64 { return float64(s.Dead) }},
		{Name: "waiting_bytes", Help: "Bytes of emptied files that a single node keeps for a backup that may be running.", Value: func(s *volume.Stats) float64 { return float64(s.Waiting) }},
		{Name: "records", Help: "Records in all volumes.", Value: func(s *volume.Stats) float64 { return float64(s.Records) }},
		{Name: "tombstones", Help: "Bytes of the records that mark a deletion.", Value: func(s *volume.Stats) float64 { return float64(s.Tombs) }},
		{Name: "volumes", Help: "Volumes on the disk.", Value: func(s *volume.Stats) float64 { return float64(s.Volumes) }},
		{Name: "volumes_quarantined", Help: "Volumes quarantined because of damage.", Value: func(s *volume.Stats) float64 { return float64(s.Quarantined) }},
		{Name: "volumes_missing", Help: "Volumes whose files are missing.", Value: func(s *volume.Stats) float64 { return float64(s.Missing) }},
		{Name: "pending", Help: "Records not yet confirmed by other replicas.", Value: func(s *volume.Stats) float64 { return float64(s.Pending) }},
		{Name: "vacuumed_total", Help: "Volumes removed by vacuum.", Value: func(s *volume.Stats) float64 { return float64(s.Vacuumed) }},
		{Name: "reclaimed_bytes_total", Help: "Bytes reclaimed by vacuum.", Value: func(s *volume.Stats) float64 { return float64(s.Reclaimed) }},
		{Name: "torn_total", Help: "Incomplete writes found at the end of a volume during recovery.", Value: func(s *volume.Stats) float64 { return float64(s.Torn) }},
		{Name: "damaged_total", Help: "Times that damaged data was found.", Value: func(s *volume.Stats) float64 { return float64(s.Damaged) }},
	}
}

func mountFigures() []observe.Figure[*target.MountStatus] {
	return []observe.Figure[*target.MountStatus]{
		{Name: "serving", Help: "1 if the disk is in service, 0 if not.", Value: func(s *target.MountStatus) float64 { return observe.Truth(s.Err == nil) }},
		{Name: "slow", Help: "1 if the disk is much slower than it should be, so that reads use other copies.", Value: func(s *target.MountStatus) float64 { return observe.Truth(s.Path.Slow()) }},
		{Name: "slots_leaving", Help: "Slots on this disk that have yet to move to another.", Value: func(s *target.MountStatus) float64 { return float64(s.Leaving) }},
		{Name: "slots_failed", Help: "Slots that could not be moved off this disk.", Value: func(s *target.MountStatus) float64 { return float64(s.Failed) }},
		{Name: "slots_missed", Help: "Slots of a lost disk of which no other disk of this node has a complete copy.", Value: func(s *target.MountStatus) float64 { return float64(s.Missed) }},
	}
}

func inspectFigures() []observe.Figure[*target.InspectionStatus] {
	return []observe.Figure[*target.InspectionStatus]{
		{Name: "volumes", Help: "Volumes subject to periodic inspection.", Value: func(s *target.InspectionStatus) float64 { return float64(s.Volumes) }},
		{Name: "volumes_checked", Help: "Volumes verified or written within inspect.period.", Value: func(s *target.InspectionStatus) float64 { return float64(s.Fresh) }},
		{Name: "oldest_seconds", Help: "Time since the least recently verified volume was verified or written.", Value: func(s *target.InspectionStatus) float64 {
			if s.Oldest == 0 {
				return 0
			}
			return time.Since(time.UnixMilli(s.Oldest)).Seconds()
		}},
		{Name: "found_total", Help: "Damaged records found, plus objects that differed between replicas.", Value: func(s *target.InspectionStatus) float64 { return float64(s.Found) }},
		{Name: "repaired_total", Help: "Damaged or differing objects repaired from other replicas.", Value: func(s *target.InspectionStatus) float64 { return float64(s.Repaired) }},
		{Name: "unrepairable", Help: "Objects that have no intact replica.", Value: func(s *target.InspectionStatus) float64 {
			return float64(int64(len(s.Lost)) + s.LostMore)
		}},
	}
}

func trafficMetrics(disks *mountpath.Set) prometheus.Collector {
	return observe.Table[*disk.Work]{Prefix: "ais_mountpath_", Labels: []string{"mountpath"}, Rows: func(emit func(*disk.Work, ...string)) {
		for _, p := range disks.Paths() {
			emit(new(p.Traffic.Work()), p.ID.String())
		}
	}, Figures: []observe.Figure[*disk.Work]{
		{Name: "operations_total", Help: "I/O operations on the disk.", Value: func(w *disk.Work) float64 { return float64(w.Ended) }},
		{Name: "read_bytes_total", Help: "Bytes read from volumes.", Value: func(w *disk.Work) float64 { return float64(w.Read) }},
		{Name: "written_bytes_total", Help: "Bytes written to volumes.", Value: func(w *disk.Work) float64 { return float64(w.Written) }},
		{Name: "timed_operations_total", Help: "I/O operations whose duration was sampled (one in 16).", Value: func(w *disk.Work) float64 { return float64(w.Timed) }},
		{Name: "timed_seconds_total", Help: "Total duration of the sampled I/O operations.", Value: func(w *disk.Work) float64 { return w.Spent.Seconds() }},
		{Name: "minor_faults_total", Help: "I/O errors that disable the disk only if they are frequent and a probe fails too.", Value: func(w *disk.Work) float64 { return float64(w.Minor) }},
		{Name: "unreadable_files_total", Help: "Files in which a read has failed since the disk was opened. More than mountpath.io_err_limit drain the disk.", Value: func(w *disk.Work) float64 { return float64(w.UnreadableFiles) }},
		{Name: "major_faults_total", Help: "I/O errors that disable the disk at once.", Value: func(w *disk.Work) float64 { return float64(w.Major) }},
	}}
}
