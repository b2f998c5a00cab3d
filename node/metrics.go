package node

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais/target"
	"github.com/ais/ais/volume"
)

// newStoreEvents makes the counter of what the stores report; the stores log it themselves.
func newStoreEvents() *prometheus.CounterVec {
	return prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "ais_store_events_total", Help: "Events of the storage engine, such as incomplete writes found at recovery, damage and failed volumes.",
	}, []string{"mountpath", "kind"})
}

// storeMetrics shows the state of the stores to Prometheus, as it is when asked.
type storeMetrics struct {
	target *target.Target
	period func() time.Duration // of inspections
}

// storeMetric is one figure of a store.
type storeMetric struct {
	name, help string
	kind       prometheus.ValueType
	value      func(*volume.Stats) int64
}

func storeMetricTable() []storeMetric {
	return []storeMetric{
		{"total_bytes", "Size of the filesystem.", prometheus.GaugeValue, func(s *volume.Stats) int64 { return s.Total }},
		{"free_bytes", "Free space of the filesystem.", prometheus.GaugeValue, func(s *volume.Stats) int64 { return s.Free }},
		{"reserve_bytes", "Free space reserved for deletes and vacuum. Client writes fail when only this is left.", prometheus.GaugeValue, func(s *volume.Stats) int64 { return s.Reserve }},
		{"index_bytes", "Size of the index.", prometheus.GaugeValue, func(s *volume.Stats) int64 { return s.Index }},
		{"index_separate", "1 if the index is in index-dir, 0 if it is on the mountpath.", prometheus.GaugeValue, func(s *volume.Stats) int64 {
			if s.IndexSeparate {
				return 1
			}
			return 0
		}},
		{"live_bytes", "Bytes of records that are in use.", prometheus.GaugeValue, func(s *volume.Stats) int64 { return s.Live }},
		{"dead_bytes", "Bytes of deleted or overwritten records that vacuum can reclaim.", prometheus.GaugeValue, func(s *volume.Stats) int64 { return s.Dead }},
		{"records", "Records in all volumes.", prometheus.GaugeValue, func(s *volume.Stats) int64 { return s.Records }},
		{"tombstones", "Records that mark a deletion.", prometheus.GaugeValue, func(s *volume.Stats) int64 { return s.Tombs }},
		{"volumes", "Volumes on the disk.", prometheus.GaugeValue, func(s *volume.Stats) int64 { return int64(s.Volumes) }},
		{"volumes_quarantined", "Volumes quarantined because of damage.", prometheus.GaugeValue, func(s *volume.Stats) int64 { return int64(s.Quarantined) }},
		{"volumes_missing", "Volumes whose files are missing.", prometheus.GaugeValue, func(s *volume.Stats) int64 { return int64(s.Missing) }},
		{"pending", "Records not yet confirmed by other replicas.", prometheus.GaugeValue, func(s *volume.Stats) int64 { return int64(s.Pending) }},
		{"vacuumed_total", "Volumes removed by vacuum.", prometheus.CounterValue, func(s *volume.Stats) int64 { return s.Vacuumed }},
		{"reclaimed_bytes_total", "Bytes reclaimed by vacuum.", prometheus.CounterValue, func(s *volume.Stats) int64 { return s.Reclaimed }},
		{"torn_total", "Incomplete writes found at the end of a volume during recovery.", prometheus.CounterValue, func(s *volume.Stats) int64 { return s.Torn }},
		{"damaged_total", "Times that damaged data was found.", prometheus.CounterValue, func(s *volume.Stats) int64 { return s.Damaged }},
	}
}

func (m storeMetric) describe() *prometheus.Desc {
	return prometheus.NewDesc("ais_store_"+m.name, m.help, []string{"mountpath"}, nil)
}

func servingDesc() *prometheus.Desc {
	return prometheus.NewDesc("ais_mountpath_serving", "1 if the disk is in service, 0 if not.", []string{"mountpath"}, nil)
}

// mountMetric is one figure of a mountpath beside those of its store.
type mountMetric struct {
	desc  *prometheus.Desc
	value func(*target.MountStatus) int
}

func mountMetricTable() []mountMetric {
	row := func(name, help string, value func(*target.MountStatus) int) mountMetric {
		return mountMetric{prometheus.NewDesc("ais_mountpath_"+name, help, []string{"mountpath"}, nil), value}
	}
	return []mountMetric{
		row("slots_leaving", "Slots on this disk that have yet to move to another.", func(s *target.MountStatus) int { return s.Leaving }),
		row("slots_failed", "Slots that could not be moved off this disk.", func(s *target.MountStatus) int { return s.Failed }),
		row("slots_missed", "Slots of a lost disk of which no other disk of this node has a complete copy.", func(s *target.MountStatus) int { return s.Missed }),
	}
}

// inspectMetric is how far a mountpath was inspected.
type inspectMetric struct {
	desc  *prometheus.Desc
	kind  prometheus.ValueType
	value func(*target.InspectionStatus) float64
}

