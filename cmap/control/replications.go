package control

import (
	"maps"
	"unicode/utf8"

	"github.com/ais/ais"
)

// KindReplicationUpdate is the command that records the progress of a bucket's replication.
const KindReplicationUpdate Kind = "replication.update"

const replicationProgressMax = 512 << 10

// Replication is the state of a bucket that has the property ais.PropertyReplicate. It is not a property itself, so
// that progress changes neither the bucket's revision nor the leases.
type Replication struct {
	Bound    ais.ControlIndex `json:"bound"`              // the command that set the destination
	Revision ais.ControlIndex `json:"revision"`           // the last command that changed this record
	Due      bool             `json:"due,omitempty"`      // a job has work to do
	Progress string           `json:"progress,omitempty"` // the job defines the form
}

// ReplicationUpdate replaces Due and Progress. The runner of a job gives Job and Token; anyone else gives Revision.
type ReplicationUpdate struct {
	Bucket      ais.BucketID `json:"bucket"`
	Replication Replication  `json:"replication"`
	Job         string       `json:"job,omitempty"`
	Token       uint64       `json:"token,omitempty"`
}

// Kind implements Command.
func (ReplicationUpdate) Kind() Kind { return KindReplicationUpdate }

// Replications returns the state of all replicated buckets. The caller must not change it.
func (v *View) Replications() map[ais.BucketID]*Replication { return v.replications }

func (c ReplicationUpdate) check() error {
	if p := c.Replication.Progress; len(p) > replicationProgressMax || !utf8.ValidString(p) {
		return ais.Errorf(ais.Invalid, "replication progress of %d bytes: want at most %d of valid UTF-8", len(p), replicationProgressMax)
	}
	return nil
}

func (c ReplicationUpdate) apply(next *View, at ais.ControlIndex) (Result, error) {
	old, r := next.replications[c.Bucket], c.Replication
	if old == nil || old.Bound != r.Bound {
		return Result{}, ais.NounErrorf(ais.Precondition, ais.NounBucket, "the replication of the bucket was turned off or has another destination")
	}
	if c.Job == "" && r.Revision != old.Revision {
		return Result{}, ais.Errorf(ais.Precondition, "the replication has changed: revision %d, not %d", old.Revision, r.Revision)
	}
	if x, ok := next.Xaction(c.Job); c.Job != "" && (!ok || x.State.Finished() || x.Token != c.Token) {
		return Result{}, xactionError(ais.Precondition, "job %.100q has ended or has another runner", c.Job)
	}
	r.Revision = at
	next.setReplication(c.Bucket, &r)
	return Result{}, nil
}

// noteReplication starts the state afresh when a bucket's destination changes.
func (v *View) noteReplication(old, b *ais.Bucket, at ais.ControlIndex) {
	switch to := b.ReplicatesTo(); to {
	case old.ReplicatesTo():
	case "":
		v.setReplication(b.ID, nil)
	default:
		v.setReplication(b.ID, &Replication{Bound: at, Revision: at, Due: true})
	}
}

func (v *View) setReplication(id ais.BucketID, r *Replication) {
	all := map[ais.BucketID]*Replication{}
	maps.Copy(all, v.replications)
	if delete(all, id); r != nil {
		all[id] = r
	}
	if v.replications = all; len(all) == 0 {
		v.replications = nil
	}
}

func (s *snapshot) replicationList(v *View) error {
	for id, r := range s.Replications {
		if b, ok := v.BucketByID(id); !ok || r == nil || b.ReplicatesTo() == "" {
			return s.corrupt("holds the replication of bucket %d, which is not replicated", id)
		}
	}
	v.replications = s.Replications
	return nil
}
