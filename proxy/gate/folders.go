package gate

import (
	"cmp"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/policy"
)

// foldersMax limits the prefixes that are tried in one bucket, and with it the work that a bucket's owner can cause.
const foldersMax = 100

// Folder is a place that a caller may list.
type Folder struct {
	Bucket string
	Prefix string // "" for the whole bucket
}

// Folders returns, in name order, the places that policies name for the caller and that it may list, such as its home
// folder. Like OwnBuckets, it needs no permission unless listing buckets is explicitly denied.
func (c *Caller) Folders() ([]Folder, error) {
	if c.identity.User == nil {
		return nil, denied()
	}
	if err := c.NotDenied("s3:ListAllMyBuckets", Resource{}); err != nil {
		return nil, err
	}
	var folders []Folder
	trial := c.gate.NewCaller()
	for _, b := range c.gate.config.Buckets.Buckets() {
		for _, prefix := range c.namedPrefixes(b) {
			trial.Reset(c.ctx, c.identity, folderListing{c.facts, prefix}, c.now)
			if trial.Allow(ListBucket, Resource{Bucket: b}) == nil {
				folders = append(folders, Folder{Bucket: b.Name, Prefix: prefix})
			}
		}
	}
	slices.SortStableFunc(folders, func(a, b Folder) int { return cmp.Compare(a.Bucket, b.Bucket) })
	return folders, nil
}

// namedPrefixes returns the prefixes of b that policies name for the caller, in order. The holder of narrowed
// credentials may not be the user, and learns only what their own policies say.
func (c *Caller) namedPrefixes(b *ais.Bucket) []string {
	var prefixes []string
	who := &policy.Request{Is: c.identity.User.Is, Value: c.value}
	own := c.narrowing()
	if len(own) == 0 {
		own = c.identity.User.Policies
		if rules, err := c.gate.config.Judge.Rules(b); err == nil && rules.Policy != nil { // unreadable rules allow no listing
			prefixes = rules.Policy.Folders(who, b.Name, true)
		}
	}
	for _, p := range own {
		prefixes = append(prefixes, p.Folders(who, b.Name, false)...)
	}
	slices.Sort(prefixes)
	prefixes = slices.Compact(prefixes)
	return prefixes[:min(len(prefixes), foldersMax)]
}

// folderListing gives the facts that a request would have if it listed a folder.
type folderListing struct {
	request Facts
	prefix  string
}

// Fact implements Facts.
func (f folderListing) Fact(key string) []string {
	switch key {
	case "s3:prefix":
		return []string{f.prefix}
	case "s3:delimiter":
		return One("/")
	}
	return f.request.Fact(key)
}

// PossibleChanges returns those of the common changes to objects that the caller may be allowed below a prefix. It leaves
// an action out only if no key and no condition would allow it, so a request for one of the others can still be refused.
func (c *Caller) PossibleChanges(b *ais.Bucket, prefix string) []string {
	inquiry := Inquiry{Asker: c, User: c.identity.User, session: c.identity.Session}
	possible := []string{}
	for _, action := range [...]string{PutObject, putTagging, DeleteObject, versionActions[DeleteObject]} {
		if _, v := inquiry.Search(action, b, prefix); v.Allowed || len(v.Conditions) > 0 {
			possible = append(possible, action)
		}
	}
	if c.FollowsRollback(b, prefix) {
		possible = append(possible, rollbackBucket)
	}
	return possible
}
