package gate

import (
	"context"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auth"
)

// reviewCounter is a cache whose lookups fail.
type reviewCounter struct {
	Objects
	Cache
	reviews int
}

func (*reviewCounter) Stat(context.Context, *ais.Bucket, string, *ais.VersionID) (*ais.Object, error) {
	return nil, ais.Errorf(ais.Unavailable, "the slot is being taken over")
}

func (r *reviewCounter) Review(context.Context, *ais.Bucket, string) error {
	r.reviews++
	return nil
}

func TestOnlyADenialSkipsTheReviewOfAHead(t *testing.T) {
	for statement, want := range map[string]int{
		`"Action":"s3:GetObject"`:    0,
		`"Action":"s3:PutObject"`:    1,
		`"Action":"s3:DeleteObject"`: 1,
		`"Action":"s3:*","Condition":{"StringEquals":{"s3:ExistingObjectTag/k":"v"}}`:        1,
		`"Action":"s3:PutObject","Condition":{"StringEquals":{"s3:RequestObjectTag/k":"v"}}`: 1,
	} {
		cache := &reviewCounter{}
		c := New(Config{Objects: cache, Cache: cache, Judge: access.NewJudge(access.BucketOwnerEnforced)}).NewCaller()
		c.Reset(t.Context(), auth.Identity{}, Recorded{}, time.Now())
		b := &ais.Bucket{ID: 1, Name: "b", Properties: map[string]string{ais.PropertyBackend: "remote/b",
			access.PolicyProperty: `{"Statement":{"Effect":"Allow","Principal":"*","Resource":"arn:aws:s3:::b/*",` + statement + `}}`}}
		if err := c.BeforeHead(Resource{Bucket: b, Key: "key"}); err != nil || cache.reviews != want {
			t.Errorf("%s: got %d reviews, %v; want %d", statement, cache.reviews, err, want)
		}
	}
}

// listedBackend is a cache with one tagged object, which cannot be opened.
type listedBackend struct {
	Objects
	Cache
}

func (listedBackend) List(context.Context, *ais.ListRequest) (*ais.ListPage, error) {
	return &ais.ListPage{Entries: []ais.ListEntry{{Name: "tagged"}}}, nil
}

func (l listedBackend) ListPromptly(ctx context.Context, r *ais.ListRequest) (*ais.ListPage, error) {
	return l.List(ctx, r)
}

func (listedBackend) StatListed(_ context.Context, _ *ais.Bucket, key string) (*ais.Object, error) {
	return taggedObject{key: key}.Object(), nil
}

func TestDetailsOfACachedBucketDownloadNothing(t *testing.T) {
	c := New(Config{Objects: listedBackend{}, Cache: listedBackend{}, Judge: access.NewJudge(access.BucketOwnerEnforced)}).NewCaller()
	c.Reset(t.Context(), auth.Identity{Root: true, User: &access.User{Root: true}}, Recorded{}, time.Now())
	b := &ais.Bucket{ID: 1, Name: "b", Properties: map[string]string{ais.PropertyBackend: "remote/b"}}
	if _, got, err := c.ListWithDetails(&ais.ListRequest{Bucket: b}); err != nil || len(got) != 1 || len(got[0].Tags) != 1 {
		t.Errorf("got %+v, %v; want the backend's tag", got, err)
	}
}
