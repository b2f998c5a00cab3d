package control

import (
	"testing"

	"github.com/ais/ais"
)

func TestANameKeepsItsQuota(t *testing.T) {
	t.Parallel()
	v := scripted(t, 1)
	apply := func(c Command) (b *ais.Bucket) {
		t.Helper()
		next, result, err := v.Apply(v.Index()+1, c)
		if err != nil {
			t.Fatal(err)
		}
		encoded, err := EncodeSnapshot(next)
		if err == nil {
			v, err = DecodeSnapshot(encoded)
		}
		if err != nil {
			t.Fatal(err)
		}
		return result.Bucket
	}
	fresh := func(name string) Command {
		return BucketCreate{Bucket: ais.Bucket{Name: name, Properties: map[string]string{ais.PropertyQuotaBytes: "5"}}}
	}
	apply(QuotaKeep{Bucket: "one", Bytes: 9, Objects: 2})
	apply(QuotaKeep{Bucket: "two", Bytes: 3})
	b := apply(fresh("one"))
	if want := (ais.Quota{Bytes: 5, Objects: 2}); b.Quota() != want {
		t.Errorf("created: got %+v, want %+v", b.Quota(), want)
	}
	if got, want := apply(BucketUpdate{Bucket: *b, Rename: "two"}).Quota(), (ais.Quota{Bytes: 3, Objects: 2}); got != want || b.Quota().Bytes != 5 {
		t.Errorf("renamed: got %+v, want %+v; the former state has %+v", got, want, b.Quota())
	}
	apply(QuotaKeep{Bucket: "one"})
	if got, want := apply(fresh("one")).Quota(), (ais.Quota{Bytes: 5}); got != want {
		t.Errorf("freed: got %+v, want %+v", got, want)
	}
}
