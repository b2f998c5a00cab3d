package thrash

import (
	"strings"
	"testing"
)

func TestSectors(t *testing.T) {
	type step struct {
		do       string // "ack", "unknown" or "read"
		sequence uint32
	}
	for name, c := range map[string]struct {
		steps []step
		want  Wrong // of the last read
	}{
		"acknowledged":                {[]step{{"ack", 1}, {"read", 1}}, ""},
		"interrupted and not stored":  {[]step{{"ack", 1}, {"unknown", 2}, {"read", 1}}, ""},
		"interrupted and stored":      {[]step{{"ack", 1}, {"unknown", 2}, {"read", 2}}, ""},
		"zeros instead of data":       {[]step{{"ack", 1}, {"read", 0}}, Lost},
		"an older write":              {[]step{{"ack", 1}, {"ack", 2}, {"read", 1}}, Lost},
		"lands after a later write":   {[]step{{"unknown", 1}, {"ack", 2}, {"read", 1}}, Lost},
		"lands after a read":          {[]step{{"ack", 1}, {"unknown", 2}, {"read", 1}, {"read", 2}}, Resurrected},
		"vanishes after it was read":  {[]step{{"ack", 1}, {"unknown", 2}, {"read", 2}, {"read", 1}}, Lost},
		"discarded data that returns": {[]step{{"ack", 1}, {"ack", 0}, {"read", 1}}, Resurrected},
	} {
		s, p := newSectors(7, 4), make([]byte, 2*sectorSize)
		var got Wrong
		for _, x := range c.steps {
			if x.do != "read" {
				s.wrote(1, 2, x.sequence, x.do == "ack")
				continue
			}
			s.fill(p, 1, x.sequence)
			if v := s.check(p, 1); v != nil {
				got = v.Kind
				if strings.Contains(v.Message, "interrupted") != (name == "lands after a read") {
					t.Errorf("%s: got the message %q", name, v.Message)
				}
			}
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
	s, p := newSectors(7, 4), make([]byte, sectorSize)
	s.wrote(0, 4, 1, true)
	s.fill(p, 1, 1)
	if v := s.check(p, 2); v == nil || v.Kind != WrongBytes {
		t.Errorf("the content of another sector: got %v, want wrong bytes", v)
	}
}
