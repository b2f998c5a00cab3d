package control

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/feature"
)

func TestMailAddressAsAccessKeyNeedsUpgradedNodes(t *testing.T) {
	put := KeyPut{Key: Key{AccessKey: "ann+s3@example.com", Secret: "long-enough"}}
	if err := Check(put); err != nil {
		t.Fatal(err)
	}
	if err := CheckLevel(&View{level: feature.DataServices - 1}, put); !ais.IsKind(err, ais.Unavailable) {
		t.Errorf("before the upgrade: got %v, want Unavailable", err)
	}
	if err := CheckLevel(&View{level: feature.DataServices}, put); err != nil {
		t.Errorf("after the upgrade: %v", err)
	}
	if _, err := (&FirstStart{AccessKey: put.Key.AccessKey, Secret: put.Key.Secret}).rootKey(); !ais.IsKind(err, ais.Invalid) {
		t.Errorf("as the first root key: got %v, want Invalid", err)
	}
}
