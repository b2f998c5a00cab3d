package control

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ais/ais"
)

func bucketOfSize(name string, size int) ais.Bucket {
	return ais.Bucket{Name: name, Properties: map[string]string{"rules": strings.Repeat("x", size)}}
}

// withBuckets returns a state as if loaded from a snapshot with so many buckets.
func withBuckets(t *testing.T, count, size int) *View {
	s := snapshot{Index: 1 << 20, Level: Level, Cluster: Cluster{ID: 1}, Map: NewView().Map()}
	template := bucketOfSize("", size)
	for i := range count {
		b := template
		b.Name, b.ID, b.Revision = fmt.Sprintf("b%06d", i), ais.BucketID(i+1), s.Index
		s.Buckets = append(s.Buckets, &b)
	}
	v, err := s.view()
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func TestLimits(t *testing.T) {
	ordinary, over, many := withBuckets(t, 10_000, 3000), withBuckets(t, 70, 500<<10), withBuckets(t, bucketsMax, 0)
	resize := func(size int) Command {
		b := *over.Buckets()[0]
		b.Properties = bucketOfSize("", size).Properties
		return BucketUpdate{Bucket: b}
	}
	full := *over
	full.keys, full.usage = []*Key{{AccessKey: "OLD"}}, usage{identities: identityBytesMax, jobs: largeJobBytesMax}
	for _, c := range []struct {
		name    string
		v       *View
		command Command
		fits    bool
	}{
		{"bucket 10,001", ordinary, BucketCreate{bucketOfSize("new", 3000)}, true},
		{"large bucket in the reserve", ordinary, BucketCreate{bucketOfSize("new", largeBucket)}, false},
		{"too many buckets", many, BucketCreate{bucketOfSize("new", 0)}, false},
		{"create past the limit", over, BucketCreate{bucketOfSize("new", 0)}, false},
		{"grow past the limit", over, resize(501 << 10), false},
		{"shrink past the limit", over, resize(499 << 10), true},
		{"delete past the limit", over, BucketDelete{ID: 1, Revision: over.index}, true},
		{"user beside full buckets", over, UserPut{User{Name: "alice", ID: "1"}}, true},
		{"user", &full, UserPut{User{Name: "alice", ID: "1"}}, false},
		{"new key", &full, KeyPut{Key{AccessKey: "NEW"}}, false},
		{"disable a key", &full, KeyPut{Key{AccessKey: "OLD", Disabled: true}}, true},
		{"small job", &full, XactionCreate{Xaction{ID: "a"}}, true},
		{"job that is large when escaped", &full, XactionCreate{Xaction{ID: "a", Parameters: map[string]string{"p": strings.Repeat("\x01", 200)}}}, false},
	} {
		if err := CheckLimits(c.v, c.command, 0); c.fits && err != nil || !c.fits && !ais.IsKind(err, ais.Invalid) {
			t.Errorf("%s: got %v, want it to fit: %v", c.name, err, c.fits)
		}
	}
	if err := CheckLimits(ordinary, BucketCreate{bucketOfSize("new", 0)}, 8<<20); !ais.IsKind(err, ais.Unavailable) {
		t.Errorf("beside pending commands that may fill the state: got %v, want Unavailable", err)
	}
	next, _, _ := over.Apply(over.index+1, resize(1))
	if want := new(View).usageAfter(next); next.usage != want {
		t.Errorf("usage after a change: got %+v, want %+v", next.usage, want)
	}
}
