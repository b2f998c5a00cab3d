package s3

import (
	"context"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	awss3 "github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"

	"github.com/ais/ais"
)

func TestBucketTagging(t *testing.T) {
	w := newWorld(t)
	bucket := aws.String(w.bucket("tagged-bucket"))
	get := func() (string, error) {
		out, err := w.client.GetBucketTagging(t.Context(), &awss3.GetBucketTaggingInput{Bucket: bucket})
		if err != nil {
			return "", err
		}
		var b strings.Builder
		for _, tag := range out.TagSet {
			b.WriteString(*tag.Key + "=" + *tag.Value + ";")
		}
		return b.String(), nil
	}
	_, err := get()
	w.wantCode(err, "NoSuchTagSet")
	for _, want := range []string{"team=öl & gas;empty=;", "team=wind;"} {
		var tags []types.Tag
		for field := range strings.SplitSeq(strings.TrimSuffix(want, ";"), ";") {
			name, value, _ := strings.Cut(field, "=")
			tags = append(tags, types.Tag{Key: &name, Value: aws.String(strings.ReplaceAll(value, "&", "and"))})
		}
		if _, err := w.client.PutBucketTagging(t.Context(), &awss3.PutBucketTaggingInput{Bucket: bucket, Tagging: &types.Tagging{TagSet: tags}}); err != nil {
			t.Fatal(err)
		}
		if got, err := get(); err != nil || got != strings.ReplaceAll(want, "&", "and") {
			t.Errorf("tags: got %q, %v, want %q", got, err, want)
		}
	}
	for range 2 {
		if _, err := w.client.DeleteBucketTagging(t.Context(), &awss3.DeleteBucketTaggingInput{Bucket: bucket}); err != nil {
			t.Error(err)
		}
	}
	_, err = get()
	w.wantCode(err, "NoSuchTagSet")
}

// TestTaggedFromTheStart: tags may be given when a bucket is made.
func TestTaggedFromTheStart(t *testing.T) {
	w := newWorld(t)
	w.expect(400, "InvalidTag", "PUT", "/tagged-bucket", "<CreateBucketConfiguration><Tags><Tag><Key>!</Key><Value>1</Value></Tag></Tags></CreateBucketConfiguration>")
	w.expect(200, "", "PUT", "/tagged-bucket", "<CreateBucketConfiguration><Tags><Tag><Key>a</Key><Value>1</Value></Tag></Tags></CreateBucketConfiguration>")
	if got := w.expect(200, "", "GET", "/tagged-bucket?tagging", ""); !strings.Contains(got.body, "<Key>a</Key><Value>1</Value>") {
		t.Errorf("tags: got %s", got.body)
	}
}

func TestPutBucketTaggingRefused(t *testing.T) {
	w := newWorld(t)
	w.bucket("tagged-bucket")
	tag := func(name, value string) string {
		return "<Tag><Key>" + name + "</Key><Value>" + value + "</Value></Tag>"
	}
	set := func(tags string) string { return "<Tagging><TagSet>" + tags + "</TagSet></Tagging>" }
	var many strings.Builder
	for i := range bucketTagsMax + 1 {
		many.WriteString(tag("tag"+itoa(int64(i)), ""))
	}
	w.expect(204, "", "PUT", "/tagged-bucket?tagging", set(tag("kept", "yes")))
	for _, c := range []struct {
		name, body, code string
		headers          []string
	}{
		{"no body", "", "MissingRequestBodyError", nil},
		{"not XML", "tags", "MalformedXML", nil},
		{"another document", "<Tags/>", "MalformedXML", nil},
		{"no set", "<Tagging/>", "MalformedXML", nil},
		{"a tag without a value", set("<Tag><Key>a</Key></Tag>"), "MalformedXML", nil},
		{"too large", set(strings.Repeat(" ", smallBodyMax)), "MaxMessageLengthExceeded", nil},
		{"too many", set(many.String()), "BadRequest", nil},
		{"a tag twice", set(tag("a", "1") + tag("a", "2")), "InvalidTag", nil},
		{"a sign that is not allowed", set(tag("a", "b,c")), "InvalidTag", nil},
		{"another digest", set(tag("a", "b")), "BadDigest", []string{"Content-MD5", "1B2M2Y8AsgTpgAmY7PhCfg=="}},
		{"half a digest", set(tag("a", "b")), "InvalidDigest", []string{"Content-MD5", "1B2M2Y8"}},
		{"another checksum", set(tag("a", "b")), "BadDigest", []string{"X-Amz-Checksum-Crc32", "AAAAAA=="}},
	} {
		if got := w.do("PUT", "/tagged-bucket?tagging", c.body, c.headers...); got.status != 400 || got.code() != c.code {
			t.Errorf("%s: got %d %s, want 400 %s", c.name, got.status, got.code(), c.code)
		}
	}
	if got := w.do("GET", "/tagged-bucket?tagging", ""); !strings.Contains(got.body, "<Key>kept</Key>") {
		t.Errorf("after refused documents: got %s, want the one before", got.body)
	}
}

