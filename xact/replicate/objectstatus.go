package replicate

import (
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/siteorder"
)

// ObjectStatus tells how far the replication of single versions is. It is safe for concurrent use.
type ObjectStatus struct {
	View func() *control.View

	decoded sync.Map // of a bucket's id, to its *decodedRecord
}

type decodedRecord struct {
	*progress
	of *control.Replication
}

// Of returns the value of x-amz-replication-status, or "" if there is none or it is not known.
func (s *ObjectStatus) Of(b *ais.Bucket, o *ais.Object) string {
	if o.Attributes.Lineage != "" && siteorder.LineageOf(&o.Attributes).Source != 0 {
		return "REPLICA"
	}
	record := s.View().Replications()[b.ID]
	if record == nil {
		if isCopy(o) {
			return "REPLICA"
		}
		return ""
	}
	last, _ := s.decoded.Load(b.ID)
	p, _ := last.(*decodedRecord)
	if p == nil || p.of != record {
		p = &decodedRecord{progressOf(record), record}
		s.decoded.Store(b.ID, p)
	}
	switch {
	case !p.covers(o):
		return ""
	case p.lists(o.Name) || p.Missing.Name == o.Name:
		return "FAILED"
	case !p.passed(b, o):
		return "PENDING"
	case p.SkippedMore || p.Missing.Name != "":
		return ""
	}
	return "COMPLETED"
}
