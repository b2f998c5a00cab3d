package lifecycle

import (
	"testing"
	"time"
)

func TestArchives(t *testing.T) {
	rule := func(filter, action string) string {
		return "<Rule><ID>" + filter + "</ID><Status>Enabled</Status><Filter><Prefix>" + filter + "</Prefix></Filter>" + action + "</Rule>"
	}
	transition := func(when, class string) string {
		return "<Transition>" + when + "<StorageClass>" + class + "</StorageClass></Transition>"
	}
	c, err := Parse([]byte("<LifecycleConfiguration>" +
		rule("days/", transition("<Days>30</Days>", "GLACIER")+transition("<Days>200</Days>", "DEEP_ARCHIVE")) +
		rule("date/", transition("<Date>2030-01-10T00:00:00Z</Date>", "GLACIER")) +
		rule("instant/", transition("<Days>0</Days>", "GLACIER_IR")) +
		rule("old/", "<NoncurrentVersionTransition><NoncurrentDays>0</NoncurrentDays><NewerNoncurrentVersions>1</NewerNoncurrentVersions>"+
			"<StorageClass>GLACIER</StorageClass></NoncurrentVersionTransition>") + "</LifecycleConfiguration>"))
	if err != nil {
		t.Fatal(err)
	}
	written := time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC)
	for _, k := range []struct {
		v    Version
		days int
		want string
	}{
		{Version{Name: "days/x", Size: SmallObject, Current: true}, 30, ""},
		{Version{Name: "days/x", Size: SmallObject, Current: true}, 31, "GLACIER"},
		{Version{Name: "days/x", Size: SmallObject, Current: true}, 201, "DEEP_ARCHIVE"},
		{Version{Name: "days/x", Size: SmallObject - 1, Current: true}, 31, ""},
		{Version{Name: "days/x", Size: SmallObject}, 31, ""},
		{Version{Name: "date/x", Size: SmallObject, Current: true}, 8, ""},
		{Version{Name: "date/x", Size: SmallObject, Current: true}, 9, "GLACIER"},
		{Version{Name: "instant/x", Size: SmallObject, Current: true}, 9, ""},
		{Version{Name: "old/x", Size: SmallObject}, 0, ""},
		{Version{Name: "old/x", Size: SmallObject, Newer: 1}, 0, "GLACIER"},
	} {
		k.v.ModifiedUnix = written.UnixMilli()
		if got := c.Archives(&k.v, SmallObject, written.AddDate(0, 0, k.days)); got != k.want {
			t.Errorf("%+v after %d days: got %q, want %q", k.v, k.days, got, k.want)
		}
	}
	if got := c.ArchivePrefixes(); len(got) != 3 || len(c.Prefixes()) != 0 {
		t.Errorf("got the prefixes %q with an archive, and %q without", got, c.Prefixes())
	}
}