// overtaken is a control state in which another change always comes first, a few times.
type overtaken struct {
	known
	left atomic.Int32
}

type known interface{ Buckets }

func (o *overtaken) UpdateBucket(ctx context.Context, b ais.Bucket) (*ais.Bucket, error) {
	if o.left.Add(-1) >= 0 {
		now, err := o.known.Bucket(b.Name)
		if err != nil {
			return nil, err
		}
		other := *now
		setProperty(&other, "other", itoa(int64(o.left.Load())))
		if _, err := o.known.UpdateBucket(ctx, other); err != nil {
			return nil, err
		}
	}
	return o.known.UpdateBucket(ctx, b)
}

// TestChangesMeet: a change that another one overtakes is made on top of it; neither is lost.
func TestChangesMeet(t *testing.T) {
	state := &overtaken{}
	w := newWorld(t, func(c *setup) { state.known, c.Buckets = c.Buckets, state })
	w.bucket("busy-bucket")
	put := func(status int, code string) {
		t.Helper()
		w.expect(status, code, "PUT", "/busy-bucket?tagging", "<Tagging><TagSet><Tag><Key>a</Key><Value>b</Value></Tag></TagSet></Tagging>")
	}
	state.left.Store(3)
	put(204, "")
	b, err := state.Bucket("busy-bucket")
	if err != nil || b.Properties["other"] != "0" || b.Properties["tagging"] == "" {
		t.Errorf("got properties %v, %v, want both changes", b.Properties, err)
	}
	state.left.Store(changeTries)
	put(409, "OperationAborted")
}

// TestManyChanges: however many change a bucket at once on a node, nobody is told to try again.
func TestManyChanges(t *testing.T) {
	w := newWorld(t)
	w.bucket("busy-bucket")
	var all sync.WaitGroup
	for range 40 {
		all.Go(func() { w.expect(204, "", "PUT", "/busy-bucket?tagging", "<Tagging><TagSet></TagSet></Tagging>") })
	}
	all.Wait()
}

// TestParsedOnce: a document is parsed once in a revision of its bucket, and never an old one is given.
func TestParsedOnce(t *testing.T) {
	parses := 0
	d := bucketDocument[string]{property: "note", parse: func(b []byte) (*string, error) {
		parses++
		s := string(b)
		return &s, nil
	}}
	h := &Handler{}
	for _, c := range []struct {
		id       ais.BucketID
		revision ais.ControlIndex
		text     string
		parses   int
	}{{1, 1, "one", 1}, {1, 1, "one", 1}, {2, 1, "two", 2}, {1, 1, "one", 2}, {1, 5, "new", 3}, {1, 5, "new", 3}} {
		b := &ais.Bucket{ID: c.id, Revision: c.revision, Properties: map[string]string{"note": c.text}}
		got, err := d.parsed(h, b)
		if err != nil || *got != c.text || parses != c.parses {
			t.Errorf("bucket %d, revision %d: got %q, %v after %d parses, want %q after %d", c.id, c.revision, *got, err, parses, c.text, c.parses)
		}
	}
	if got, err := d.parsed(h, &ais.Bucket{ID: 1, Revision: 6}); got != nil || err != nil || parses != 3 {
		t.Errorf("a bucket without the document: got %v, %v, want none", got, err)
	}
}
