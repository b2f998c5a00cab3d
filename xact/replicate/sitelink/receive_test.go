package sitelink

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/siteorder"
)

// bypassing is a key that may delete versions and bypass a governance retention.
type bypassing struct {
	Rights
	change error
}

func (bypassing) MayBypass(*ais.Bucket, string, ais.VersionID) bool             { return true }
func (bypassing) AllowDelete(*ais.Bucket, string, *ais.VersionID) error         { return nil }
func (r bypassing) AllowChange(*ais.Bucket, *ais.Object, *ais.Attributes) error { return r.change }

func TestPassingAHoldNeedsTheRightToLiftIt(t *testing.T) {
	for _, change := range []error{nil, ais.Errorf(ais.Denied, "no s3:PutObjectLegalHold")} {
		a := arrival{Receiver: &Receiver{}, header: header{From: 1, Kind: siteorder.Tombstone}, who: bypassing{change: change}, bucket: &ais.Bucket{Versioning: ais.VersioningEnabled},
			object: &ais.Object{Attributes: siteorder.Arrived(ais.Attributes{LegalHold: ais.LegalHoldOn}, 1, 2)}}
		a.meta.Version = ais.VersionID{1}
		if got := a.mayRemove(); (got == nil) != (change == nil) {
			t.Errorf("got %v, want %v", got, change)
		}
	}
}

// countingStore counts the records that are read. It encrypts nothing.
type countingStore struct {
	Store
	Envelopes
	keys map[string][]siteorder.Record // oldest first
	read int
}

func (s *countingStore) History(_ context.Context, _ *ais.Bucket, key string) (siteorder.History, error) {
	s.read += 1 + len(s.keys[key])
	return siteorder.History{Records: s.keys[key]}, nil
}

func (s *countingStore) Head(_ context.Context, _ *ais.Bucket, key string, _ ais.VersionID) (siteorder.History, error) {
	all := s.keys[key]
	newest := all[max(len(all)-1, 0):] // every offered version is new
	s.read += 1 + len(newest)
	return siteorder.History{Records: newest}, nil
}

func (s *countingStore) Put(_ context.Context, r *ais.PutRequest) (*ais.Object, error) {
	return nil, s.add(r.Name, siteorder.Data, r.Condition.Arrival)
}

func (s *countingStore) Delete(_ context.Context, r *ais.DeleteRequest) (ais.DeleteResult, error) {
	return ais.DeleteResult{}, s.add(r.Name, siteorder.Marker, r.Condition.Arrival)
}

func (s *countingStore) add(key string, kind siteorder.Kind, a *ais.Arrival) error {
	s.keys[key] = append(s.keys[key], siteorder.Record{Kind: kind, Version: a.Version, Created: a.Created})
	return nil
}

func (*countingStore) NewEnvelope(context.Context, *ais.Bucket, bool, bool) ([]byte, error) {
	return nil, nil
}

func (bypassing) AllowVersion(*ais.Bucket, string, *ais.Attributes) error { return nil }

func TestVersionsOfOneKeyCostAtMostTwiceAsMuchAsKeys(t *testing.T) {
	const count = 3000
	cost := func(keys int) int {
		s := &countingStore{keys: map[string][]siteorder.Record{}}
		for i := range count {
			a := arrival{Receiver: &Receiver{Store: s, Envelopes: s}, header: header{Step: stepContent, From: 1, Kind: siteorder.Data, Latest: true},
				who: bypassing{}, bucket: &ais.Bucket{Versioning: ais.VersioningEnabled}, key: fmt.Sprint(i % keys), body: strings.NewReader("")}
			if i%3 == 2 {
				a.Kind = siteorder.Marker
				a.Covers = keys == 1
			}
			a.meta.Created = new(siteorder.History).Next(time.Unix(int64(1+i), 0), 0)
			a.meta.Version = ais.VersionID(a.meta.Created)
			if reply, err := a.apply(t.Context()); err != nil || reply.Result != Stored {
				t.Fatalf("record %d: got %+v, %v", i, reply, err)
			}
		}
		return s.read
	}
	if versions, keys := cost(1), cost(count); versions > 2*keys {
		t.Errorf("%d versions of a key read %d records, and as many keys %d", count, versions, keys)
	}
}
