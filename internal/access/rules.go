package access

import (
	"encoding/xml"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/policy"
)

// Names of the properties of a bucket that say who may do what.
const (
	PolicyProperty    = "policy"
	BlockProperty     = "publicAccessBlock"
	OwnershipProperty = "ownershipControls"
	ACLProperty       = "acl"
)

// Ownership says who owns the objects of a bucket, and whether there are ACLs.
type Ownership string

const (
	// BucketOwnerEnforced: the bucket's owner owns all objects, and ACLs are off.
	BucketOwnerEnforced Ownership = "BucketOwnerEnforced"
	// BucketOwnerPreferred: who writes an object owns it, unless it gives the bucket's owner full control by the
	// canned ACL of that name: then that one does.
	BucketOwnerPreferred Ownership = "BucketOwnerPreferred"
	// ObjectWriter: who writes an object owns it.
	ObjectWriter Ownership = "ObjectWriter"
	// NoOwnership is what a bucket has whose controls were deleted. It works as ObjectWriter.
	NoOwnership Ownership = "none"
	// UntilACL is BucketOwnerEnforced, but the ACLs of objects apply. It becomes ObjectWriter when somebody who may say who
	// owns what sets an ACL on the bucket.
	UntilACL Ownership = "auto"
)

// Valid reports whether a client may choose o.
func (o Ownership) Valid() bool {
	return o == BucketOwnerEnforced || o == BucketOwnerPreferred || o == ObjectWriter
}

// ACLs reports whether ACLs count.
func (o Ownership) ACLs() bool { return o != BucketOwnerEnforced }

// OwnershipControls is the document of S3 for it.
type OwnershipControls struct {
	XMLName xml.Name `xml:"OwnershipControls"`
	Rules   []struct {
		ObjectOwnership Ownership `xml:"ObjectOwnership"`
	} `xml:"Rule"`
}

// PublicAccessBlock is the document of S3 that keeps a bucket from being public by mistake.
type PublicAccessBlock struct {
	XMLName               xml.Name `xml:"PublicAccessBlockConfiguration"`
	BlockPublicAcls       bool     `xml:"BlockPublicAcls"`       // public ACLs are refused
	IgnorePublicAcls      bool     `xml:"IgnorePublicAcls"`      // those that there are do not count
	BlockPublicPolicy     bool     `xml:"BlockPublicPolicy"`     // public policies are refused
	RestrictPublicBuckets bool     `xml:"RestrictPublicBuckets"` // a public policy allows nothing to those who are no users
}

// Rules is what the documents of a bucket say. Nobody changes it.
type Rules struct {
	Policy    *policy.Policy // nil: none
	Public    bool           // the policy is
	Block     PublicAccessBlock
	Ownership Ownership
	Explicit  bool // the bucket itself says so, and not the default
	Yields    bool // the ownership is UntilACL
	ACL       ACL

	ignoresACLs bool

	bucket   ais.BucketID
	revision ais.ControlIndex
}

// plain are the rules of buckets without documents.
var plain = map[Ownership]*Rules{
	BucketOwnerEnforced: {Ownership: BucketOwnerEnforced}, BucketOwnerPreferred: {Ownership: BucketOwnerPreferred},
	ObjectWriter: {Ownership: ObjectWriter}, NoOwnership: {Ownership: NoOwnership}, UntilACL: {Ownership: BucketOwnerEnforced, Yields: true},
}

// rulesPlaces is how many buckets' rules are kept at most.
const rulesPlaces = 1 << 10

// rulesBytesMax is how much policy text is parsed before the cache starts over.
const rulesBytesMax = 2 << 20

type rulesCache [rulesPlaces]atomic.Pointer[Rules]

// Rules gives the rules of a bucket: parsed once for its revision.
func (j *Judge) Rules(b *ais.Bucket) (*Rules, error) {
	if !hasRules(b) {
		return j.plain, nil
	}
	place := &j.cache[uint64(b.ID)%rulesPlaces]
	if r := place.Load(); r != nil && r.bucket == b.ID && r.revision == b.Revision && b.Revision != 0 {
		return r, nil
	}
	r, err := j.parse(b)
	if err != nil {
		// Whoever cannot read the rules lets nobody in.
		return nil, ais.Errorf(ais.Internal, "bucket %q: access settings: %w", b.Name, err)
	}
	if j.cached.Add(int64(len(b.Properties[PolicyProperty]))) > rulesBytesMax {
		j.cached.Store(0)
		for i := range j.cache {
			j.cache[i].Store(nil)
		}
	}
	place.Store(r)
	return r, nil
}

func hasRules(b *ais.Bucket) bool {
	if len(b.Properties) == 0 {
		return false
	}
	for _, name := range [...]string{PolicyProperty, BlockProperty, OwnershipProperty, ACLProperty} {
		if _, ok := b.Properties[name]; ok {
			return true
		}
	}
	return false
}

func (j *Judge) parse(b *ais.Bucket) (r *Rules, err error) {
	r = &Rules{Ownership: j.plain.Ownership, Yields: j.plain.Yields, bucket: b.ID, revision: b.Revision}
	if text, ok := b.Properties[PolicyProperty]; ok {
		if r.Policy, err = policy.LoadBucket([]byte(text), b.Name); err != nil {
			return nil, err
		}
		r.Public = r.Policy.Public()
	}
	if text, ok := b.Properties[BlockProperty]; ok {
		if err := xml.Unmarshal([]byte(text), &r.Block); err != nil {
			return nil, err
		}
	}
	if text, ok := b.Properties[OwnershipProperty]; ok {
		r.Ownership, r.Explicit, r.Yields = NoOwnership, true, false
		if text != string(NoOwnership) {
			var c storedControls
			if err := xml.Unmarshal([]byte(text), &c); err != nil {
				return nil, err
			}
			if len(c.Rules) != 1 || !c.Rules[0].ObjectOwnership.Valid() {
				return nil, ais.Errorf(ais.Corrupt, "invalid ownership controls %.200q", text)
			}
			r.Ownership = c.Rules[0].ObjectOwnership
			r.ignoresACLs = c.IgnoreACLs
		}
	}
	r.ACL, err = ParseACL(b.Properties[ACLProperty])
	return r, err
}
