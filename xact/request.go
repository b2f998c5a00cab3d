package xact

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/userinput"
	"github.com/ais/ais/xact/cutoff"
	"github.com/ais/ais/xact/job"
)

// Request is how people ask for a job.
type Request struct {
	Kind       string
	Key        string // what makes asking again safe; "" is none
	Bucket     string
	Parameters map[string]string
	// Disks, if set, returns the mountpaths that a target has in service, and false if it cannot be asked.
	Disks func(ais.NodeID) ([]ais.MountpathID, bool) `json:"-"`
}

// New makes the record of a job that was asked for, under a new id, at a time in Unix milliseconds. It is kept by
// proposing control.XactionCreate.
func New(v *control.View, r Request, id string, now int64) (*control.Xaction, error) {
	k, err := startable(r.Kind)
	if err != nil {
		return nil, err
	}
	x := &control.Xaction{ID: id, Key: r.Key, Kind: k.Name, Created: now}
	switch {
	case k.Scope == job.OfBucket && !k.BucketOptional && r.Bucket == "":
		return nil, job.Refuse(ais.Invalid, "%s: name the bucket", k.Name)
	case k.Scope != job.OfBucket && !k.BucketOptional && r.Bucket != "":
		return nil, job.Refuse(ais.Invalid, "%s takes no bucket", k.Name)
	case r.Bucket != "":
		b, err := bucketFor(k, v, r.Bucket)
		if err != nil {
			return nil, err
		}
		if x.Scope.Bucket = b.ID; k.RemovesBucket {
			x.Parameters = map[string]string{job.ParameterBucketName: b.Name}
		}
	}
	if err := checkParameterNames(k, r.Parameters); err != nil {
		return nil, err
	}
	for _, p := range k.Parameters {
		value, given := r.Parameters[p.Name]
		switch {
		case p.Required && value == "" && !(given && p.Empty):
			return nil, job.Refuse(ais.Invalid, "%s needs the parameter %s: %s", k.Name, p.Name, p.Says)
		case p.Flag && value != "" && value != "true" && value != "false":
			return nil, job.Refuse(ais.Invalid, "%s: the parameter %s is true or false, not %.40q", k.Name, p.Name, value)
		case !given || value == "" || p.Flag && value == "false":
			continue
		}
		if x.Parameters == nil {
			x.Parameters = map[string]string{}
		}
		x.Parameters[p.Name] = value
		if p.Bucket {
			b, err := bucketFor(k, v, value)
			if err != nil {
				return nil, err
			}
			x.Parameters[job.IDParameter(p.Name)] = strconv.FormatUint(uint64(b.ID), 10)
		}
	}
	start := job.Start{View: v, Job: x, Disks: r.Disks}
	if start.Disks == nil {
		start.Disks = func(ais.NodeID) ([]ais.MountpathID, bool) { return nil, false }
	}
	if err := aim(k, start); err != nil {
		return nil, err
	}
	if k.Check != nil {
		if err := k.Check(start); err != nil {
			return nil, err
		}
	}
	return x, nil
}

func checkParameterNames(k *job.Kind, given map[string]string) error {
	var known []string
	for _, p := range k.Parameters {
		known = append(known, p.Name)
	}
	for _, name := range slices.Sorted(maps.Keys(given)) {
		if !slices.Contains(known, name) {
			return job.Refuse(ais.Invalid, "%s has no parameter %.100q%s", k.Name, name,
				userinput.Suggest(name, known, "it takes "+cmp.Or(strings.Join(known, ", "), "none")))
		}
	}
	return nil
}

