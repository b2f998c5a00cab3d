package control

import "testing"

func TestMailAddressAsAccessKey(t *testing.T) {
	put := KeyPut{Key: Key{AccessKey: "ann+s3@example.com", Secret: "long-enough"}}
	if err := Check(put); err != nil {
		t.Fatal(err)
	}
	if _, err := (&FirstStart{AccessKey: put.Key.AccessKey, Secret: put.Key.Secret}).rootKey(); err != nil {
		t.Errorf("as the first root key: %v", err)
	}
}
