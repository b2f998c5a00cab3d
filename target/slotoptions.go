package target

import (
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/target/internal/slots"
	"github.com/ais/ais/target/replica"
)

// The nouns of package slots.
type (
	tenure = slots.Tenure
	member = slots.Member
)

// bucketCounts is a slots.Buckets.
type bucketCounts struct {
	opt     *Options
	cluster *slots.Maps
}

func (c bucketCounts) Copies(b ais.BucketID) int { return c.opt.Copies(b) }

func (c bucketCounts) CopiesAt(b ais.BucketID, v ais.MapVersion) int { return c.opt.copiesAt(b, v) }

func (c bucketCounts) Epoch(st *replica.Standing, b ais.BucketID) ais.MapVersion {
	return c.opt.epochFor(st, b)
}

func (c bucketCounts) Highest() int { return mostOf(c.opt.countsInUse(c.live)) }

// live is countsOf since the settled map: until the next one, a returning replica may hold older records.
func (c bucketCounts) live(b ais.BucketID) uint32 {
	return c.opt.countsOf(b, c.cluster.Load().Settled(), ^ais.MapVersion(0))
}

// leaseTimes is a slots.Leases.
type leaseTimes struct{ opt *Options }

func (l leaseTimes) Now() ais.Instant { return l.opt.Clock() }

func (l leaseTimes) Longest() time.Duration { return l.opt.LeaseMost() }
