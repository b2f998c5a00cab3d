package sitesettings

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/notify"
	"github.com/ais/ais/xact/remote"
)

const tries = 8 // of a command that another one overtakes

// State is the control state of this cluster.
type State interface {
	View() *control.View
	Propose(ctx context.Context, c control.Command) (ais.ControlIndex, control.Result, error)
}

// Receiver serves a cluster that sends its settings to this one. The caller has checked that the request is root's.
type Receiver struct {
	State      State
	SealSecret func(ctx context.Context, accessKey, secret string) ([]byte, error)
	Keys       remote.Keys // that signed the request
	// CheckBucket refuses new settings that do not suit the bucket's objects.
	CheckBucket func(old, next *ais.Bucket) error
}

// Inventory describes this cluster's items to a sender.
func (r Receiver) Inventory(ctx context.Context, sender ais.ClusterID) (Envelope, error) {
	in, err := r.inventory(ctx, sender)
	if err != nil {
		return Envelope{}, err
	}
	return wrap(r.Keys.MessageKey(), purposeInventory, in)
}

// Apply carries out one change. It returns the name of the item, also with a refusal.
func (r Receiver) Apply(ctx context.Context, e Envelope) (item string, err error) {
	var c change
	if err := e.open(r.Keys.MessageKey(), purposeChange, &c); err != nil {
		return "", err
	}
	return c.Item, r.apply(ctx, &c)
}

func (r Receiver) inventory(_ context.Context, sender ais.ClusterID) (*inventory, error) {
	v := r.State.View()
	site := v.Site(sender)
	in := &inventory{Cluster: v.Cluster().ID, Sends: len(v.SiteLinks()) > 0, Received: site.Received,
		Current: digestsOf(v, itemsOf(v, v.Buckets())), Carried: map[string]string{}, Buckets: map[string]string{}}
	for _, b := range v.Buckets() {
		in.Buckets[b.Name] = identityOf(v, b)
	}
	for _, item := range site.Items {
		in.Carried[item.Name] = item.Digest
	}
	return in, nil
}

func (r Receiver) apply(ctx context.Context, c *change) error {
	return commit(ctx, r.State, func(v *control.View) (control.SiteChange, error) {
		site, current := v.Site(c.From), valueOf(v, c.Item).digest()
		out := control.SiteChange{Cluster: c.From, Received: c.Serial, Item: control.SiteItem{Name: c.Item, Digest: c.Value.digest()}}
		switch {
		case c.To != v.Cluster().ID, len(v.SiteLinks()) > 0, c.Serial < site.Received:
			return out, ais.Errorf(ais.Unavailable, "the change is out of date")
		case c.Current != current, c.Carried != site.Digest(c.Item):
			return out, refuse("it was changed meanwhile")
		case c.Record != nil:
			out.Item.Digest = *c.Record
			return detachKey(v, out)
		case current == out.Item.Digest:
			return out, nil
		}
		inner, err := r.command(ctx, v, c)
		if err == nil {
			out.Command, err = control.Encode(inner)
		}
		return out, err
	})
}

// detachKey takes its parent from a key that follows the sender from now on, as after a failback. The sender does not
// know the parent, and may have rotated it.
func detachKey(v *control.View, c control.SiteChange) (_ control.SiteChange, err error) {
	kind, name, _ := split(c.Item.Name)
	old, ok := v.Key(name)
	if kind != kindKey || !ok || old.Parent == "" {
		return c, nil
	}
	k := *old
	k.Disabled = old.Disabled || control.KeySuspended(v, old)
	k.Parent = ""
	c.Command, err = control.Encode(control.KeyPut{Key: k})
	return c, err
}

// commit decides again while the state changes between the decision and its command.
func commit(ctx context.Context, state State, decide func(*control.View) (control.SiteChange, error)) error {
	for try := 1; ; try++ {
		v := state.View()
		c, err := decide(v)
		if err != nil {
			return err
		}
		c.Seen = v.GrantIndex()
		if _, _, err = state.Propose(ctx, c); !ais.IsKind(err, ais.StaleMap) || try == tries {
			return err
		}
	}
}

func refuse(format string, args ...any) error { return ais.Errorf(ais.Precondition, format, args...) }

func (r Receiver) command(ctx context.Context, v *control.View, c *change) (control.Command, error) {
	kind, name, part := split(c.Item)
	if err := checkRoles(v, kind, name, c.Value); err != nil {
		return nil, err
	}
	switch to := c.Value; {
	case kind == kindBucket:
		return r.bucketCommand(v, name, part, to)
	case part != "":
	case kind == kindKey:
		return r.keyCommand(ctx, v, name, c)
	case kind == kindUser && access.IsExternal(name):
		return control.SignOnSwitch{Name: name, Disabled: orZero(to).Disabled}, nil
	case kind == kindUser:
		return userCommand(v, name, c)
	case kind == kindGroup && to == nil:
		return control.GroupDelete{Name: name}, nil
	case kind == kindGroup:
		old, _ := v.Group(name)
		return control.GroupPut{Group: control.Group{Name: name, Policies: to.Policies, Inline: to.Inline, Revision: orZero(old).Revision}}, nil
	case kind == kindPolicy && to == nil:
		return control.PolicyDelete{Name: name}, nil
	case kind == kindPolicy:
		old, _ := v.PolicyDocument(name)
		return control.PolicyPut{Policy: control.PolicyDocument{Name: name, Document: to.Document, Revision: orZero(old).Revision}}, nil
	}
	return nil, refuse("this release does not know the item")
}

