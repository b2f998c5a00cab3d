package sitelink

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/redundancy/siteorder"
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
			object: &ais.Object{Attributes: siteorder.Arrived(ais.Attributes{LegalHold: ais.LegalHoldOn}, 1)}}
		a.meta.Version = ais.VersionID{1}
		if got := a.mayRemove(); (got == nil) != (change == nil) {
			t.Errorf("got %v, want %v", got, change)
		}
	}
}