// aim copies the target and the mountpath that a job names to its scope.
func aim(k *job.Kind, s job.Start) error {
	x := s.Job
	target, mountpath := x.Parameters[ParameterTarget], x.Parameters[ParameterMountpath]
	if target == "" {
		if mountpath != "" {
			return job.Refuse(ais.Invalid, "%s: a mountpath needs its target", k.Name)
		}
		return nil
	}
	id, err := ais.ParseNodeID(target)
	n, ok := s.View.Map().Node(id)
	switch {
	case err != nil || !ok:
		return ais.Errorf(ais.NotFound, "there is no node %.100q", target)
	case !n.IsTarget():
		return job.Refuse(ais.Precondition, "node %s has no disks for objects", id)
	case n.State == cmap.Out:
		return job.Refuse(ais.Precondition, "node %s is out", id)
	}
	if x.Scope.Target, x.Parameters[ParameterTarget] = id, id.String(); mountpath == "" {
		return nil
	}
	if err := x.Scope.Mountpath.UnmarshalText([]byte(mountpath)); err != nil {
		return job.Refuse(ais.Invalid, "%.100q is not a mountpath ID", mountpath)
	}
	if disks, known := s.Disks(id); known && !slices.Contains(disks, x.Scope.Mountpath) {
		return job.Refuse(ais.Precondition, "node %s has no mountpath %s in service", id, x.Scope.Mountpath)
	}
	return nil
}

// bucketFor finds a bucket that a job of a kind can work on.
func bucketFor(k *job.Kind, v *control.View, name string) (*ais.Bucket, error) {
	b, ok := v.Bucket(name)
	if !ok {
		return nil, ais.NounErrorf(ais.NotFound, ais.NounBucket, "bucket %.100q does not exist", name)
	}
	if b.Deleting && !k.RemovesBucket {
		return nil, job.Refuse(ais.Precondition, "bucket %q is being deleted", name)
	}
	return b, nil
}

// OtherBucket is the bucket that a job writes to beside that of its scope; 0 if there is none.
func OtherBucket(x *control.Xaction) ais.BucketID { return job.OtherBucket(x) }

// buckets are all that a job is about.
func buckets(x *control.Xaction) (ids []ais.BucketID) {
	for _, id := range [...]ais.BucketID{x.Scope.Bucket, OtherBucket(x)} {
		if id != 0 {
			ids = append(ids, id)
		}
	}
	return ids
}

// writes is the bucket that a job changes.
func writes(x *control.Xaction) ais.BucketID {
	if to := OtherBucket(x); to != 0 {
		return to
	}
	return x.Scope.Bucket
}

// Same reports whether two jobs were asked to do the same.
func Same(a, b *control.Xaction) bool {
	return a.Kind == b.Kind && a.Scope == b.Scope && maps.Equal(asked(a), asked(b))
}

// asked returns the parameters of a job without its cutoff.
func asked(x *control.Xaction) map[string]string {
	if !hasCutoff(x) {
		return x.Parameters
	}
	parameters := maps.Clone(x.Parameters)
	delete(parameters, cutoff.ParameterStamp)
	delete(parameters, cutoff.ParameterSecond)
	return parameters
}

func hasCutoff(x *control.Xaction) bool { return x.Parameters[cutoff.ParameterStamp] != "" }

// duplicateOf finds the job that does, or has just done, what x would: the first of those that came before it.
func duplicateOf(k *job.Kind, x *control.Xaction, register []*control.Xaction) *control.Xaction {
	for _, other := range register {
		if other == x {
			return nil
		}
		if !Same(x, other) {
			continue
		}
		// An earlier cutoff leaves objects that x is to take, so it stands in only for what looks like a retry.
		retry := x.Key == "" && time.UnixMilli(x.Created).Sub(time.UnixMilli(other.Created)).Abs() <= k.Window
		if !other.State.Finished() && (retry || !hasCutoff(x)) {
			return other
		}
		recent := time.UnixMilli(x.Created).Sub(time.UnixMilli(other.Ended)).Abs() <= k.Window // either clock may have been wrong
		urgent := x.Parameters[job.ParameterUrgent] != ""                                      // its work has come up since
		if other.State == control.XactionCompleted && x.Key == "" && k.Window > 0 && recent && !urgent {
			return other
		}
	}
	return nil
}

// duplicateError is the error of a job that was folded into another; DuplicateOf reads the id in it.
const duplicateError = "the same as "

// DuplicateOf is the id of the job that one in the state duplicate was folded into; "" for any other.
func DuplicateOf(x *control.Xaction) string {
	if x.State != control.XactionDuplicate || len(x.Error) < len(duplicateError) {
		return ""
	}
	return x.Error[len(duplicateError):]
}
