package diskservice

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais/ais/observe"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/target"
)

// poolSpace is the enabled disks of one pool. Sizes are bytes.
type poolSpace struct {
	disks                      int
	total, free, reserve, used int64
}

// poolSpaces has the main pool, and the capacity pool if the node has such a disk. It does not use the disks.
func (s *Service) poolSpaces(t *target.Target) map[mountpath.Pool]*poolSpace {
	type place struct {
		pool       mountpath.Pool
		filesystem string
	}
	pools := map[mountpath.Pool]*poolSpace{mountpath.Main: {}}
	counted := map[place]bool{}
	for _, st := range t.Disks().BriefStatus() {
		at := place{st.Path.Pool(), st.Path.Filesystem()}
		if pools[at.pool] == nil {
			pools[at.pool] = &poolSpace{}
		}
		if st.Err != nil || st.Path.State() != mountpath.Enabled {
			continue
		}
		pool := pools[at.pool]
		pool.disks++
		pool.used += st.Stats.Live + st.Stats.Dead + st.Stats.Index
		if shards := s.Sets.Folder(st.Path.ID); shards != nil {
			pool.used += shards.Bytes()
		}
		if !counted[at] {
			counted[at] = true
			pool.total += st.Stats.Total
			pool.free += st.Stats.Free
			pool.reserve += st.Stats.Reserve
		}
	}
	return pools
}

func (s *Service) poolMetrics(t *target.Target) prometheus.Collector {
	return observe.Table[*poolSpace]{Prefix: "ais_pool_", Labels: []string{"pool"}, Rows: func(emit func(*poolSpace, ...string)) {
		for pool, space := range s.poolSpaces(t) {
			emit(space, pool.String())
		}
	}, Figures: []observe.Figure[*poolSpace]{
		{Name: "mountpaths", Help: "Enabled disks of this node in the storage pool.", Value: func(p *poolSpace) float64 { return float64(p.disks) }},
		{Name: "total_bytes", Help: "Size of the filesystems in the storage pool.", Value: func(p *poolSpace) float64 { return float64(p.total) }},
		{Name: "free_bytes", Help: "Free space in the storage pool.", Value: func(p *poolSpace) float64 { return float64(p.free) }},
		{Name: "reserve_bytes", Help: "Free space in the storage pool that client writes cannot use.", Value: func(p *poolSpace) float64 { return float64(p.reserve) }},
		{Name: "used_bytes", Help: "Bytes of volumes, shards and indexes in the storage pool.", Value: func(p *poolSpace) float64 { return float64(p.used) }},
	}}
}
