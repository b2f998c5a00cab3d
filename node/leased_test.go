package node

import (
	"context"
	"testing"

	"github.com/ais/ais"
)

// expiringStore is a store whose node loses its lease during the first request.
type expiringStore struct {
	namedStore
	expired bool
}

func (s *expiringStore) lease() error {
	if s.expired {
		return ais.Errorf(ais.Unavailable, "lease expired")
	}
	return nil
}

func (s *expiringStore) Put(context.Context, *ais.PutRequest) (*ais.Object, error) {
	s.expired = true
	return &ais.Object{}, nil
}

func (s *expiringStore) Open(context.Context, *ais.Bucket, string, *ais.VersionID) (ais.ObjectReader, error) {
	s.expired = true
	return nil, ais.Errorf(ais.NotFound, "no such object")
}

// Another node may have become the home meanwhile, and would not know of the write.
func TestWriteIsNotAcknowledgedAfterLeaseExpiry(t *testing.T) {
	s := &expiringStore{}
	if o, err := (leasedStore{s, s.lease}).Put(t.Context(), &ais.PutRequest{}); o != nil || !ais.IsKind(err, ais.Unavailable) {
		t.Errorf("put: got %v, %v, want Unavailable", o, err)
	}
}

// Another node may have become the home meanwhile, and created the object.
func TestReadIsNotAnsweredAfterLeaseExpiry(t *testing.T) {
	s := &expiringStore{}
	if _, err := (leasedStore{s, s.lease}).Open(t.Context(), &ais.Bucket{}, "key", nil); !ais.IsKind(err, ais.Unavailable) {
		t.Errorf("get: got %v, want Unavailable", err)
	}
}
