//go:build simulation

package thrash

import (
	"crypto/md5"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"
)

// oncePrefix has keys that are written once, and whose deletion leaves nothing.
const oncePrefix = "once/"

// keyModel is what one site would have made of a key. Values are ETags, and "" is no object.
type keyModel struct {
	values  []string // the value when the group was last equal, and each one since
	unsent  [2]bool  // a site has changed it since then
	unsure  bool     // any of the values may be the result
	unknown bool     // so may any earlier one
	expires bool
	due     bool
}

func (k *keyModel) last() string { return k.values[len(k.values)-1] }

func (k *keyModel) allows(value string) bool {
	return k.unknown || value == k.last() || value == "" && k.due || k.unsure && slices.Contains(k.values, value)
}

func (k *keyModel) record(at place, value string, sure bool) {
	k.values = append(k.values, value)
	k.unsent[at.site] = true
	k.unsure = k.unsure || !sure
}

// writer returns the place that the clients of a group use.
func (p *twoSites) writer(g *bucketGroup) place {
	if g.circle {
		return g.places[p.active]
	}
	return g.places[east]
}

// write changes some keys of every group.
func (p *twoSites) write() {
	for _, g := range p.groups {
		p.put(g, fmt.Sprint(oncePrefix, p.values))
		p.put(g, fmt.Sprint(oncePrefix, p.values))
		p.put(g, fmt.Sprint("hot/", p.random.IntN(3)))
		p.put(g, fmt.Sprint(expiringPrefix, p.random.IntN(4)))
		if key := oneOf(p.random, slices.Sorted(maps.Keys(g.keys))...); !strings.HasPrefix(key, expiringPrefix) {
			p.remove(g, key)
		}
	}
}

func (p *twoSites) put(g *bucketGroup, key string) {
	at := p.writer(g)
	if g.keys[key] == nil {
		g.keys[key] = &keyModel{values: []string{""}}
	}
	k := g.keys[key]
	p.values++
	body := fmt.Sprint("value ", p.values)
	headers := []string{"X-Amz-Acl", "bucket-owner-full-control"}
	expires := strings.HasPrefix(key, expiringPrefix)
	if expires {
		headers = append(headers, "X-Amz-Tagging", "ttl=day")
	}
	_, err := p.sites[at.site].ask("PUT /"+at.bucket+"/"+key, body, headers...)
	if k.due { // it may have expired first
		k.values = append(k.values, "")
	}
	k.record(at, fmt.Sprintf("%x", md5.Sum([]byte(body))), err == nil)
	k.expires = expires
	k.due = false
	p.wait(time.Millisecond) // the next write is later at both sites
}

// see returns the current version of a key at the writers' site, unless it has none or does not answer.
func (p *twoSites) see(g *bucketGroup, key string) (r *reply, found bool) {
	at := p.writer(g)
	r, _ = p.sites[at.site].ask("HEAD /"+at.bucket+"/"+key, "")
	return r, r.status == http.StatusOK
}

// remove deletes a key that the writers' site has, and reports whether that was acknowledged.
func (p *twoSites) remove(g *bucketGroup, key string) bool {
	at, k := p.writer(g), g.keys[key]
	seen, found := p.see(g, key)
	if !found {
		return false
	}
	request := "DELETE /" + at.bucket + "/" + key
	if g.versioned && strings.HasPrefix(key, oncePrefix) {
		request += "?versionId=" + seen.header.Get("X-Amz-Version-Id")
	}
	_, err := p.sites[at.site].ask(request, "")
	k.record(at, "", err == nil && seen.etag() == k.last())
	p.wait(time.Millisecond)
	return err == nil
}

// keep saves keys from their expiry, in the groups in which the other site has to hear of that first. In a ring that
// holds only once the change has gone round.
func (p *twoSites) keep(inRings bool) {
	for _, g := range p.groups {
		at := p.writer(g)
		for _, key := range slices.Sorted(maps.Keys(g.keys)) {
			k := g.keys[key]
			if len(g.places) > 2 && !inRings || !k.expires || k.due {
				continue
			}
			seen, found := p.see(g, key)
			if !found || seen.etag() != k.last() {
				continue
			}
			_, err := p.sites[at.site].ask("DELETE /"+at.bucket+"/"+key+"?tagging=", "")
			k.values = append(k.values, "") // if this change is lost
			k.record(at, seen.etag(), err == nil)
			k.expires = false
			break
		}
	}
}
