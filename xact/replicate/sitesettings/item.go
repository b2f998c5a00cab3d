package sitesettings

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/lifecycle"
)

// An item is named KIND/NAME, or bucket/NAME/PART.
const (
	kindPolicy = "policy"
	kindGroup  = "group"
	kindUser   = "user"
	kindKey    = "key"
	kindBucket = "bucket"

	partAccess     = "access" // with the owner; its properties restrict each other, so they change together
	partVersioning = "versioning"
	partLock       = "object-lock"
	partIdentity   = "identity" // only in the record: the two buckets between which the other parts were carried
)

// parts are the settings of a bucket that are carried, in the order in which they can be set.
var parts = [...]struct {
	name       string
	properties []string
}{
	{partVersioning, nil},
	{partLock, []string{ais.PropertyObjectLock}},
	{"encryption", []string{"encryption"}},
	{"quota", []string{ais.PropertyQuotaBytes, ais.PropertyQuotaObjects}},
	{"tags", []string{"tagging"}},
	{partAccess, []string{access.PolicyProperty, access.ACLProperty, access.BlockProperty, access.OwnershipProperty}},
	{"assigned-owner", []string{access.AssignedProperty}}, // apart from the access, which a site that refuses this must still get
	{"cors", []string{"cors"}},
	{"lifecycle", []string{lifecycle.Property, lifecycle.SizeProperty}},
	{"website", []string{"website"}},
	{"request-payment", []string{"requestPayment"}},
	{"accelerate", []string{"accelerate"}},
	{"trim-slashes", []string{"trim-slashes"}},
}

func propertiesOf(part string) (properties []string, known bool) {
	for _, p := range parts {
		if p.name == part {
			return p.properties, true
		}
	}
	return nil, false
}

func split(item string) (kind, name, part string) {
	kind, name, _ = strings.Cut(item, "/")
	if kind == kindUser && access.IsExternal(name) { // it may have slashes
		return kind, name, ""
	}
	name, part, _ = strings.Cut(name, "/")
	return kind, name, part
}

// value is the content of an item. Digests of its JSON are stored, so a new field must be omitted when it is empty.
// It has no secret, which a digest would expose to guessing: a key keeps its secret, and is told from its successor by Created.
type value struct {
	Document     string            `json:"document,omitempty"`
	ID           string            `json:"id,omitempty"`
	DisplayName  string            `json:"display_name,omitempty"`
	Email        string            `json:"email,omitempty"`
	Groups       []string          `json:"groups,omitempty"`
	Policies     []string          `json:"policies,omitempty"`
	Inline       map[string]string `json:"inline,omitempty"`
	Created      int64             `json:"created,omitempty"`
	User         string            `json:"user,omitempty"`
	Disabled     bool              `json:"disabled,omitempty"`
	Owner        string            `json:"owner,omitempty"` // "" is root
	Versioning   ais.Versioning    `json:"versioning,omitempty"`
	Properties   map[string]string `json:"properties,omitempty"`
	KeyPolicy    string            `json:"key_policy,omitempty"`
	Expires      int64             `json:"expires,omitempty"`
	QuotaBytes   int64             `json:"quota_bytes,omitempty"`
	QuotaObjects int64             `json:"quota_objects,omitempty"`
}

// digest is "" for nil, an item that does not exist.
func (v *value) digest() string {
	if v == nil {
		return ""
	}
	return digestOf(v)
}

func digestOf(v any) string {
	sum := sha256.Sum256(encode(v))
	return hex.EncodeToString(sum[:16])
}

func encode(v any) []byte {
	text, err := json.Marshal(v)
	if err != nil {
		panic(fmt.Sprintf("sitesettings: encode %T: %v", v, err))
	}
	return text
}

// itemsOf names the identities other than root, and all settings of some buckets. An item follows those that it refers to.
func itemsOf(v *control.View, buckets []*ais.Bucket) (items []string) {
	for _, p := range v.PolicyDocuments() {
		items = append(items, kindPolicy+"/"+p.Name)
	}
	for _, g := range v.Groups() {
		items = append(items, kindGroup+"/"+g.Name)
	}
	for _, u := range v.Users() {
		if u.Name != access.RootName {
			items = append(items, kindUser+"/"+u.Name)
		}
	}
	for _, s := range control.SignOnUsers(v) {
		if s.Disabled {
			items = append(items, kindUser+"/"+s.Key)
		}
	}
	for _, k := range v.Keys() {
		if travels(k) {
			items = append(items, kindKey+"/"+k.AccessKey)
		}
	}
	for _, b := range buckets {
		items = append(items, kindBucket+"/"+b.Name)
		for _, p := range parts {
			items = append(items, kindBucket+"/"+b.Name+"/"+p.name)
		}
	}
	return items
}

