package s3

import (
	"context"
	"crypto/md5"
	"io"
	"strings"
	"sync"
	"time"

	"github.com/ais/ais"
)

// bulkRemembered is how long the success of a bulk upload waits for a retry, which minio-go begins within seconds.
const bulkRemembered = time.Minute

// bulkID names one call of minio-go's PutObjectsSnowball, in all its attempts. The zero value names none.
type bulkID struct {
	bucket    ais.BucketID
	key       string
	accessKey string
}

// id relies on the random key that minio-go gives the tar file. That key also leads every attempt to the same node.
func (u bulkUpload) id() bulkID {
	random, prefixed := strings.CutPrefix(u.r.address.key, "snowball-upload-")
	random, suffixed := strings.CutSuffix(random, ".tar")
	generated := prefixed && suffixed && len(random) >= 12 && len(random) <= 16 && strings.Trim(random, "0123456789abcdef") == ""
	if !generated || !isMinioGo(u.r.ctx) {
		return bulkID{}
	}
	return bulkID{bucket: u.r.bucket.ID, key: strings.Clone(u.r.address.key), accessKey: strings.Clone(u.r.identity.AccessKey)}
}

// await verifies the body of a retry, and returns the result of the attempt that stores the same members.
func (u bulkUpload) await(earlier *bulkAttempt) error {
	r := u.r
	if _, err := io.Copy(io.Discard, &r.body); err != nil {
		return err
	}
	if err := r.body.finish(); err != nil {
		return err
	}
	if r.body.etag != earlier.sum {
		return failWith(codeOperationAborted, "Another bulk upload has just used this key. Use another key.")
	}
	select {
	case <-earlier.done:
		return earlier.err
	case <-r.context().Done():
		return ais.Errorf(ais.Canceled, "%w", context.Cause(r.context()))
	}
}

// bulkAttempts has the bulk uploads of minio-go that are being stored, or have just succeeded. That client gives up after
// a minute whatever it receives short of the status, and sends the file again. Its retries must not repeat the work.
type bulkAttempts struct {
	byID sync.Map // bulkID to *bulkAttempt
}

type bulkAttempt struct {
	sum  [md5.Size]byte // of the body
	done chan struct{}
	err  error // set before done is closed
}

// find returns nil if a request has to store the members itself.
func (b *bulkAttempts) find(id bulkID) *bulkAttempt {
	found, _ := b.byID.Load(id)
	a, _ := found.(*bulkAttempt)
	return a
}

// run calls store, and lets retries wait for it. A failure is not remembered, so that the next retry starts again.
func (b *bulkAttempts) run(id bulkID, sum [md5.Size]byte, store func() error) error {
	if id == (bulkID{}) {
		return store()
	}
	a := &bulkAttempt{sum: sum, done: make(chan struct{})}
	a.err = ais.Errorf(ais.Internal, "the bulk upload was interrupted") // stays after a panic
	b.byID.Store(id, a)
	forget := func() { b.byID.CompareAndDelete(id, a) }
	defer func() {
		if a.err == nil {
			time.AfterFunc(bulkRemembered, forget)
		} else {
			forget()
		}
		close(a.done)
	}()
	a.err = store()
	return a.err
}
