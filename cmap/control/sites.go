package control

import (
	"encoding/json"
	"unicode/utf8"

	"github.com/ais/ais"
)

// The commands that carry users and bucket settings between clusters.
const (
	KindSiteLink   Kind = "site.link"
	KindSiteChange Kind = "site.change"
)

const siteItemMax = 2 * userTextMax // bytes; the longest names are those of providers' users

// SiteLink says that the cluster sends its users and bucket settings to a remote.
type SiteLink struct {
	Remote   string           `json:"remote"`
	Progress string           `json:"progress,omitempty"` // the sender defines the form
	Revision ais.ControlIndex `json:"revision,omitempty"`
}

// Site is what the cluster remembers of another one with which it has exchanged settings. It outlives links and remotes.
type Site struct {
	Cluster ais.ClusterID `json:"cluster"`
	// Sent and Received are the newest serial numbers of each direction. They never fall.
	Sent     uint64      `json:"sent,omitempty"`
	Received uint64      `json:"received,omitempty"`
	Items    []*SiteItem `json:"items,omitempty"` // by name
}

// SiteItem records the value that a user, key or other setting had when it was last carried.
type SiteItem struct {
	Name   string `json:"name"`
	Digest string `json:"digest,omitempty"`
}

// SiteLinkPut adds a link, or replaces or removes the revision that it names.
type SiteLinkPut struct {
	Link   SiteLink `json:"link"`
	Remove bool     `json:"remove,omitempty"`
}

// SiteChange updates the record of a site. If it has a command, both take effect or neither does.
type SiteChange struct {
	Cluster  ais.ClusterID    `json:"cluster"`
	Seen     ais.ControlIndex `json:"seen"` // the View.GrantIndex that the decision is based on
	Sent     uint64           `json:"sent,omitempty"`
	Received uint64           `json:"received,omitempty"`
	Item     SiteItem         `json:"item,omitzero"` // without a digest it is forgotten
	// Command is from Encode. It changes a user, group, policy or key, or creates or updates a bucket. Here an update also sets the owner.
	Command json.RawMessage `json:"command,omitempty"`
}

// Kind implements Command.
func (SiteLinkPut) Kind() Kind { return KindSiteLink }

// Kind implements Command.
func (SiteChange) Kind() Kind { return KindSiteChange }

// SiteLinks returns all links, by remote.
func (v *View) SiteLinks() []*SiteLink { return v.links }

// SiteLink finds the link to a remote.
func (v *View) SiteLink(remote string) (*SiteLink, bool) { return find(v.links, remote, linkName) }

// Site returns the record of another cluster, which is empty before the first exchange.
func (v *View) Site(id ais.ClusterID) *Site {
	if s, ok := find(v.sites, id.String(), siteName); ok {
		return s
	}
	return &Site{Cluster: id}
}

// Digest returns the digest with which an item was last carried, or "".
func (s *Site) Digest(name string) string {
	if item, ok := find(s.Items, name, siteItemName); ok {
		return item.Digest
	}
	return ""
}

func linkName(l *SiteLink) string     { return l.Remote }
func siteName(s *Site) string         { return s.Cluster.String() }
func siteItemName(i *SiteItem) string { return i.Name }

func (c SiteLinkPut) check() error {
	if !utf8.ValidString(c.Link.Progress) {
		return ais.Errorf(ais.Invalid, "the progress of a site link must be valid UTF-8")
	}
	return nil
}

func (c SiteLinkPut) apply(next *View, at ais.ControlIndex) (Result, error) {
	link := c.Link
	if _, err := next.Remote(link.Remote); err != nil {
		return Result{}, err
	}
	if old, found := next.SiteLink(link.Remote); found && old.Revision != link.Revision || !found && link.Revision != 0 {
		return Result{}, ais.NounErrorf(ais.Precondition, NounRemote, "the site settings of remote %q were changed by another request", link.Remote)
	}
	if link.Revision = at; c.Remove {
		next.links = without(next.links, func(l *SiteLink) bool { return l.Remote == link.Remote })
	} else {
		next.links = placed(next.links, &link, linkName)
	}
	return Result{}, nil
}

// inner returns nil if there is no command.
func (c SiteChange) inner() (Command, error) {
	if len(c.Command) == 0 {
		return nil, nil
	}
	inner, _ := Decode(c.Command) // its error would differ between releases
	switch inner.(type) {
	case UserPut, UserDelete, SignOnSwitch, GroupPut, GroupDelete, PolicyPut, PolicyDelete, KeyPut, KeyDelete, BucketCreate, BucketUpdate:
		return inner, nil
	}
	return nil, ais.Errorf(ais.Invalid, "another site can change only users, groups, policies, keys and bucket settings")
}

func (c SiteChange) check() error {
	if c.Cluster == 0 || len(c.Item.Name)+len(c.Item.Digest) > siteItemMax {
		return ais.Errorf(ais.Invalid, "a site change needs a cluster id, and an item of at most %d bytes", siteItemMax)
	}
	inner, err := c.inner()
	if inner == nil {
		return err
	}
	return inner.check()
}

func (c SiteChange) apply(next *View, at ais.ControlIndex) (result Result, err error) {
	if c.Seen != next.grantIndex {
		return Result{}, ais.Errorf(ais.StaleMap, "users or buckets have changed meanwhile")
	}
	inner, err := c.inner()
	if inner != nil {
		result, err = inner.apply(next, at)
	}
	if err != nil {
		return Result{}, err
	}
	if update, ok := inner.(BucketUpdate); ok {
		result.Bucket.Owner = update.Bucket.Owner // no other view has this bucket yet
	}
	site := *next.Site(c.Cluster)
	site.Sent, site.Received = max(site.Sent, c.Sent), max(site.Received, c.Received)
	if item := c.Item; item.Digest == "" {
		site.Items = without(site.Items, func(i *SiteItem) bool { return i.Name == item.Name })
	} else {
		site.Items = placed(site.Items, &item, siteItemName)
	}
	next.sites = placed(next.sites, &site, siteName)
	return result, nil
}

func (s *snapshot) siteList(v *View) error {
	v.links, v.sites = s.Links, s.Sites
	valid := ordered(v.links, linkName) && ordered(v.sites, siteName)
	for _, site := range v.sites {
		valid = valid && ordered(site.Items, siteItemName)
	}
	if !valid {
		return s.corrupt("holds a site or one of its items twice or out of order")
	}
	return nil
}
