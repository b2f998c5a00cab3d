package remote

import (
	"cmp"
	"net/http"
	"net/url"
	"regexp"
	"sync"
)

const (
	defaultRegion = "us-east-1"
	amazonGlobal  = "s3.amazonaws.com"
	amazonRegion  = `[a-z]{2}(?:-[a-z]+)+-[0-9]+`
)

var (
	amazonRegionName = regexp.MustCompile(`^` + amazonRegion + `$`)
	// amazonHost matches the public endpoints of Amazon S3. Its groups are what a change of the region keeps.
	amazonHost = regexp.MustCompile(`^s3(\.dualstack)?(?:[.-]` + amazonRegion + `)?(\.amazonaws\.com(?:\.cn)?(?::[0-9]+)?)$`)
	// hostLabel matches the bucket names that can begin a host name. A wildcard certificate does not cover one with dots.
	hostLabel = regexp.MustCompile(`^[a-z0-9-]+$`)
)

// endpoint is where a request goes, and the region for which it is signed.
type endpoint struct {
	address url.URL
	region  string
}

// regions knows the endpoint of each bucket of a remote. Only Amazon S3 has more than one.
type regions struct {
	address url.URL
	fixed   bool // the region is configured
	virtual bool // the bucket is in the host name

	mu      sync.RWMutex
	usual   endpoint
	buckets map[string]endpoint // at most those that administrators have named
}

func newRegions(address url.URL, configured string, virtual bool) *regions {
	r := &regions{address: address, fixed: configured != "", virtual: virtual, buckets: map[string]endpoint{}}
	region := cmp.Or(configured, defaultRegion)
	r.usual = r.signedFor(region)
	if address.Hostname() == amazonGlobal && region != defaultRegion && amazonRegionName.MatchString(region) {
		r.usual = r.atAmazon(region)
	}
	return r
}

// endpointOf returns the endpoint of a bucket, or of the service if the name is empty. Its path ends with a slash.
func (r *regions) endpointOf(bucket string) endpoint {
	r.mu.RLock()
	defer r.mu.RUnlock()
	e := cmp.Or(r.buckets[bucket], r.usual)
	e.address.Path = "/"
	switch {
	case r.virtual && hostLabel.MatchString(bucket):
		e.address.Host = bucket + "." + e.address.Host
	case bucket != "":
		e.address.Path += bucket + "/"
	}
	return e
}

// follow adopts the region that a failure names, and reports whether it did.
func (r *regions) follow(bucket string, f *failure) bool {
	if r.fixed || f.Region == "" {
		return false
	}
	elsewhere := f.wrongRegion() || f.Code == "IllegalLocationConstraintException" ||
		f.status == http.StatusMovedPermanently || f.status == http.StatusTemporaryRedirect
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case elsewhere && amazonHost.MatchString(r.address.Host) && amazonRegionName.MatchString(f.Region):
		r.buckets[bucket] = r.atAmazon(f.Region)
	case f.wrongRegion() && validRegion(f.Region):
		r.usual = r.signedFor(f.Region)
	default:
		return false
	}
	return true
}

func (r *regions) signedFor(region string) endpoint {
	return endpoint{r.address, region}
}

// atAmazon derives the host from the name of a region. A host that a reply names is never contacted.
func (r *regions) atAmazon(region string) endpoint {
	e := r.signedFor(region)
	e.address.Host = amazonHost.ReplaceAllString(r.address.Host, "s3${1}."+region+"${2}")
	return e
}
