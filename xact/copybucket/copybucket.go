package copybucket

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

// Name is the name of the kind.
const Name = "copy-bucket"

// Kind copies the current versions under the same keys. The home of each new object reads it from its source, so the
// runner carries no payload.
var Kind = job.Kind{
	Name: Name, Says: "Copy the objects of a bucket, or those below a prefix, to another bucket",
	Way: job.Leased, Scope: job.OfBucket, Startable: true,
	Parameters: []job.Parameter{
		{Name: job.ParameterTo, Says: "the destination bucket", Required: true, Bucket: true},
		{Name: job.ParameterPrefix, Says: "copy only the keys with this prefix"},
	},
	Exclusive: true, Authorized: true, Window: 10 * time.Second,
	Tries: 10, Step: 30 * time.Second, Batch: 1, Memory: 32 << 20,
	Check: check, Work: job.Patient(work),
}

// A batch ends after this many bytes of objects or of keys.
const (
	batchBytes    = 64 << 20
	batchKeyBytes = 512 << 10
)

func check(s job.Start) error {
	if job.OtherBucket(s.Job) == s.Job.Scope.Bucket {
		return job.Refuse(ais.Invalid, "%s: a bucket cannot be copied to itself", Name)
	}
	return nil
}

func work(ctx context.Context, env *job.Env, t *job.Task) error {
	from, err := env.Bucket(t.Job.Scope.Bucket)
	if err != nil {
		return err
	}
	to, err := env.Bucket(job.OtherBucket(t.Job))
	if err != nil {
		return err
	}
	return job.Walk(ctx, env, t, from, to, func(entries []ais.ListEntry) (results []error) {
		c := &ais.CopyRequest{From: from, To: to, Before: t.Job.Created / 1000}
		size, keyBytes, sizeMax := int64(0), 0, int64(batchBytes)
		if rate := env.Config().Get(control.JobsBandwidth).Size(); rate > 0 {
			sizeMax = min(sizeMax, rate) // so that a throttled job shows progress every second
		}
		for i := 0; i < len(entries) && size < sizeMax && keyBytes < batchKeyBytes; i++ {
			c.Names = append(c.Names, entries[i].Name)
			size, keyBytes = size+entries[i].Size, keyBytes+len(entries[i].Name)
		}
		if err := env.Transfer(ctx, t, size); err != nil {
			return []error{ais.Errorf(ais.Canceled, "%w", err)}
		}
		for _, o := range env.Objects.CopyFor(ctx, t.Pass(), c, t.Done) {
			results = append(results, o.Err)
		}
		return results
	})
}
