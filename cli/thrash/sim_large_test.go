//go:build simulation

package thrash

import (
	"bytes"
	"context"
	"encoding/xml"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"
	"sync"

	"github.com/ais/ais"
)

// The large bucket has the objects that are too costly for the steady clients. Its oldest ones make room for new ones.

const (
	largeBucket   = "large"
	largeKeptMax  = 10 << 20 // bytes of its objects
	largeLostMax  = 24 << 20 // bytes of the uploads without an answer, which may take space until the end
	mediumLeast   = 256 << 10
	mediumClients = 6
)

func (c shape) hasLargeBucket() bool { return c.extents || c.medium || c.parts }

// largeLog is the objectLog of that bucket.
type largeLog struct {
	objectLog
	uploads int
	sent    int64 // bytes
}

func (b *largeLog) create() {
	policy, _ := b.world.shape.coldPolicy()
	if b.world.shape.seed%3 == 0 {
		policy = b.world.shape.policy
	}
	b.world.createBucket(largeBucket, policy)
}

// putExtents stores an object of two or three extents. Some are just around the end of an extent.
func (f *fault) putExtents() bool {
	size := oneOf[int64](f.random, 1, 2) * ais.ExtentMax
	size += oneOf(f.random, 0, 1, 1+f.random.Int64N(ais.ExtentMax/2), 1+f.random.Int64N(ais.ExtentMax/2))
	return f.upload(0, size)
}

// putMedium has several clients store objects at the same moment, so that they can share a coded set.
func (f *fault) putMedium() bool {
	sizes := make([]int64, 2+f.random.IntN(mediumClients-1))
	for i := range sizes {
		sizes[i] = mediumLeast + f.random.Int64N(mediumLeast)
	}
	sizes[0] = mediumLeast + f.random.Int64N(4<<20-mediumLeast)
	return f.upload(0, sizes...)
}

// putParts stores an object in two to four parts, which are replicated, coded on arrival, or of several extents.
func (f *fault) putParts() bool {
	part := oneOf[int64](f.random, ais.PartMin, 600<<10, 1100<<10, ais.ExtentMax+100<<10)
	full := 1 + f.random.Int64N(min(3, 4<<20/part))
	return f.upload(part, full*part+1+f.random.Int64N(part))
}

// upload stores objects at once, while the server may lose power. With the part size 0, each is one PUT.
func (f *fault) upload(partBytes int64, sizes ...int64) bool {
	b := f.large
	if b == nil || b.sent-bytesOf(b.with(there, either, gone)) > largeLostMax {
		return false
	}
	var clients sync.WaitGroup
	defer clients.Wait()
	b.makeRoom(sizes)
	for _, size := range sizes {
		b.uploads++
		b.sent += size
		key := fmt.Sprint("large/", b.uploads)
		header := map[string]string{}
		if f.oneIn(4) {
			header["X-Amz-Server-Side-Encryption"] = "AES256"
		}
		client := f.newClient()
		clients.Go(func() {
			if partBytes == 0 {
				b.put(f.ctx, client, key, size, header)
			} else {
				b.putInParts(f.ctx, client, key, size, partBytes, header)
			}
		})
	}
	f.maybeCrash()
	return true
}

func bytesOf(objects []*loggedObject) (sum int64) {
	for _, o := range objects {
		sum += o.value.Size
	}
	return sum
}

func (b *largeLog) makeRoom(sizes []int64) {
	kept := b.with(there, either)
	excess := bytesOf(kept) - largeKeptMax
	for _, size := range sizes {
		excess += size
	}
	for _, o := range kept {
		if excess > 0 {
			b.remove(b.world.ctx, b.world.hasty[0], o)
		}
		excess -= o.value.Size
	}
}

// putInParts is put by a multipart upload. It sends the last part first.
func (b *objectLog) putInParts(ctx context.Context, prober *worker, key string, size, partBytes int64, header map[string]string) {
	value := nextValue(prober, key, size, header)
	path := "/" + b.bucket + "/" + key
	r, ok := prober.insist(ctx, &call{method: http.MethodPost, path: path, query: "uploads=", header: header})
	if !ok {
		return
	}
	var made struct {
		ID string `xml:"UploadId"`
	}
	must(xml.Unmarshal(r.body, &made))
	upload := "uploadId=" + url.QueryEscape(made.ID)
	list := "</CompleteMultipartUpload>"
	for i, part := range slices.Backward(slices.Collect(slices.Chunk(value.Bytes(), int(partBytes)))) {
		r, ok := prober.insist(ctx, &call{method: http.MethodPut, path: path, query: fmt.Sprintf("partNumber=%d&%s", i+1, upload), body: part})
		if !ok {
			return
		}
		list = fmt.Sprintf("<Part><PartNumber>%d</PartNumber><ETag>%s</ETag></Part>", i+1, r.etag()) + list
	}
	r, ok = prober.insist(ctx, &call{method: http.MethodPost, path: path, query: upload, body: []byte("<CompleteMultipartUpload>" + list)})
	if ok && bodyTag(r) != "" {
		b.add(value, r)
	}
}

// checkRange reads some bytes of an object, from anywhere. An error means that the request has failed.
func (b *objectLog) checkRange(o *loggedObject) error {
	from := rand.N(o.value.Size)
	to := from + 1 + rand.N(o.value.Size-from)>>rand.N(16)
	get := b.call(http.MethodGet, o.name)
	get.header = map[string]string{"Range": fmt.Sprintf("bytes=%d-%d", from, to-1)}
	r, err := b.world.send(get)
	if err == nil && !bytes.Equal(r.body, o.value.AppendRange(nil, from, to)) {
		b.world.ledger.violation(&Violation{Kind: WrongBytes, Message: fmt.Sprintf("the range %d to %d of %s", from, to-1, o.name.key)})
	}
	return err
}
