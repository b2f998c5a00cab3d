package restapi_test

import (
	"context"
	"encoding/json"
	"net/http"
	"testing"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
)

// fixedMeter finds the same in every bucket.
type fixedMeter struct{}

func (fixedMeter) Usage(_ context.Context, buckets []*ais.Bucket) (all []ais.BucketUsage, _ error) {
	for range buckets {
		all = append(all, ais.BucketUsage{Usage: ais.Usage{Objects: 1, Versions: 2, DeleteMarkers: 3, Bytes: 4, UploadBytes: 5}, Approximate: true})
	}
	return all, nil
}

// visitUsage needs the newest command level.
func visitUsage(t *testing.T, s *service, c *api.Client) {
	t.Helper()
	if _, err := c.CreateBucket(t.Context(), api.BucketCreate{Name: "measured"}); err != nil {
		t.Fatal(err)
	}
	if _, err := c.ChangeBucket(t.Context(), "measured", api.BucketChange{QuotaBytes: new(int64(9)), QuotaObjects: new(int64(7))}); err != nil {
		t.Fatal(err)
	}
	want := api.Usage{Bucket: "measured", Objects: 1, Versions: 2, DeleteMarkers: 3, Bytes: 4, UploadBytes: 5, Approximate: true,
		QuotaBytes: 9, QuotaObjects: 7, OverQuota: true}
	var got api.Usage
	status, _, body := s.raw(t, http.MethodGet, "/v1/buckets/measured/usage", "", nil)
	if err := json.Unmarshal([]byte(body), &got); err != nil || got != want {
		t.Errorf("usage: got %d %s, want %+v", status, body, want)
	}
}

func TestTagSearchRefusesBadConditions(t *testing.T) {
	s := start(t)
	if status, _, body := s.raw(t, http.MethodPost, "/v1/buckets", `{"name": "old"}`, nil); status != http.StatusCreated {
		t.Fatalf("create: got %d %s", status, body)
	}
	for query, want := range map[string]int{"tag=k": 400, "tag=%3Dv": 400, "tag=k%3Dv&versions=true": 400} {
		if status, _, body := s.raw(t, http.MethodGet, "/v1/buckets/old/objects?"+query, "", nil); status != want {
			t.Errorf("%s: got %d %s, want %d", query, status, body, want)
		}
	}
}
