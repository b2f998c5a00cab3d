//go:build simulation

package thrash

import (
	"encoding/xml"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"
)

// replicationStatus is a part of the REST API's answer.
type replicationStatus struct {
	State, Mode string
	Pending     int
	Deletions   int    `json:"pending_deletions"`
	PruneNeeded bool   `json:"prune_needed"`
	LastError   string `json:"last_error"`
	WaitsFor    string `json:"waits_for"`
	Failed      []struct{ Name, Reason string }
	Skipped     []struct{ Name, Reason string }
}

func (p *twoSites) status(at place) (s replicationStatus, _ error) {
	err := p.sites[at.site].askJSON("GET /v1/buckets/"+at.bucket+"/replication", "", &s)
	return s, err
}

// synced returns nil if every sender of a group says so.
func (p *twoSites) synced(g *bucketGroup) error {
	for _, at := range g.senders() {
		if s, err := p.status(at); err != nil || s.State != "synced" {
			return errors.Join(err, fmt.Errorf("%s: %+v", at, s))
		}
	}
	return nil
}

// listedVersion is a version, or a delete marker if it has no ETag.
type listedVersion struct {
	ID                      string `xml:"VersionId"`
	Key, ETag, LastModified string
}

// listing has the versions of each key, newest first.
type listing map[string][]listedVersion

func (l listing) current(key string) string {
	if len(l[key]) == 0 {
		return ""
	}
	return strings.Trim(l[key][0].ETag, `"`)
}

func (p *twoSites) list(at place) (listing, error) {
	var page struct {
		IsTruncated bool
		Others      []listedVersion `xml:",any"`
	}
	r, err := p.sites[at.site].ask("GET /"+at.bucket+"?versions=", "")
	if err != nil {
		return nil, err
	}
	must(xml.Unmarshal(r.body, &page))
	if page.IsTruncated {
		panic("a story has more versions than one page")
	}
	all := listing{}
	for _, v := range page.Others {
		if v.Key = strings.TrimPrefix(v.Key, at.prefix); v.Key != "" {
			all[v.Key] = append(all[v.Key], v)
		}
	}
	return all, nil
}

func (p *twoSites) listAll(g *bucketGroup) (all []listing, _ error) {
	for _, at := range g.places {
		l, err := p.list(at)
		if err != nil {
			return nil, err
		}
		for key := range l {
			if g.current { // a copy has a time of its own
				l[key] = []listedVersion{{ETag: l[key][0].ETag}}
			}
		}
		all = append(all, l)
	}
	return all, nil
}

// compareAll compares the groups that say that they are synced, and returns why others were not compared.
func (p *twoSites) compareAll() (err error) {
	for _, g := range p.groups {
		err = errors.Join(err, p.compare(g))
	}
	for _, s := range p.sites {
		if s.failed() {
			failStory("%s: %s", s.name, s.result().Failure)
		}
		s.wentBack = s.wentBack && err != nil
	}
	return err
}

// compare requires that a synced group is equal, and as its model allows. The listings before and after show that no
// lifecycle rule has changed it meanwhile.
func (p *twoSites) compare(g *bucketGroup) error {
	before, err := p.listAll(g)
	if err != nil {
		return err
	}
	if err := p.synced(g); err != nil {
		return err
	}
	all, err := p.listAll(g)
	if err != nil || !reflect.DeepEqual(before, all) {
		return errors.Join(err, errors.New("it is changing"))
	}
	p.comparisons++
	for _, key := range slices.Sorted(maps.Keys(g.keys)) {
		for i, l := range all {
			if !slices.Equal(l[key], all[0][key]) {
				failStory("synced, but %s differs: %s has %v, %s has %v", key, g.places[0], all[0][key], g.places[i], l[key])
			}
		}
		k, got := g.keys[key], all[0].current(key)
		if !k.allows(got) {
			failStory("%s/%s has %v, want %+v", g.places[0], key, all[0][key], *k)
		}
		p.adopt(g, key, got)
	}
	return nil
}

// adopt starts the model of a key again, with the value that all places have.
func (p *twoSites) adopt(g *bucketGroup, key, value string) {
	k := g.keys[key]
	next := keyModel{values: []string{value}, expires: k.expires && value != "", due: k.due && value != ""}
	if (k.unsure || k.unknown) && value != "" && strings.HasPrefix(key, expiringPrefix) {
		at := g.places[0]
		r, err := p.sites[at.site].ask("HEAD /"+at.bucket+"/"+key, "")
		if err != nil {
			return
		}
		written, err := time.Parse(time.RFC1123, r.header.Get("Last-Modified"))
		must(err)
		next.expires = r.header.Get("X-Amz-Tagging-Count") != ""
		next.due = next.expires && time.Since(written) > 47*time.Hour
	}
	*k = next
}

// settle ends the faults, and requires that all groups become synced. An operator helps only where the manual says so.
func (p *twoSites) settle() {
	p.heal()
	p.await("all groups are synced", func() error {
		for _, g := range p.groups {
			if g.mayPrune {
				p.operate(g)
			}
		}
		return p.compareAll()
	})
}

// operate prunes from one sender that asks for it, once none has anything left to send.
func (p *twoSites) operate(g *bucketGroup) {
	var asks []place
	var skipped []string
	for _, at := range g.senders() {
		s, err := p.status(at)
		if err != nil || s.State == "failing" || s.State == "syncing" && s.WaitsFor == "" {
			return
		}
		if s.PruneNeeded || len(s.Skipped) > 0 {
			asks = append(asks, at)
		}
		for _, key := range s.Skipped {
			skipped = append(skipped, key.Name)
		}
	}
	if len(asks) == 0 {
		return
	}
	at := oneOf(p.random, asks...)
	err := p.runJob(p.sites[at.site], fmt.Sprintf(`{"kind": "replicate", "bucket": %q, "parameters": {"prune": "true", "force": "true"}}`, at.bucket))
	p.say("%s prunes: %v", at, err)
	for _, key := range skipped {
		if g.current && err != nil { // its copy is newer
			p.put(g, key)
		}
	}
}

// checkExpiry requires that everything which is due has expired, and only once.
func (p *twoSites) checkExpiry() {
	for _, s := range p.sites {
		p.await("the rules are applied", func() error { return p.runJob(s, `{"kind": "expire"}`) })
	}
	p.await("what is due has expired", func() error {
		p.settle()
		for _, g := range p.groups {
			for key, k := range g.keys {
				if k.due {
					p.expire()
					return fmt.Errorf("%s/%s is still there", g.places[0], key)
				}
			}
		}
		return nil
	})
	for _, g := range p.groups {
		if len(g.places) > 2 { // a marker can be on its way round, and the successor of a rebuilt member expires its copies
			continue
		}
		l, err := p.list(g.places[0])
		must(err)
		for key, versions := range l {
			if strings.HasPrefix(key, expiringPrefix) && len(versions) > 2 && versions[0].ETag == "" && versions[1].ETag == "" {
				failStory("%s/%s has expired twice: %v", g.places[0], key, versions)
			}
		}
	}
}
