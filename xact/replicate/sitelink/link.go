package sitelink

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"hash/crc32"
	"io"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/siteorder"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/xact/remote"
)

const (
	tries      = 5
	retryPause = 100 * time.Millisecond
	paceBytes  = 1 << 20
)

// Link is the way to a bucket of another cluster. It is safe for concurrent use.
type Link struct {
	Bucket   remote.Bucket
	From, To siteorder.Site
	Policy   string // PolicyOf the sending bucket
	// Pace is told of the bytes that are about to be sent, and may wait.
	Pace func(ctx context.Context, bytes int64) error
}

// Offer is a record for the other site.
type Offer struct {
	siteorder.Record
	Key       string
	Ask       bool // only find out whether a tombstone would delete something
	Overwrite bool // as in siteorder.Terms
	Latest    bool // it is the newest version of its key
	Covers    bool // it is a delete marker above a version

	// Of data only.
	Content ais.ObjectReader // decrypted, unless the key is a customer's
	Parts   []ais.PartInfo   // nil unless it was uploaded in parts
}

func (l *Link) pairingPath() string {
	return "/v1/buckets/" + url.PathEscape(l.Bucket.Name) + "/pairing"
}

// Status asks for the state of the other bucket.
func (l *Link) Status(ctx context.Context) (p Pairing, err error) {
	err = l.persist(ctx, func() error { return l.Bucket.REST(ctx, http.MethodGet, l.pairingPath(), "", nil, 0, &p) })
	return p, err
}

// Pair has the other bucket prepared for the versions of this one, and returns its new state.
func (l *Link) Pair(ctx context.Context, own Pairing) (p Pairing, err error) {
	text, _ := json.Marshal(own) // no field can fail
	err = l.persist(ctx, func() error {
		return l.Bucket.REST(ctx, http.MethodPut, l.pairingPath(), "", bytes.NewReader(text), int64(len(text)), &p)
	})
	return p, err
}

// persist repeats a request while that may help. A refusal may be for a region that only an S3 reply reveals.
func (l *Link) persist(ctx context.Context, request func() error) error {
	for try := 0; ; try++ {
		err := request()
		noun := ais.NounOf(err)
		again := remote.VerdictOf(err) == remote.Away || noun == remote.NounChanged ||
			try == 0 && (noun == remote.NounRefused || noun == remote.NounDenied) && l.Bucket.Probe(ctx, "") == nil
		if !again || try == tries-1 || flow.Sleep(ctx, retryPause<<try) != nil {
			return err
		}
	}
}

// Offer sends a record without its bytes.
func (l *Link) Offer(ctx context.Context, o *Offer) (Reply, error) {
	if o.Ask {
		return l.exchange(ctx, o, header{Step: stepAsk}, 0, 0)
	}
	return l.exchange(ctx, o, header{Step: stepOffer}, 0, 0)
}

// Send sends a version with its bytes. One that has parts must have been offered, and arrived is from that reply.
func (l *Link) Send(ctx context.Context, o *Offer, arrived []int) (Reply, error) {
	if o.Parts == nil {
		return l.exchange(ctx, o, header{Step: stepContent}, 0, o.Content.Object().Size)
	}
	var missing []ais.PartInfo
	var offsets, sizes []int64
	var offset int64
	for _, p := range o.Parts {
		if _, there := slices.BinarySearch(arrived, p.Number); !there {
			missing = append(missing, p)
			offsets = append(offsets, offset)
			sizes = append(sizes, p.Size)
		}
		offset += p.Size
	}
	err := l.Bucket.SendEach(ctx, o.Content, sizes, func(ctx context.Context, i int, content ais.ObjectReader) error {
		shared := *o
		shared.Content = content
		return l.sendPart(ctx, &shared, missing[i], offsets[i])
	})
	if end, ended := errors.AsType[unwanted](err); ended {
		return end.Reply, nil
	}
	if err != nil {
		return Reply{}, err
	}
	return l.exchange(ctx, o, header{Step: stepComplete, Parts: partsDigest(o.Parts)}, 0, 0)
}

