package lifecycle

import (
	"encoding/xml"
	"errors"
	"fmt"
	"strings"
	"testing"
)

func read(text string) (*Configuration, error) {
	c := new(Configuration)
	if err := xml.Unmarshal([]byte(text), c); err != nil {
		return nil, mistake(Malformed, "%v", err)
	}
	return c, c.Check()
}

func TestCheck(t *testing.T) {
	rule := func(inner string) string {
		return "<LifecycleConfiguration><Rule>" + inner + "</Rule></LifecycleConfiguration>"
	}
	const (
		all      = "<Status>Enabled</Status><Filter/>"
		expire   = "<Expiration><Days>1</Days></Expiration>"
		tag      = "<Tag><Key>a</Key><Value>b</Value></Tag>"
		enabled  = "<Status>Enabled</Status>"
		abort    = "<AbortIncompleteMultipartUpload><DaysAfterInitiation>1</DaysAfterInitiation></AbortIncompleteMultipartUpload>"
		markers  = "<Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>"
		fine     = Fault(99)
		iaTiered = "<Transition><Days>30</Days><StorageClass>STANDARD_IA</StorageClass></Transition>"
	)
	filter := func(inner string) string { return enabled + "<Filter>" + inner + "</Filter>" }
	noncurrent := func(days, keep string) string {
		return "<NoncurrentVersionExpiration><NoncurrentDays>" + days + "</NoncurrentDays><NewerNoncurrentVersions>" + keep + "</NewerNoncurrentVersions></NoncurrentVersionExpiration>"
	}
	date := func(d string) string { return "<Expiration><Date>" + d + "</Date></Expiration>" }
	many := func(n int) string {
		var b strings.Builder
		for i := range n {
			fmt.Fprintf(&b, "<Rule><ID>%d</ID>%s%s</Rule>", i, all, expire)
		}
		return "<LifecycleConfiguration>" + b.String() + "</LifecycleConfiguration>"
	}
	for _, c := range []struct {
		name, text string
		fault      Fault
	}{
		{"the least", rule(all + expire), fine},
		{"as it was written once", rule(enabled + "<Prefix>a/</Prefix>" + expire), fine},
		{"no rule", "<LifecycleConfiguration/>", Malformed},
		{"1,000 rules", many(1000), fine},
		{"1,001 rules", many(1001), Malformed},
		{"an ID of 255", rule("<ID>" + strings.Repeat("x", 255) + "</ID>" + all + expire), fine},
		{"an ID of 256", rule("<ID>" + strings.Repeat("x", 256) + "</ID>" + all + expire), Argument},
		{"an ID twice", rule("<ID>a</ID>" + all + expire + "</Rule><Rule><ID>a</ID>" + all + expire), Argument},
		{"the same rule twice, unnamed", rule(all + expire + "</Rule><Rule>" + all + expire), fine},
		{"a status in lower case", rule("<Status>enabled</Status><Filter/>" + expire), Malformed},
		{"no filter", rule(enabled + expire), Malformed},
		{"filter and prefix", rule(all + "<Prefix/>" + expire), Malformed},
		{"no action", rule(all), Conflict},
		{"two conditions outside of And", rule(filter("<Prefix>a</Prefix>"+tag) + expire), Malformed},
		{"an empty prefix beside a size", rule(filter("<Prefix/><ObjectSizeGreaterThan>1</ObjectSizeGreaterThan>") + expire), fine},
		{"And of two", rule(filter("<And><Prefix>a</Prefix>"+tag+"</And>") + expire), fine},
		{"And of one", rule(filter("<And>"+tag+"</And>") + expire), Malformed},
		{"a tag twice", rule(filter("<And>"+tag+tag+"</And>") + expire), Conflict},
		{"sizes that nothing has", rule(filter("<And><ObjectSizeGreaterThan>5</ObjectSizeGreaterThan><ObjectSizeLessThan>5</ObjectSizeLessThan></And>") + expire), Conflict},
		{"after 0 days", rule(all + "<Expiration><Days>0</Days></Expiration>"), Argument},
		{"after no days", rule(all + "<Expiration/>"), Malformed},
		{"days and date", rule(all + "<Expiration><Days>1</Days><Date>2030-01-01T00:00:00Z</Date></Expiration>"), Malformed},
		{"midnight", rule(all + date("2030-01-01T00:00:00.000Z")), fine},
		{"midnight elsewhere", rule(all + date("2030-01-01T02:00:00+02:00")), fine},
		{"a day", rule(all + date("2030-01-01")), fine},
		{"noon", rule(all + date("2030-01-01T12:00:00Z")), Argument},
		{"no date", rule(all + date("soon")), Malformed},
		{"markers", rule(all + markers), fine},
		{"markers with a tag", rule(filter(tag) + markers), Conflict},
		{"noncurrent", rule(all + noncurrent("1", "100")), fine},
		{"noncurrent after 0 days", rule(all + noncurrent("0", "1")), Argument},
		{"noncurrent, too many kept", rule(all + noncurrent("1", "101")), Argument},
		{"noncurrent, none kept", rule(all + noncurrent("1", "0")), Argument},
		{"noncurrent without days", rule(all + "<NoncurrentVersionExpiration/>"), Malformed},
		{"abort", rule(all + abort), fine},
		{"abort by tag", rule(filter(tag) + abort), Conflict},
		{"abort by size", rule(filter("<ObjectSizeLessThan>5</ObjectSizeLessThan>") + abort), Conflict},
		{"abort after 0 days", rule(all + strings.Replace(abort, "1", "0", 1)), Argument},
		{"a transition", rule(all + iaTiered), fine},
		{"a transition to nowhere", rule(all + strings.Replace(iaTiered, "STANDARD_IA", "CELLAR", 1)), Malformed},
		{"gone before it moves", rule(all + expire + iaTiered), Argument},
		{"a number that is none", rule(all + "<Expiration><Days>x</Days></Expiration>"), Malformed},
	} {
		got, err := read(c.text)
		e, _ := errors.AsType[*Error](err)
		if c.fault == fine && err != nil || c.fault != fine && (e == nil || e.Fault != c.fault) {
			t.Errorf("%s: got %v, want fault %d", c.name, err, c.fault)
		}
		if err != nil {
			continue
		}
		kept := string(got.Append(nil))
		again, err := Parse([]byte(kept))
		if err != nil || string(again.Append(nil)) != kept {
			t.Errorf("%s: kept and read again: got %v, want the same\n%s", c.name, err, kept)
		}
	}
}
