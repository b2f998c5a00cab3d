package siteorder

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/ais/ais"
)

// site is one key at one site. Each change puts an offer on the wire, which delivers in any order.
type site struct {
	id         Site
	skew       time.Duration
	history    History
	attributes map[ais.VersionID]ais.Attributes
	outbox     []offer
}

type offer struct {
	Record
	attributes ais.Attributes
}

func (s *site) set(r Record, a ais.Attributes) {
	s.history.Set(r)
	if s.attributes[r.Version] = a; LineageOf(&a).EqualTo == 0 {
		s.outbox = append(s.outbox, offer{r, a})
	}
}

func (s *site) receive(o offer, from Site, now time.Time) {
	switch have := s.history.Of(o.Version); Decide(o.Record, have, Terms{}) {
	case Take:
		s.set(o.Record, Arrived(o.attributes, from, 99))
	case Same:
		if m := Merge(new(s.attributes[o.Version]), &o.attributes, from, now, false); have.Kind == Data && o.Kind == Data && m.Changed {
			s.set(have, m.Attributes)
		}
	}
}

// act does what a client might.
func (s *site) act(t *testing.T, random *rand.Rand, now time.Time, versioned bool) {
	var r Record
	if n := len(s.history.Records); n > 0 {
		r = s.history.Records[random.IntN(n)]
	}
	old := s.attributes[r.Version]
	switch next, choice := old, random.IntN(4); {
	case choice == 0 && r.Exists():
		if r.Version.IsNull() {
			r.Created = r.Rank()
		}
		s.set(Record{Kind: Tombstone, Version: r.Version, Created: r.Created}, ais.Attributes{})
	case choice < 3 && r.Kind == Data:
		switch wanted := (ais.Retention{Mode: ais.RetentionMode(1 + random.IntN(2)), UntilUnix: 1e10 + random.Int64N(3)}); random.IntN(3) {
		case 0:
			next.Tags = []ais.Pair{{Name: fmt.Sprint(random.IntN(3))}}
		case 1:
			next.LegalHold = ais.LegalHold(1 + random.IntN(2))
		default:
			if old.Retention.CheckChange(wanted, now.Unix(), true) == nil {
				next.Retention = wanted
			}
		}
		s.set(r, Amended(&old, next, now, random.Uint64()))
	default:
		r = Record{Kind: Data, Created: s.history.Next(now, random.Uint64()), ModifiedUnix: now.UnixMilli()}
		if versioned && random.IntN(4) > 0 {
			r.Version, r.Kind = ais.VersionID(r.Created), Data+Kind(random.IntN(2))
		}
		if s.set(r, ais.Attributes{}); s.history.Newest() != r || !r.Valid() {
			t.Fatalf("the write %+v is not the newest of %+v", r, s.history)
		}
	}
}

func (s *site) String() string {
	var lines []string
	for _, r := range s.history.Records {
		if a := s.attributes[r.Version]; r.Exists() {
			lines = append(lines, fmt.Sprintln(r, a.Tags, a.Retention, a.LegalHold))
		}
	}
	slices.Sort(lines)
	return fmt.Sprint(lines)
}

func TestSitesConverge(t *testing.T) {
	for seed := range uint64(5000) {
		random, now := rand.New(rand.NewPCG(seed, 0)), time.Unix(1e9, 0)
		sites := [2]*site{{id: 1}, {id: 2, skew: time.Duration(random.IntN(41)-20) * time.Second}}
		for i, s := range sites {
			if s.attributes = map[ais.VersionID]ais.Attributes{}; random.IntN(2) == 0 { // from before the pairing
				s.set(Record{Kind: Data, Created: ais.MakeStamp(1, 1, 1, uint64(i)), ModifiedUnix: now.Add(s.skew).UnixMilli()}, ais.Attributes{})
			}
		}
		for step := 0; step < 30 || len(sites[0].outbox)+len(sites[1].outbox) > 0; step++ {
			i := random.IntN(2)
			s := sites[i]
			switch now = now.Add(time.Second); {
			case step > 1000:
				t.Fatalf("seed %d: the sites keep answering each other", seed)
			case step < 30 && random.IntN(2) == 0:
				s.act(t, random, now.Add(s.skew), seed%2 == 0)
			case len(s.outbox) > 0:
				k := random.IntN(len(s.outbox))
				if sites[1-i].receive(s.outbox[k], s.id, now); random.IntN(4) > 0 { // else it arrives again
					s.outbox = slices.Delete(s.outbox, k, k+1)
				}
			}
		}
		if sites[0].String() != sites[1].String() {
			t.Fatalf("seed %d:\n%s\n%s", seed, sites[0], sites[1])
		}
	}
}

