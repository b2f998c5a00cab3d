package braces

import (
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais"
)

func TestExpansion(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ text, names, prefix, others string }{
		{"plain,name", "plain,name", "plain,name", "plain"},
		{"s-{008..011}.tar", "s-008.tar s-009.tar s-010.tar s-011.tar", "s-", "s-8.tar s-012.tar s-0008.tar s-007.tar s-008.tar2"},
		{"{8..11}", "8 9 10 11", "", "08 1 +8"},
		{"{0..10..4}", "0 4 8", "", "2 10 12 00"},
		{"{10..00..5}", "10 05 00", "", "5 15"},
		{"d/{a,b}/{1..2}", "d/a/1 d/a/2 d/b/1 d/b/2", "d/", "d/c/1"},
		{"{1..11..10}{1..2}", "11 12 111 112", "", "1 113"},
		{"x{,.gz}", "x x.gz", "x", "x.g"},
		{`\{a\}{5..5}{b\,c,d\\}`, `{a}5b,c {a}5d\`, "{a}5", "a5d"},
	} {
		tp, err := Parse(c.text)
		if err != nil {
			t.Fatal(err)
		}
		want := strings.Fields(c.names)
		if got := slices.Collect(tp.All()); !slices.Equal(got, want) || tp.Count() != int64(len(want)) || tp.Prefix() != c.prefix {
			t.Errorf("%s: got %q, count %d, prefix %q; want %q, prefix %q", c.text, got, tp.Count(), tp.Prefix(), want, c.prefix)
		}
		for _, name := range strings.Fields(c.names + " " + c.others) {
			if got := tp.Match(name); got != slices.Contains(want, name) {
				t.Errorf("%s: Match(%q) = %v", c.text, name, got)
			}
		}
	}
}

func TestLargeTemplateIsNotExpanded(t *testing.T) {
	t.Parallel()
	tp, err := Parse("{000000000..999999999}/{0..999999999}")
	if err != nil || tp.Count() != 1e18 || tp.At(1e18-1) != "999999999/999999999" || !tp.Match("000000007/7") {
		t.Fatalf("got %v, %v", tp, err)
	}
}

func TestMalformedTemplates(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"": "1 to", "a{1..2": "not closed", "a{": "not closed", "a}": "has no", "{a,{b,c}}": "do not nest", "{}": "neither", "{a}": "neither",
		"{a..z}": "neither", "{-1..2}": "neither", "{1..2..3..4}": "neither", "{1..2..0}": "step", "{0..99999999999999999999}": "neither",
		"{1..9999999999}{1..9999999999}": "too many",
	} {
		if _, err := Parse(text); !ais.IsKind(err, ais.Invalid) || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want an error with %q", text, err, want)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add(`s\{{a,b}-{10..000..3}.tar`)
	f.Fuzz(func(t *testing.T, text string) {
		tp, err := Parse(text)
		if err != nil {
			return
		}
		for _, i := range []int64{0, tp.Count() / 2, tp.Count() - 1} {
			if name := tp.At(i); !tp.Match(name) || !strings.HasPrefix(name, tp.Prefix()) {
				t.Errorf("name %d, %q, does not match its template", i, name)
			}
		}
	})
}
