package shardservice

import (
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/space"
)

// marginMax bounds the room below which writes wait however little is left to code.
const marginMax = 16 << 30

// mainPool is the space for clients on the main disks of a node with a capacity pool. The zero value never fills.
type mainPool struct {
	room, usable int64 // bytes of the disk that is fullest in proportion
	roomOfAll    int64
}

func (s *Service) pooled() bool { return s.Disks != nil && s.Disks.Arrangement().Pooled }

func (s *Service) mainPool() (pool mainPool) {
	if !s.pooled() {
		return pool
	}
	for _, p := range s.Disks.Arrangement().Paths {
		if p.Pool() == mountpath.Main && p.State() == mountpath.Enabled && p.Err() == nil {
			pool.add(p.Space.Room(space.Client), p.Space.Total()-p.Space.Reserved(), s.Disks.Shares().Of(p.Filesystem()))
		}
	}
	return pool
}

// MainPoolFills implements ec.Needs.Pressed.
func (s *Service) MainPoolFills() bool { return s.mainPool().fillsWith(0) }

// add counts a disk that holds some percent of its usual slots. Another program has filled the rest.
func (p *mainPool) add(room, usable int64, percent int) {
	if percent == 0 {
		return
	}
	usable = usable * int64(percent) / 100
	p.roomOfAll += room
	if p.usable == 0 || float64(room)*float64(p.usable) < float64(p.room)*float64(usable) {
		p.room = room
		p.usable = usable
	}
}

// fillsWith reports whether a disk would be over half full with so many more bytes.
func (p mainPool) fillsWith(bytes int64) bool { return p.usable > 0 && p.room-bytes < p.usable/2 }

// short reports whether a disk is in its last quarter, which objects that wait for coding leave to other data.
func (p mainPool) short() bool { return p.room < p.usable/4 }

// admission is what happens to a write while space is short.
type admission uint8

const (
	admitted admission = iota
	slowed             // it waits, and is admitted after slowMax
	held               // it waits until there is room
	refused
)

// admit decides on a write. If other data has filled the pool, uncoded objects may still take half of what is left.
func (p mainPool) admit(o outlook) admission {
	excess := o.uncoded > p.roomOfAll
	switch {
	case !p.short():
		return admitted
	case excess && !o.relief:
		return refused
	case excess && p.room < p.usable/8:
		return held
	case o.relief && (excess || p.room < marginMax):
		return slowed
	}
	return admitted
}
