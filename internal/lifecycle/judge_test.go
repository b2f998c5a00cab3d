package lifecycle

import (
	"testing"
	"time"

	"github.com/ais/ais"
)

func parse(t *testing.T, rules string) *Configuration {
	t.Helper()
	c, err := read("<LifecycleConfiguration>" + rules + "</LifecycleConfiguration>")
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func at(t *testing.T, text string) time.Time {
	t.Helper()
	v, err := time.Parse("2006-01-02 15:04:05", text)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func TestJudge(t *testing.T) {
	c := parse(t, `
<Rule><ID>days</ID><Status>Enabled</Status><Filter><Prefix>tmp/</Prefix></Filter><Expiration><Days>1</Days></Expiration></Rule>
<Rule><ID>off</ID><Status>Disabled</Status><Filter/><Expiration><Days>1</Days></Expiration></Rule>
<Rule><ID>date</ID><Status>Enabled</Status><Filter><Prefix>old/</Prefix></Filter><Expiration><Date>2026-03-10</Date></Expiration></Rule>
<Rule><ID>tagged</ID><Status>Enabled</Status><Filter><And><Prefix>t/</Prefix><Tag><Key>k</Key><Value>v</Value></Tag></And></Filter><Expiration><Days>1</Days></Expiration></Rule>
<Rule><ID>sized</ID><Status>Enabled</Status><Filter><And><Prefix>s/</Prefix><ObjectSizeGreaterThan>10</ObjectSizeGreaterThan><ObjectSizeLessThan>20</ObjectSizeLessThan></And></Filter><Expiration><Days>1</Days></Expiration></Rule>
<Rule><ID>versions</ID><Status>Enabled</Status><Filter><Prefix>v/</Prefix></Filter><NoncurrentVersionExpiration><NoncurrentDays>2</NoncurrentDays><NewerNoncurrentVersions>1</NewerNoncurrentVersions></NoncurrentVersionExpiration></Rule>
<Rule><ID>markers</ID><Status>Enabled</Status><Filter><Prefix>v/</Prefix></Filter><Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration></Rule>`)
	written := at(t, "2026-03-02 12:00:00").UnixMilli() // a Monday
	for _, c2 := range []struct {
		name    string
		v       Version
		now     string
		verdict Verdict
		by      string
	}{
		{"a second before the day is over", Version{Name: "tmp/a", Current: true}, "2026-03-03 23:59:59", Keep, ""},
		{"as Wednesday begins", Version{Name: "tmp/a", Current: true}, "2026-03-04 00:00:00", Expire, "days"},
		{"a marker with versions behind it", Version{Name: "tmp/a", Current: true, DeleteMarker: true}, "2026-04-01 00:00:00", Keep, ""},
		{"a marker alone, old enough", Version{Name: "tmp/a", Current: true, Sole: true, DeleteMarker: true}, "2026-03-04 00:00:00", Remove, "days"},
		{"a version that is not current", Version{Name: "tmp/a"}, "2026-04-01 00:00:00", Keep, ""},
		{"only a rule that is off", Version{Name: "a", Current: true}, "2026-04-01 00:00:00", Keep, ""},
		{"before the date", Version{Name: "old/a", Current: true}, "2026-03-09 23:59:59", Keep, ""},
		{"on the date", Version{Name: "old/a", Current: true}, "2026-03-10 00:00:00", Expire, "date"},
		{"without the tag", Version{Name: "t/a", Current: true, Tags: []ais.Pair{{Name: "k", Value: "x"}}}, "2026-04-01 00:00:00", Keep, ""},
		{"with the tag", Version{Name: "t/a", Current: true, Tags: []ais.Pair{{Name: "k", Value: "v"}}}, "2026-04-01 00:00:00", Expire, "tagged"},
		{"10 bytes", Version{Name: "s/a", Current: true, Size: 10}, "2026-04-01 00:00:00", Keep, ""},
		{"11 bytes", Version{Name: "s/a", Current: true, Size: 11}, "2026-04-01 00:00:00", Expire, "sized"},
		{"20 bytes", Version{Name: "s/a", Current: true, Size: 20}, "2026-04-01 00:00:00", Keep, ""},
		{"the newest that is not current", Version{Name: "v/a", SucceededUnix: written}, "2026-04-01 00:00:00", Keep, ""},
		{"the one before it, too early", Version{Name: "v/a", SucceededUnix: written, Newer: 1}, "2026-03-04 23:59:59", Keep, ""},
		{"the one before it", Version{Name: "v/a", SucceededUnix: written, Newer: 1}, "2026-03-05 00:00:00", Remove, "versions"},
		{"a marker alone", Version{Name: "v/a", Current: true, Sole: true, DeleteMarker: true}, "2026-03-02 12:00:00", Remove, "markers"},
		{"a marker that is not", Version{Name: "v/a", Current: true, DeleteMarker: true}, "2026-03-02 12:00:00", Keep, ""},
	} {
		c2.v.ModifiedUnix = written
		verdict, rule := c.Judge(&c2.v, at(t, c2.now))
		by := ""
		if rule != nil {
			by = rule.ID
		}
		if verdict != c2.verdict || by != c2.by {
			t.Errorf("%s: got %s by %q, want %s by %q", c2.name, verdict, by, c2.verdict, c2.by)
		}
	}
	if !c.Tagged("t/a") || c.Tagged("tmp/a") {
		t.Errorf("tags are asked for: got %v for t/a, %v for tmp/a, want true, false", c.Tagged("t/a"), c.Tagged("tmp/a"))
	}
}

// TestMidnight: what was written at midnight is a day old a day later, not two.
func TestMidnight(t *testing.T) {
	midnight := at(t, "2026-03-02 00:00:00")
	if got, want := after(midnight.UnixMilli(), 1), at(t, "2026-03-03 00:00:00"); !got.Equal(want) {
		t.Errorf("a day after midnight: got %v, want %v", got, want)
	}
}

func TestExpires(t *testing.T) {
	c := parse(t, `
<Rule><ID>late</ID><Status>Enabled</Status><Filter/><Expiration><Days>9</Days></Expiration></Rule>
<Rule><ID>early</ID><Status>Enabled</Status><Filter><Prefix>a</Prefix></Filter><Expiration><Days>3</Days></Expiration></Rule>`)
	written := at(t, "2026-03-02 12:00:00").UnixMilli()
	for name, want := range map[string]string{"a": "early 2026-03-06", "b": "late 2026-03-12"} {
		due, rule := c.Expires(&Version{Name: name, Current: true, ModifiedUnix: written})
		if got := rule.ID + " " + due.Format("2006-01-02"); got != want {
			t.Errorf("%s expires: got %s, want %s", name, got, want)
		}
	}
}

func TestAborts(t *testing.T) {
	c := parse(t, `<Rule><ID>r</ID><Status>Enabled</Status><Filter><Prefix>a</Prefix></Filter><AbortIncompleteMultipartUpload><DaysAfterInitiation>1</DaysAfterInitiation></AbortIncompleteMultipartUpload></Rule>`)
	began := at(t, "2026-03-02 12:00:00").UnixMilli()
	for _, u := range []struct {
		name, now string
		due       bool
	}{{"a", "2026-03-03 23:59:59", false}, {"a", "2026-03-04 00:00:00", true}, {"b", "2026-04-01 00:00:00", false}} {
		if got := c.Aborts(u.name, began, at(t, u.now)) != nil; got != u.due {
			t.Errorf("upload of %s at %s: got due %v, want %v", u.name, u.now, got, u.due)
		}
	}
}