func TestDecide(t *testing.T) {
	null := func(kind Kind, micros int64) Record { return Record{Kind: kind, Created: shared(micros, 0)} }
	early := Record{Kind: Data, Created: ais.MakeStamp(1, 1, 1, 1), ModifiedUnix: 9}
	named := func(kind Kind, unix int64) Record {
		return Record{Kind: kind, Version: ais.VersionID(early.Created), Created: early.Created, ModifiedUnix: unix}
	}
	for name, c := range map[string]struct {
		offered, have Record
		terms         Terms
		want          Action
	}{
		"a deletion of an earlier write":     {null(Tombstone, 1), null(Data, 2), Terms{Sink: true, Overwrite: true}, Keep},
		"a late copy of what was deleted":    {null(Data, 1), null(Tombstone, 1), Terms{Sink: true}, Keep},
		"a deletion from before the pairing": {Record{Kind: Tombstone, Created: early.Created}, early, Terms{Sink: true}, Same},
		"an object that a sink had before":   {null(Data, 1), early, Terms{Sink: true}, Take},
		"the same at a site that replicates": {null(Data, 1), early, Terms{Overwrite: true}, Keep},
		"a resync over a client's write":     {null(Data, 1), null(Data, 2), Terms{Sink: true, Overwrite: true}, Take},
		"a resync after the source's loss":   {null(Data, 1), null(Data, 2), Terms{Sink: true, Overwrite: true, Copy: true}, Keep},
		"a resync of a deleted version":      {named(Data, 1), named(Tombstone, 0), Terms{Sink: true, Overwrite: true}, Take},
		"one id for two versions":            {named(Data, 1), named(Data, 2), Terms{Sink: true, Overwrite: true}, Conflict},
	} {
		if got := Decide(c.offered, c.have, c.terms); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}

func TestLocksOutlastTheOtherSite(t *testing.T) {
	now := time.Unix(1e9, 0)
	retained := func(mode ais.RetentionMode, seconds int64, at time.Time) ais.Attributes {
		return Amended(&ais.Attributes{}, ais.Attributes{Retention: ais.Retention{Mode: mode, UntilUnix: now.Unix() + seconds}}, at, 0)
	}
	long := retained(ais.RetentionCompliance, 100, now)
	for _, later := range []ais.Attributes{retained(ais.RetentionCompliance, 50, now.Add(time.Second)), retained(ais.RetentionGovernance, 200, now.Add(time.Second))} {
		if here, there := Merge(&long, &later, 2, now, true), Merge(&later, &long, 1, now, false); here.Retention != long.Retention || there.Retention != long.Retention {
			t.Errorf("against %v: got %v and %v, want %v", later.Retention, here.Retention, there.Retention, long.Retention)
		}
	}
	held := Amended(&ais.Attributes{}, ais.Attributes{LegalHold: ais.LegalHoldOn}, now, 0)
	for _, a := range []ais.Attributes{held, retained(ais.RetentionGovernance, 100, now)} {
		if CheckDelete(a, 2, now, true) == nil || CheckDelete(Arrived(a, 2, 1), 2, now, false) == nil || CheckDelete(Arrived(a, 2, 1), 2, now, true) != nil {
			t.Errorf("%+v must give way only to a site that has set it and may bypass it", a)
		}
	}
	if CheckDelete(Arrived(long, 2, 1), 2, now, true) == nil {
		t.Error("a compliance retention gives way")
	}
}

func TestStoredBytes(t *testing.T) {
	a := Arrived(Amended(&ais.Attributes{}, ais.Attributes{Tags: []ais.Pair{{}}}, time.UnixMicro(0x01020304050607), 0xffa1a2a3a4a5a6a7), 0x0b0c, 1)
	if got, want := fmt.Sprintf("%x", a.Lineage), "0c0b000000000000"+"0c0b000000000000"+"fffe"+"01020304050607"+"a1a2a3a4a5a6a7"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAVersionThatReturnsIsNoCopy(t *testing.T) {
	atSecond := Arrived(ais.Attributes{}, 1, 2)
	atThird := Arrived(atSecond, 2, 3)
	for name, c := range map[string]struct {
		got  ais.Attributes
		want Site
	}{
		"a copy":              {atSecond, 1},
		"the copy of a copy":  {atThird, 2},
		"from the other site": {Arrived(atSecond, 2, 1), 0},
		"around a ring":       {Arrived(atThird, 3, 1), 0},
	} {
		if got := LineageOf(&c.got).Source; got != c.want {
			t.Errorf("%s: the source is %d, want %d", name, got, c.want)
		}
	}
}
