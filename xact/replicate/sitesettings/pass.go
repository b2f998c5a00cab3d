package sitesettings

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/notify"
	"github.com/ais/ais/internal/policy"
	"github.com/ais/ais/xact/remote"
)

// offer is what one state has for a remote.
type offer struct {
	view    *control.View
	items   []string
	digests map[string]string
	skipped []Finding
}

func offerOf(v *control.View, name string) *offer {
	o := &offer{view: v}
	var buckets []*ais.Bucket
	for _, b := range v.Buckets() {
		at, err := remote.ParseLocation(b.ReplicatesTo())
		switch item := kindBucket + "/" + b.Name; {
		case err != nil || at.Remote != name || control.IsRemoved(b):
		case at.Bucket != b.Name || at.Prefix != "":
			o.skipped = append(o.skipped, Finding{item, "its destination " + at.String() + " is not a whole bucket of the same name"})
		default:
			if buckets = append(buckets, b); b.Properties[notify.Property] != "" {
				o.skipped = append(o.skipped, Finding{item + "/notification", "each site has its own webhooks and brokers"})
			}
			if b.Archive() != "" {
				o.skipped = append(o.skipped, Finding{item + "/archive", "each site has its own archives"})
			}
		}
	}
	o.items = itemsOf(v, buckets)
	o.digests = digestsOf(v, o.items)
	return o
}

func (o *offer) digest() string { return digestOf([]any{o.digests, o.skipped}) }

// pass compares one offer with a receiver, and sends the differences.
type pass struct {
	*link
	*offer
	request Request
	to      receiver
	there   *inventory // kept up to date with the changes
	serial  uint64     // 0 before the first change
	result  Result
}

func (p *pass) run(ctx context.Context) (err error) {
	self := p.view.Cluster().ID
	if p.there, err = p.to.inventory(ctx, self); err != nil {
		return err
	}
	switch stale := p.there.Received > p.State.View().Site(p.there.Cluster).Sent; {
	case p.there.Cluster == self:
		return refuse("remote %q is this cluster", p.remote)
	case p.there.Sends:
		return refuse("remote %q sends site settings itself: turn them off at the cluster that is to receive them", p.remote)
	case stale && !p.request.Force:
		return refuse("remote %q has newer settings from this cluster, which was restored from an older state: send them back from there, or undo them with --force", p.remote)
	case stale:
		if err := p.number(ctx); err != nil {
			return err
		}
	}
	if err := p.handOver(ctx); err != nil {
		return err
	}
	for _, f := range p.skipped {
		p.result.Skipped.add(f)
	}
	// Revocations come first. Groups and policies can go only when nobody has them.
	for _, item := range slices.Concat(p.gone(kindKey), p.gone(kindUser), p.items, p.gone(kindGroup), p.gone(kindPolicy), p.gone(kindBucket)) {
		if err := p.settle(ctx, item); ais.IsKind(err, ais.Precondition) {
			p.result.Failed.add(Finding{item, err.Error()})
		} else if err != nil {
			return err
		}
		if kind, name, part := split(item); kind == kindBucket && part == "" && p.there.Current[item] != "" {
			if err := p.bind(ctx, name); err != nil {
				return err
			}
		}
	}
	return nil
}

// bind forgets what was carried for a bucket if either site has created it again. Nobody has removed the settings that
// the new bucket lacks.
func (p *pass) bind(ctx context.Context, name string) error {
	if p.there.Buckets[name] == "" { // this pass has created it
		now, err := p.to.inventory(ctx, p.view.Cluster().ID)
		if err != nil {
			return err
		}
		if p.there.Buckets[name] = now.Buckets[name]; now.Buckets[name] == "" {
			return ais.Errorf(ais.Unavailable, "remote %q does not show the new bucket %q yet", p.remote, name)
		}
	}
	b, _ := p.view.Bucket(name)
	here, there, prefix := identityOf(p.view, b), p.there.Buckets[name], kindBucket+"/"+name+"/"
	both := digestOf(min(here, there) + max(here, there)) // the same in either direction
	if p.there.Carried[prefix+partIdentity] == both {
		return nil
	}
	for _, part := range parts {
		if err := p.record(ctx, prefix+part.name, ""); err != nil {
			return err
		}
	}
	return p.record(ctx, prefix+partIdentity, both)
}

// record sets the digest with which an item counts as carried.
func (p *pass) record(ctx context.Context, item, digest string) error {
	if p.there.Carried[item] == digest {
		return nil
	}
	err := p.send(ctx, &change{Item: item, Record: &digest})
	if err == nil {
		p.there.Carried[item] = digest
	}
	return err
}

// handOver moves the record of what the receiver has sent to this cluster before, so that those items now follow this one.
func (p *pass) handOver(ctx context.Context) error {
	for _, item := range p.view.Site(p.there.Cluster).Items {
		if err := p.record(ctx, item.Name, item.Digest); err != nil {
			return err
		}
		if err := commit(ctx, p.State, func(*control.View) (control.SiteChange, error) {
			return control.SiteChange{Cluster: p.there.Cluster, Item: control.SiteItem{Name: item.Name}}, nil
		}); err != nil {
			return err
		}
	}
	return nil
}

