package s3

import (
	"github.com/ais/ais"
)

// The configuration that S3 keeps about a bucket or an object and that does not exist here: reading it
// says so in the words of AWS, for clients ask before they do other things. To delete what is not
// there succeeds. To set it is NotImplemented, by the table of operations.

// none is an operation that reads what is never there.
func none(c code) func(*request) error {
	return func(r *request) error {
		return &failure{code: c, detail: []ais.Pair{{Name: "BucketName", Value: r.bucket.Name}}}
	}
}

func (r *request) nothingToDelete() error {
	r.noContent()
	return nil
}

// deleteReplication does not report success for a bucket that continues to be replicated.
func (r *request) deleteReplication() error {
	if r.bucket.ReplicatesTo() != "" {
		return failWith(codeInvalidBucketState, "The bucket is replicated by its property 'replicate'. Change that with 'ais bucket props'.")
	}
	return r.nothingToDelete()
}

// stat finds the object, or the version of it, that the request is about.
func (r *request) stat() (*ais.Object, error) {
	v, err := r.readVersion()
	if err != nil {
		return nil, err
	}
	o, err := r.caller.Stat(string(r.op.action), r.on(v))
	if err != nil {
		return nil, r.about(err, v)
	}
	return o, nil
}
