//go:build simulation

package thrash

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// place is a bucket, or a prefix of one, at a site.
type place struct {
	site           int
	bucket, prefix string
}

func (at place) String() string { return siteNames[at.site] + "/" + at.bucket }

// bucketGroup is buckets that must be equal. Each replicates to the next, and in a circle the last to the first.
type bucketGroup struct {
	places    []place
	circle    bool
	versioned bool
	current   bool // only current objects are copied
	keys      map[string]*keyModel
	// mayPrune says that something has happened after which the manual asks for an operator.
	mayPrune bool
}

func newGroups(s story) (groups []*bucketGroup) {
	pair := func(name string) []place { return []place{{east, name, ""}, {west, name, ""}} }
	all := map[string]*bucketGroup{
		"both":    {places: pair("both"), circle: true, versioned: true},
		"plain":   {places: pair("plain"), circle: true},
		"one":     {places: pair("one"), versioned: true},
		"current": {places: []place{{east, "current", ""}, {west, "copies", "east/"}}, current: true},
		"ring":    {places: slices.Concat(pair("ring1"), pair("ring2")), circle: true, versioned: true},
	}
	for _, name := range s.features {
		if g := all[name]; g != nil {
			g.keys = map[string]*keyModel{}
			groups = append(groups, g)
		}
	}
	return groups
}

// senders returns the places that have a destination, which is the next place.
func (g *bucketGroup) senders() []place {
	if g.circle {
		return g.places
	}
	return g.places[:1]
}

func (g *bucketGroup) after(at place) place {
	return g.places[(slices.Index(g.places, at)+1)%len(g.places)]
}

const (
	// A tagged key under expiringPrefix expires after a day, and a day later its versions go.
	expiringPrefix = "tmp/"
	siteRules      = `<LifecycleConfiguration>
		<Rule><ID>a</ID><Status>Enabled</Status><Filter><Tag><Key>ttl</Key><Value>day</Value></Tag></Filter><Expiration><Days>1</Days></Expiration></Rule>
		<Rule><ID>b</ID><Status>Enabled</Status><Filter><Prefix>tmp/</Prefix></Filter><Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>
		<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration></Rule></LifecycleConfiguration>`
	// sitePolicy refuses every copy and every expiry that is judged as a client's request.
	sitePolicy = `{"Statement": [
		{"Effect": "Deny", "Principal": "*", "Action": "s3:PutObject", "Resource": "arn:aws:s3:::BUCKET/*",
			"Condition": {"StringNotEquals": {"s3:x-amz-acl": "bucket-owner-full-control"}}},
		{"Effect": "Deny", "Principal": "*", "Action": ["s3:DeleteObject", "s3:DeleteObjectVersion"], "Resource": "arn:aws:s3:::BUCKET/tmp/*"}]}`
)

// connect sets up new sites as the manual says. With site settings, east makes the buckets of west.
func (p *twoSites) connect(fresh ...int) {
	each := func(do func(*bucketGroup, place, *simulatedSite)) {
		for _, g := range p.groups {
			for _, at := range g.places {
				if slices.Contains(fresh, at.site) {
					do(g, at, p.sites[at.site])
				}
			}
		}
	}
	for _, i := range fresh {
		p.insist(p.sites[i], "POST /v1/remotes", fmt.Sprintf(`{"name": "other", "url": "http://%s", "access_key": %q, "secret_key": %q, "force": true}`,
			p.sites[1-i].servers[0].public(), siteAccess, siteSecret))
	}
	each(func(g *bucketGroup, at place, _ *simulatedSite) {
		if at.site == east || !p.carries(g) {
			p.createBucket(g, at)
		}
	})
	if p.has("carried") && slices.Contains(fresh, east) {
		p.insist(p.sites[east], "PUT /v1/remotes/other/settings", "{}")
	}
	each(func(g *bucketGroup, at place, s *simulatedSite) {
		if at.site == east {
			p.setDestination(g, at)
		}
	})
	each(func(g *bucketGroup, at place, s *simulatedSite) {
		if at.site == west && p.carries(g) {
			p.insist(s, "GET /"+at.bucket+"?policy=", "")
			p.insist(s, "GET /"+at.bucket+"?lifecycle=", "")
		}
		if at.site == west {
			p.setDestination(g, at)
		}
	})
	each(func(g *bucketGroup, at place, _ *simulatedSite) { // a write before that would rule out the pairing
		p.await(at.String()+" has met its destination", func() error {
			if !slices.Contains(g.senders(), at) {
				return nil
			}
			status, err := p.status(at)
			if err == nil && status.Mode == "" {
				err = fmt.Errorf("%+v", status)
			}
			return err
		})
	})
}

func (p *twoSites) carries(g *bucketGroup) bool { return p.has("carried") && !g.current }

func (p *twoSites) createBucket(g *bucketGroup, at place) {
	s := p.sites[at.site]
	p.insist(s, "POST /v1/buckets", fmt.Sprintf(`{"name": %q}`, at.bucket))
	if g.versioned {
		p.insist(s, "PATCH /v1/buckets/"+at.bucket, `{"versioning": "enabled"}`)
	}
	if at.prefix == "" {
		p.insist(s, "PUT /"+at.bucket+"?lifecycle=", siteRules)
	}
	if p.carries(g) {
		p.insist(s, "PUT /"+at.bucket+"?policy=", strings.ReplaceAll(sitePolicy, "BUCKET", at.bucket))
	}
}

func (p *twoSites) setDestination(g *bucketGroup, at place) {
	if slices.Contains(g.senders(), at) {
		to := g.after(at)
		p.insist(p.sites[at.site], "PATCH /v1/buckets/"+at.bucket, fmt.Sprintf(`{"replicate": "other/%s", "force": true}`, strings.TrimSuffix(to.bucket+"/"+to.prefix, "/")))
	}
}

// checkLoop forms a ring of buckets that cannot be paired. No write may come back, however fast the next one follows.
func (p *twoSites) checkLoop() {
	g := &bucketGroup{places: []place{{east, "loop1", ""}, {west, "loop1", ""}, {east, "loop2", ""}, {west, "loop2", ""}}, circle: true, versioned: true, current: true}
	for _, at := range g.places {
		p.createBucket(g, at)
		p.insist(p.sites[at.site], "PUT /"+at.bucket+"/key", at.String())
	}
	for _, at := range g.places {
		p.setDestination(g, at)
	}
	const writes = 20
	for i := range writes {
		p.insist(p.sites[east], "PUT /loop1/key", fmt.Sprint(i))
		p.wait(700 * time.Millisecond)
	}
	if listed, err := p.list(g.places[0]); err != nil || len(listed["key"]) != writes+1 {
		failStory("a ring has written to its first bucket: %d versions after %d writes: %v", len(listed["key"]), writes+1, err)
	}
	for _, at := range g.places {
		p.insist(p.sites[at.site], "PATCH /v1/buckets/"+at.bucket, `{"replicate": ""}`)
		p.insist(p.sites[at.site], "DELETE /"+at.bucket+"?lifecycle=", "")
	}
}