func ofRoot(k *control.Key) bool { return k.Root || k.User == "" || k.User == access.RootName }

// travels is false for the keys of root and of logins, which each site has for itself.
func travels(k *control.Key) bool { return !ofRoot(k) && k.Login == "" }

// digestsOf omits the items that do not exist.
func digestsOf(v *control.View, items []string) map[string]string {
	digests := map[string]string{}
	for _, item := range items {
		if d := valueOf(v, item).digest(); d != "" {
			digests[item] = d
		}
	}
	return digests
}

// valueOf returns nil for an item that does not exist or is root's, and for a bucket setting that has its default.
func valueOf(v *control.View, item string) *value {
	switch kind, name, part := split(item); kind {
	case kindPolicy:
		if p, ok := v.PolicyDocument(name); ok {
			return &value{Document: p.Document}
		}
	case kindGroup:
		if g, ok := v.Group(name); ok {
			return &value{Policies: qualified(v, g.Policies), Inline: g.Inline}
		}
	case kindUser:
		if s, ok := control.FindSignOnUser(v, name); ok && s.Disabled { // the rest comes from the provider
			return &value{Disabled: true}
		}
		if u, ok := v.User(name); ok && name != access.RootName {
			stopped := u.Disabled || control.InDisabledGroup(v, u) // the state of a group is not sent
			return &value{ID: u.ID, DisplayName: u.DisplayName, Email: u.Email, Groups: u.Groups, Policies: qualified(v, u.Policies), Inline: u.Inline,
				Disabled: stopped, Created: u.CreatedUnix, QuotaBytes: u.QuotaBytes, QuotaObjects: u.QuotaObjects}
		}
	case kindKey:
		if k, ok := v.Key(name); ok && travels(k) {
			return &value{User: k.User, Disabled: k.Disabled || control.KeySuspended(v, k), Created: k.CreatedUnix, KeyPolicy: k.Policy, Expires: k.ExpiryUnix}
		}
	case kindBucket:
		if b, ok := v.Bucket(name); ok {
			return settingOf(v, b, part)
		}
	}
	return nil
}

// qualified names roles unambiguously, because the other cluster may have a stored policy of the same name.
func qualified(v *control.View, policies []string) []string {
	policies = slices.Clone(policies)
	for i, name := range policies {
		if v.IsRole(name) && !strings.HasPrefix(name, access.RolePrefix) {
			policies[i] = access.RolePrefix + name
		}
	}
	return policies
}

func settingOf(v *control.View, b *ais.Bucket, part string) *value {
	s := &value{Properties: map[string]string{}}
	properties, _ := propertiesOf(part)
	for _, name := range properties {
		if text, ok := b.Properties[name]; ok {
			s.Properties[name] = text
		}
	}
	switch part {
	case "":
		return s
	case partVersioning:
		s.Versioning = b.Versioning
	case partAccess:
		if b.Owner != rootID(v) && b.Owner != access.RootID {
			s.Owner = b.Owner
		}
		regrant(s.Properties, rootID(v), access.RootID)
	}
	if s.Owner == "" && s.Versioning == ais.VersioningOff && len(s.Properties) == 0 {
		return nil
	}
	return s
}

// identityOf tells a bucket from others that had its name, in any cluster.
func identityOf(v *control.View, b *ais.Bucket) string {
	return digestOf([]any{v.Cluster().ID, b.ID, b.CreatedUnix})
}

// rootID is the canonical id of root, which each cluster can choose.
func rootID(v *control.View) string {
	if u, ok := v.User(access.RootName); ok {
		return u.ID
	}
	return access.RootID
}

// regrant replaces a grantee in the ACL of a bucket.
func regrant(properties map[string]string, from, to string) {
	acl, _ := access.ParseACL(properties[access.ACLProperty]) // the receiver refuses a broken one
	for i := range acl {
		if acl[i].To == from {
			acl[i].To = to
			properties[access.ACLProperty] = acl.String()
		}
	}
}