// gone returns the items of a kind that only the receiver knows. A bucket that is not offered keeps its settings there, and
// its record until it is removed there.
func (p *pass) gone(kind string) []string {
	known := maps.Clone(p.there.Carried)
	maps.Copy(known, p.there.Current)
	maps.DeleteFunc(known, func(item, _ string) bool {
		its, name, _ := split(item)
		whole := its + "/" + name
		return its != kind || p.digests[whole] != "" || kind == kindBucket && p.there.Current[whole] != ""
	})
	return slices.Sorted(maps.Keys(known))
}

// settle makes one item equal, unless the receiver has made it what it is.
func (p *pass) settle(ctx context.Context, item string) error {
	want, current, carried := p.digests[item], p.there.Current[item], p.there.Carried[item]
	overwrite := slices.Contains(p.request.Overwrite, item) || slices.Contains(p.request.Overwrite, overwriteAll) || carried == "" && p.setByPairing(item)
	switch kind, _, part := split(item); {
	case want == current && carried == want:
		return nil
	case want == current && part != "": // an equal setting follows from now on, or it would outlive its removal here
	case want == current && carried == "" && !overwrite && kind != kindKey: // a key would outlive its removal here
		return nil
	case want == "" && carried == "" && part != partAccess: // other access could grant more
		p.result.Skipped.add(Finding{item, "only the remote has it"})
		return nil
	case want == current && carried != "", current == carried, overwrite:
	case carried == "":
		return refuse("the remote has its own")
	case current == "":
		return refuse("it was removed at the remote")
	default:
		return refuse("it was changed at the remote")
	}
	c := &change{Item: item}
	if want != "" {
		if err := p.fill(c); err != nil {
			return err
		}
	}
	if err := p.send(ctx, c); err != nil {
		return err
	}
	p.there.Current[item], p.there.Carried[item] = want, want
	return nil
}

// setByPairing reports whether an item at the receiver is what replication makes it when it pairs two buckets.
func (p *pass) setByPairing(item string) bool {
	_, name, part := split(item)
	var set value
	switch b, found := p.view.Bucket(name); {
	case !found || !b.Paired():
		return false
	case part == partVersioning:
		set.Versioning = ais.VersioningEnabled
	case part == partLock:
		set.Properties = map[string]string{ais.PropertyObjectLock: ais.ObjectLock{}.String()}
	default:
		return false
	}
	return p.there.Current[item] == set.digest()
}

// fill gives a change its value. A name in it must not mean something else at the receiver, or nothing, because either could grant more.
func (p *pass) fill(c *change) error {
	c.Value = valueOf(p.view, c.Item)
	kind, name, _ := split(c.Item)
	for _, other := range p.references(name, c.Value) {
		if current := p.there.Current[other]; current != p.digests[other] && (current == "" || p.there.Carried[other] == "") {
			return refuse("it waits for %s", other)
		}
	}
	if kind == kindKey {
		k, _ := p.view.Key(name)
		c.Secret, c.UserID = k.Secret, orZero(valueOf(p.view, kindUser+"/"+k.User)).ID
		if k.Sealed != nil {
			var ok bool
			if c.Secret, ok = p.OpenSecret(k); !ok {
				return refuse("the primary cannot decrypt its secret")
			}
		}
	}
	return nil
}

// references returns the items that a value names.
func (p *pass) references(name string, v *value) (items []string) {
	for _, name := range v.Policies {
		items = append(items, kindPolicy+"/"+name)
	}
	for _, name := range v.Groups {
		items = append(items, kindGroup+"/"+name)
	}
	if v.User != "" {
		items = append(items, kindUser+"/"+v.User)
	}
	if text, ok := v.Properties[access.PolicyProperty]; ok {
		_, _ = policy.ParseBucket([]byte(text), name, func(principal string) bool { // the receiver refuses a broken one
			named := principal[strings.LastIndexAny(principal, "/:")+1:]
			for _, item := range [...]string{kindUser + "/" + named, kindKey + "/" + named} {
				if p.there.Current[item] != "" { // a principal that is nobody there gets nothing
					items = append(items, item)
				}
			}
			return true
		})
	}
	return items
}

func (p *pass) send(ctx context.Context, c *change) error {
	if p.serial == 0 {
		if err := p.number(ctx); err != nil {
			return err
		}
	}
	c.From, c.To, c.Serial = p.view.Cluster().ID, p.there.Cluster, p.serial
	c.Current, c.Carried = p.there.Current[c.Item], p.there.Carried[c.Item]
	return p.to.apply(ctx, c)
}

// number commits a serial number for the offer, so that every state that has this number also has what is sent under it.
func (p *pass) number(ctx context.Context) error {
	sent := p.view.Site(p.there.Cluster).Sent
	next := numbered{p.there.Cluster, p.digest()}
	if next == p.last && sent >= p.there.Received { // only a refused item is tried again
		p.serial = sent
		return nil
	}
	serial := max(sent, p.there.Received) + 1
	err := commit(ctx, p.State, func(v *control.View) (control.SiteChange, error) {
		if v.Site(p.there.Cluster).Sent != sent {
			return control.SiteChange{}, ais.Errorf(ais.Unavailable, "another pass has sent newer settings")
		}
		return control.SiteChange{Cluster: p.there.Cluster, Sent: serial}, nil
	})
	if err == nil {
		p.last, p.serial = next, serial
	}
	return err
}