// unwanted is the reply to a part that makes the others useless.
type unwanted struct{ Reply }

func (u unwanted) Error() string { return "the version is no longer wanted: " + u.Result }

func (l *Link) sendPart(ctx context.Context, o *Offer, p ais.PartInfo, offset int64) error {
	meta := format.AppendMeta(nil, &format.Meta{PartNumber: uint32(p.Number), Attributes: ais.Attributes{ETag: p.ETag, Checksum: p.Checksum}})
	reply, err := l.exchange(ctx, o, header{Step: stepPart, Part: &part{p.Size, meta}}, offset, p.Size)
	if err == nil && reply.Result != Wanted {
		return unwanted{reply}
	}
	return err
}

// exchange sends one message, with a range of the content.
func (l *Link) exchange(ctx context.Context, o *Offer, h header, offset, size int64) (reply Reply, err error) {
	meta := format.Meta{Version: o.Version, Created: o.Created, ModifiedUnix: o.ModifiedUnix, PartCount: uint32(len(o.Parts))}
	if o.Content != nil {
		h.Size, meta.Attributes = o.Content.Object().Size, o.Content.Object().Attributes.Unarchived()
		meta.Attributes.Imported = nil
	}
	h.From, h.To, h.Kind, h.Meta, h.Overwrite, h.Latest, h.Covers = l.From, l.To, o.Kind, format.AppendMeta(nil, &meta), o.Overwrite, o.Latest, o.Covers
	h.Policy = l.Policy
	text, _ := json.Marshal(h) // no field can fail
	head := append(binary.BigEndian.AppendUint32(nil, uint32(len(text))), text...)
	path := string(auth.AppendPath([]byte("/v1/replicas/"+url.PathEscape(l.Bucket.Name)+"/"), o.Key))
	request := func(body io.Reader) error {
		return l.Bucket.REST(ctx, http.MethodPut, path, "digest="+digestOf(text)+"&redirect=false", body, int64(len(head))+size+crc32.Size, &reply)
	}
	write := func(w io.Writer) error { return l.writeContent(ctx, w, o.Content, offset, size) }
	err = l.persist(ctx, func() error {
		if size > ais.InlineMax {
			return stream(write, func(content io.Reader) error { return request(io.MultiReader(bytes.NewReader(head), content)) })
		}
		body := bytes.NewBuffer(slices.Grow(slices.Clip(head), int(size)+crc32.Size))
		if err := write(body); err != nil {
			return err
		}
		return request(body)
	})
	if err == nil && !slices.Contains([]string{Equal, Stored, Wanted, Newer, Locked}, reply.Result) {
		err = ais.Errorf(ais.Unavailable, "remote %q gives the unknown result %.40q", l.Bucket.Remote(), reply.Result)
	}
	return reply, err
}

func (l *Link) writeContent(ctx context.Context, w io.Writer, content ais.ObjectReader, offset, size int64) error {
	sum := crc32.New(crc32.MakeTable(crc32.Castagnoli))
	for end := offset + size; offset < end; offset += paceBytes {
		n := min(paceBytes, end-offset)
		if err := l.Pace(ctx, n); err != nil {
			return err
		}
		if err := content.WriteRange(ctx, io.MultiWriter(sum, w), offset, n); err != nil {
			return err
		}
	}
	_, err := w.Write(sum.Sum(nil))
	return err
}

// stream connects write to read. If write fails by itself, that is the error: the remote has not caused it.
func stream(write func(io.Writer) error, read func(io.Reader) error) error {
	r, w := io.Pipe()
	failed := make(chan error, 1)
	var writer sync.WaitGroup
	writer.Go(func() {
		err := write(w)
		failed <- err
		w.CloseWithError(err)
	})
	err := read(r)
	if err != nil && len(failed) > 0 {
		err = cmp.Or(<-failed, err)
	}
	_ = r.Close() // it ends the writer, and cannot fail
	writer.Wait()
	return err
}