// checkRoles keeps a stored policy of the sender and a role of the same name apart.
func checkRoles(v *control.View, kind, name string, to *value) error {
	if to == nil {
		return nil
	}
	for _, policy := range to.Policies {
		if access.Roles[policy] != "" && v.IsRole(policy) {
			return refuse("its policy %q is missing at the remote, where that name is a built-in role", policy)
		}
	}
	if kind == kindPolicy && len(v.QualifyRole(name)) > 0 {
		return refuse("the remote uses the built-in role of this name: attach that as %s%s there", access.RolePrefix, name)
	}
	return nil
}

func orZero[T any](p *T) *T { return cmp.Or(p, new(T)) }

func (r Receiver) keyCommand(ctx context.Context, v *control.View, name string, c *change) (control.Command, error) {
	if old, ok := v.Key(name); ok && ofRoot(old) {
		return nil, refuse("a root key has this name")
	}
	to := c.Value
	if to == nil {
		return control.KeyDelete{AccessKey: name}, nil
	}
	if u := valueOf(v, kindUser+"/"+to.User); u == nil || u.ID != c.UserID {
		return nil, refuse("user %q is missing, or has another canonical id", to.User)
	}
	if err := control.CheckSecret(name, c.Secret); err != nil {
		return nil, err
	}
	sealed, err := r.SealSecret(ctx, name, c.Secret)
	return control.KeyPut{Key: control.Key{AccessKey: name, User: to.User, Disabled: to.Disabled, CreatedUnix: to.Created, Sealed: sealed,
		Policy: to.KeyPolicy, ExpiryUnix: to.Expires}}, err
}

func userCommand(v *control.View, name string, c *change) (control.Command, error) {
	to := orZero(c.Value)
	if name == access.RootName || to.ID == rootID(v) {
		return nil, refuse("root has this name or canonical id")
	}
	old, found := v.User(name)
	if found && old.ID != to.ID { // its keys would be removed, or pass to another person
		for _, k := range v.Keys() {
			if item := kindKey + "/" + k.AccessKey; k.User == name && valueOf(v, item).digest() != v.Site(c.From).Digest(item) {
				return nil, refuse("the user has the key %s, which was created or changed at the remote: remove that there", k.AccessKey)
			}
		}
	}
	if c.Value == nil {
		return control.UserDelete{Name: name}, nil
	}
	return control.UserPut{User: control.User{Name: name, ID: to.ID, DisplayName: to.DisplayName, Email: to.Email, Disabled: to.Disabled, Groups: to.Groups,
		Policies: to.Policies, Inline: to.Inline, CreatedUnix: to.Created, QuotaBytes: to.QuotaBytes, QuotaObjects: to.QuotaObjects, Revision: orZero(old).Revision}}, nil
}

func (r Receiver) bucketCommand(v *control.View, name, part string, to *value) (control.Command, error) {
	properties, known := propertiesOf(part)
	old, found := v.Bucket(name)
	switch {
	case name == notify.Bucket:
		return nil, refuse("the bucket name is reserved")
	case part == "" && to != nil:
		return control.NewBucket(v, ais.Bucket{Name: name, Owner: rootID(v), CreatedUnix: time.Now().UnixMilli()}), nil
	case !known:
		return nil, refuse("this release does not know the item")
	case !found || old.Deleting:
		return nil, refuse("the bucket does not exist, or is being deleted")
	}
	b, to := *old, orZero(to)
	b.Properties = map[string]string{}
	maps.Copy(b.Properties, old.Properties)
	maps.DeleteFunc(b.Properties, func(property, _ string) bool { return slices.Contains(properties, property) })
	for property, text := range to.Properties {
		if !slices.Contains(properties, property) {
			return nil, refuse("the property %.100q cannot be carried", property)
		}
		b.Properties[property] = text
	}
	switch part {
	case partVersioning:
		b.Versioning = to.Versioning
	case partAccess:
		b.Owner = cmp.Or(to.Owner, rootID(v))
		regrant(b.Properties, access.RootID, rootID(v))
		if _, err := access.NewJudge(access.BucketOwnerEnforced).Rules(&b); err != nil { // they would lock everyone out
			return nil, refuse("%w", err)
		}
	}
	if _, locks := b.ObjectLock(); locks && b.Versioning != ais.VersioningEnabled {
		return nil, refuse("object lock needs versioning")
	}
	if b.Retains() && b.Versioning != ais.VersioningEnabled {
		return nil, refuse("the bucket has undo or snapshots at the remote, which need versioning")
	}
	if err := r.CheckBucket(old, &b); err != nil {
		return nil, refuse("%w", err)
	}
	update := control.BucketUpdate{Bucket: b}
	if err := control.CheckLevel(v, update); err != nil {
		return nil, refuse("%w", err)
	}
	return update, control.CheckState(v, update)
}