func inspectMetricTable() []inspectMetric {
	row := func(name, help string, kind prometheus.ValueType, value func(*target.InspectionStatus) float64) inspectMetric {
		return inspectMetric{prometheus.NewDesc("ais_inspect_"+name, help, []string{"mountpath"}, nil), kind, value}
	}
	return []inspectMetric{
		row("volumes", "Volumes subject to periodic inspection.", prometheus.GaugeValue, func(s *target.InspectionStatus) float64 { return float64(s.Volumes) }),
		row("volumes_checked", "Volumes verified or written within inspect.period.", prometheus.GaugeValue, func(s *target.InspectionStatus) float64 { return float64(s.Fresh) }),
		row("oldest_seconds", "Time since the least recently verified volume was verified or written.", prometheus.GaugeValue, func(s *target.InspectionStatus) float64 {
			if s.Oldest == 0 {
				return 0
			}
			return time.Since(time.UnixMilli(s.Oldest)).Seconds()
		}),
		row("found_total", "Damaged records found, plus objects that differed between replicas.", prometheus.CounterValue, func(s *target.InspectionStatus) float64 { return float64(s.Found) }),
		row("repaired_total", "Damaged or differing objects repaired from other replicas.", prometheus.CounterValue, func(s *target.InspectionStatus) float64 { return float64(s.Repaired) }),
		row("unrepairable", "Objects that have no intact replica.", prometheus.GaugeValue, func(s *target.InspectionStatus) float64 {
			return float64(int64(len(s.Lost)) + s.LostMore)
		}),
	}
}

func stateDesc() *prometheus.Desc {
	return prometheus.NewDesc("ais_mountpath_state", "Always 1. The label is the current state of the disk.", []string{"mountpath", "state"}, nil)
}

// resilverDescs are the figures of the newest resilver: slots that are left, objects and bytes copied.
func resilverDescs() [3]*prometheus.Desc {
	return [3]*prometheus.Desc{
		prometheus.NewDesc("ais_resilver_slots_left", "Slots that the latest resilver has yet to move.", nil, nil),
		prometheus.NewDesc("ais_resilver_objects", "Objects copied by the latest resilver.", nil, nil),
		prometheus.NewDesc("ais_resilver_bytes", "Bytes copied by the latest resilver.", nil, nil),
	}
}

// resendDescs describe the results of target.Target.Resends.
func resendDescs() (payloads, bytes *prometheus.Desc) {
	return prometheus.NewDesc("ais_replication_resends_total", "Payloads sent from disk because a replica did not receive them during the upload.", nil, nil),
		prometheus.NewDesc("ais_replication_resent_bytes_total", "Bytes sent from disk because a replica did not receive them during the upload.", nil, nil)
}

// Describe implements prometheus.Collector.
func (storeMetrics) Describe(ch chan<- *prometheus.Desc) {
	ch <- servingDesc()
	ch <- stateDesc()
	resends, resentBytes := resendDescs()
	ch <- resends
	ch <- resentBytes
	for _, d := range resilverDescs() {
		ch <- d
	}
	for _, m := range mountMetricTable() {
		ch <- m.desc
	}
	for _, m := range inspectMetricTable() {
		ch <- m.desc
	}
	for _, m := range storeMetricTable() {
		ch <- m.describe()
	}
}

// Collect implements prometheus.Collector.
func (s storeMetrics) Collect(ch chan<- prometheus.Metric) {
	resends, resentBytes := resendDescs()
	payloads, bytes := s.target.Resends()
	ch <- prometheus.MustNewConstMetric(resends, prometheus.CounterValue, float64(payloads))
	ch <- prometheus.MustNewConstMetric(resentBytes, prometheus.CounterValue, float64(bytes))
	r := s.target.Resilver()
	for i, v := range [...]int64{int64(r.SlotsTotal - r.SlotsDone), r.Objects, r.Bytes} {
		ch <- prometheus.MustNewConstMetric(resilverDescs()[i], prometheus.GaugeValue, float64(v))
	}
	for _, i := range s.target.Inspections(time.Now().Add(-s.period()).UnixMilli()) {
		for _, m := range inspectMetricTable() {
			ch <- prometheus.MustNewConstMetric(m.desc, m.kind, m.value(&i), i.Mountpath.String())
		}
	}
	for _, mount := range s.target.Status() {
		id, serving := mount.Path.ID.String(), 1.0
		if mount.Err != nil {
			serving = 0
		}
		ch <- prometheus.MustNewConstMetric(servingDesc(), prometheus.GaugeValue, serving, id)
		ch <- prometheus.MustNewConstMetric(stateDesc(), prometheus.GaugeValue, 1, id, mount.Path.State().String())
		for _, m := range mountMetricTable() {
			ch <- prometheus.MustNewConstMetric(m.desc, prometheus.GaugeValue, float64(m.value(&mount)), id)
		}
		if mount.Err != nil {
			continue
		}
		for _, m := range storeMetricTable() {
			ch <- prometheus.MustNewConstMetric(m.describe(), m.kind, float64(m.value(&mount.Stats)), id)
		}
	}
}
