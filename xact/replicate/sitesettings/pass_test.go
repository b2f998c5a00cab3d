package sitesettings

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/xact/remote"
)

// site is a control state with the remote "other".
type site struct {
	*control.Memory
	t *testing.T
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func newSite(t *testing.T, id ais.ClusterID) *site {
	s := &site{control.NewMemory(control.NewView()), t}
	s.do(control.ClusterInit{Cluster: id}, control.KeyPut{Key: control.Key{AccessKey: "root" + id.String(), Secret: "root-secret", Root: true}})
	s.restore(strings.Replace(s.backup(), `"level":1`, `"level":8`, 1))
	s.do(control.RemotePut{Remote: control.Remote{Name: "other", URL: "http://other", Sealed: []byte{1}}})
	return s
}

func (s *site) backup() string { return string(must(control.EncodeSnapshot(s.View()))) }

func (s *site) restore(backup string) {
	s.Memory = control.NewMemory(must(control.DecodeSnapshot([]byte(backup))))
}

func (s *site) do(commands ...control.Command) {
	s.t.Helper()
	for _, c := range commands {
		if _, _, err := s.Propose(s.t.Context(), c); err != nil {
			s.t.Fatal(err)
		}
	}
}

func (s *site) policy(name, action string) {
	old, _ := s.View().PolicyDocument(name)
	s.do(control.PolicyPut{Policy: control.PolicyDocument{Name: name, Revision: orZero(old).Revision,
		Document: `{"Statement":{"Effect":"Allow","Action":"s3:` + action + `","Resource":"*"}}`}})
}

func (s *site) user(name string, groups ...string) {
	s.do(control.UserPut{User: control.User{Name: name, Groups: groups, ID: digestOf(s.backup())}})
	s.key(name+"-key", name, false)
}

func (s *site) key(name, user string, disabled bool) {
	s.do(control.KeyPut{Key: control.Key{AccessKey: name, User: user, Secret: "secret-" + name, Disabled: disabled, CreatedUnix: int64(s.View().Index())}})
}

func (s *site) bucket(name string, change func(*ais.Bucket)) {
	if _, ok := s.View().Bucket(name); !ok {
		s.do(control.BucketCreate{Bucket: ais.Bucket{Name: name, Owner: rootID(s.View()), Properties: map[string]string{"local": "x"}}})
	}
	old, _ := s.View().Bucket(name)
	b := *old
	b.Properties = maps.Clone(b.Properties)
	change(&b)
	s.do(control.BucketUpdate{Bucket: b})
}

func (s *site) receiver() Receiver {
	return Receiver{State: s, SealSecret: func(_ context.Context, _, secret string) ([]byte, error) { return []byte(secret), nil },
		CheckBucket: func(*ais.Bucket, *ais.Bucket) error { return nil }}
}

func (s *site) turn(on bool, r Request) {
	s.t.Helper()
	if err := Switch(s.t.Context(), s, "other", on, r); err != nil {
		s.t.Fatal(err)
	}
}

func (s *site) pass(to receiver) Result {
	if len(s.View().SiteLinks()) == 0 {
		s.turn(true, Request{})
	}
	l := &link{remote: "other", connect: func(context.Context) (receiver, error) { return to, nil },
		Sender: Sender{State: s, Log: slog.New(slog.DiscardHandler), OpenSecret: func(k *control.Key) (string, bool) { return string(k.Sealed), true }}}
	l.sync(s.t.Context(), *s.View().SiteLinks()[0], offerOf(s.View(), "other"))
	_, result := StatusOf(s.View(), "other")
	return result
}

// send runs a pass in which exactly these items fail.
func (s *site) send(to *site, failed ...string) {
	s.t.Helper()
	got := s.pass(to.receiver())
	if got.Error != "" || !slices.EqualFunc(got.Failed.First, failed, func(f Finding, item string) bool { return f.Item == item }) {
		s.t.Fatalf("got %+v, want the failures %q", got, failed)
	}
}

func (s *site) refused(to *site, why string) {
	s.t.Helper()
	before := to.View().GrantIndex()
	if got := s.pass(to.receiver()); !strings.Contains(got.Error, why) || to.View().GrantIndex() != before {
		s.t.Fatalf("got %+v, want no change because of %q", got, why)
	}
}

func (s *site) has(want bool, items ...string) {
	s.t.Helper()
	for _, item := range items {
		if got := valueOf(s.View(), item); (got != nil) != want {
			s.t.Fatalf("%s: got %+v, want present: %t", item, got, want)
		}
	}
}

func (s *site) digests() map[string]string {
	return digestsOf(s.View(), itemsOf(s.View(), s.View().Buckets()))
}

func (s *site) equals(other *site) {
	s.t.Helper()
	if got, want := s.digests(), other.digests(); !maps.Equal(got, want) {
		s.t.Fatalf("got %v, want %v", got, want)
	}
}

func newPair(t *testing.T) (first, second *site) {
	first = newSite(t, 1)
	first.policy("read", "Get*")
	first.do(control.GroupPut{Group: control.Group{Name: "staff", Policies: []string{"read"}}})
	first.user("alice", "staff")
	first.user("bob")
	first.bucket("orders", func(b *ais.Bucket) {
		b.Versioning, b.Properties[ais.PropertyReplicate], b.Properties["cors"] = ais.VersioningEnabled, "other/orders", "rules"
	})
	return first, newSite(t, 2)
}

func TestChangesFollow(t *testing.T) {
	a, b := newPair(t)
	for _, change := range []func(){
		func() {},
		func() { a.policy("read", "GetObject") },
		func() { a.key("bob-key", "bob", true) },
		func() { a.do(control.UserDelete{Name: "bob"}); a.user("bob") },
		func() { a.bucket("orders", func(b *ais.Bucket) { delete(b.Properties, "cors") }) },
		func() {
			a.do(control.UserDelete{Name: "alice"}, control.GroupDelete{Name: "staff"}, control.PolicyDelete{Name: "read"})
		},
	} {
		change()
		if state, _ := StatusOf(a.View(), "other"); state == "synced" {
			t.Error("synced before the change was sent")
		}
		a.send(b)
		b.equals(a)
		here, there := a.View(), b.View()
		if a.send(b); a.View() != here || b.View() != there {
			t.Error("a pass without a change has written a command")
		}
	}
}

func TestReceiverKeepsItsOwn(t *testing.T) {
	a, b := newPair(t)
	b.policy("read", "*")
	b.user("bob")
	b.user("carol")
	b.bucket("orders", func(b *ais.Bucket) { b.Properties["cors"], b.Properties["website"] = "own", "own" })
	a.bucket("orders", func(b *ais.Bucket) {
		b.Properties[access.PolicyProperty] = `{"Statement":{"Effect":"Allow","Principal":{"AWS":"arn:aws:iam:::user/bob"},"Action":"s3:*","Resource":"arn:aws:s3:::orders"}}`
	})
	own := b.digests()
	a.send(b, "policy/read", "group/staff", "user/alice", "user/bob", "key/alice-key", "key/bob-key", "bucket/orders/access", "bucket/orders/cors")
	for item, want := range own {
		if b.digests()[item] != want {
			t.Errorf("%s was changed", item)
		}
	}
	a.turn(true, Request{Overwrite: []string{"all"}})
	a.send(b, "user/bob", "key/bob-key", "bucket/orders/access") // the other bob has a key
	b.do(control.UserDelete{Name: "bob"})
	a.send(b)
	b.has(true, "key/carol-key", "bucket/orders/website")

	b.policy("read", "List*")
	b.do(control.KeyDelete{AccessKey: "bob-key"})
	b.key("spare", "alice", false)
	a.do(control.UserDelete{Name: "alice"})
	a.send(b, "user/alice", "policy/read", "key/bob-key")
	b.has(false, "key/bob-key", "key/alice-key")
	b.has(true, "key/spare")
}

func TestWhatPairingHasSetIsNoConflict(t *testing.T) {
	for lock, failed := range map[string][]string{ais.ObjectLock{}.String(): nil, "compliance 9 days": {"bucket/orders/object-lock"}} {
		a, b := newPair(t)
		a.bucket("orders", func(b *ais.Bucket) {
			b.Properties[ais.PropertyPaired], b.Properties[ais.PropertyObjectLock] = "1", "governance 1 days"
		})
		b.bucket("orders", func(b *ais.Bucket) { b.Versioning, b.Properties[ais.PropertyObjectLock] = ais.VersioningEnabled, lock })
		a.send(b, failed...)
	}
}

func TestRootStaysLocal(t *testing.T) {
	a, b := newPair(t)
	root := b.View().Keys()[0]
	a.key(root.AccessKey, "bob", false)
	a.do(control.UserPut{User: control.User{Name: access.RootName, ID: "first-root"}})
	b.do(control.UserPut{User: control.User{Name: access.RootName, ID: "second-root"}})
	a.bucket("orders", func(b *ais.Bucket) { b.Properties[access.ACLProperty] = "Ffirst-root" })
	a.turn(true, Request{Overwrite: []string{"all"}})
	a.send(b, "key/"+root.AccessKey)
	if keys := b.View().Keys(); len(keys) != 3 || keys[2] != root {
		t.Errorf("got the keys %+v", keys)
	}
	if got, _ := b.View().Bucket("orders"); got.Owner != "second-root" || !maps.Equal(got.Properties, map[string]string{"acl": "Fsecond-root", "cors": "rules"}) {
		t.Errorf("got %+v", got)
	}
}

func TestBucketThatIsNotCoveredKeepsItsSettings(t *testing.T) {
	a, b := newPair(t)
	a.send(b)
	for _, to := range []string{"", "other/orders/prefix/", "other/renamed", "third/orders"} {
		a.bucket("orders", func(b *ais.Bucket) { delete(b.Properties, "cors"); *b = b.WithReplication(to) })
		a.send(b)
		b.has(true, "bucket/orders/cors")
	}
}

func TestEmptyOrOlderSites(t *testing.T) {
	a, b := newPair(t)
	a.send(b)
	oldA, oldB := a.backup(), b.backup()
	a.do(control.UserDelete{Name: "bob"})
	a.user("carol")
	a.send(b)
	b.restore(oldB)
	a.send(b)
	newSite(t, 3).send(b)
	b.equals(a)

	a.restore(oldA)
	for range 20 { // its own log grows past the lost one
		a.key("bob-key", "bob", false)
		a.refused(b, "older state")
	}
	a.turn(false, Request{})
	b.turn(true, Request{Overwrite: []string{"all"}})
	b.send(a)
	b.turn(false, Request{})
	a.do(control.UserDelete{Name: "bob"})
	a.turn(true, Request{Force: true})
	a.send(b)
	a.send(b)
	b.equals(a)
	b.has(true, "key/carol-key")
}

func TestKeyFromAThirdSiteIsNotTakenForCarried(t *testing.T) {
	a, b := newPair(t)
	c := newSite(t, 3)
	a.send(b)
	a.send(c)
	b.send(c, "key/alice-key", "key/bob-key")
	b.turn(true, Request{Overwrite: []string{"all"}})
	b.send(c)
	b.do(control.UserDelete{Name: "bob"})
	b.send(c)
	c.equals(b)
}

// lossy loses the reply to one change.
type lossy struct {
	Receiver
	left int
}

func (l *lossy) apply(ctx context.Context, c *change) error {
	err := l.Receiver.apply(ctx, c)
	if l.left--; l.left < 0 {
		return ais.Errorf(ais.Unavailable, "no reply")
	}
	return err
}

func TestFailbackInterruptedAnywhere(t *testing.T) {
	for changes := range 14 {
		a, b := newPair(t)
		a.pass(&lossy{b.receiver(), changes})
		a.do(control.KeyDelete{AccessKey: "alice-key"})
		a.send(b)
		b.do(control.UserDelete{Name: "bob"})
		b.user("carol", "staff")
		b.bucket("orders", func(b *ais.Bucket) { b.Properties = map[string]string{ais.PropertyReplicate: "other/orders"} })
		b.refused(a, "sends site settings itself")
		a.refused(b, "sends site settings itself")
		a.refused(a, "is this cluster")
		a.turn(false, Request{})
		b.pass(&lossy{a.receiver(), changes})
		b.send(a)
		a.equals(b)
		b.turn(false, Request{})
		a.do(control.UserDelete{Name: "carol"})
		a.send(b)
		b.has(false, "key/alice-key", "user/bob", "user/carol", "bucket/orders/cors")
	}
}

func TestReceiverRefusesBadChanges(t *testing.T) {
	a, b := newPair(t)
	a.send(b)
	r, before, bucket := b.receiver(), b.View().GrantIndex(), b.digests()["bucket/orders"]
	for name, spoil := range map[string]func(*change){
		"late":           func(c *change) { c.Serial = 0 },
		"other cluster":  func(c *change) { c.To = 3 },
		"overtaken":      func(c *change) { c.Item = "group/staff" },
		"unknown kind":   func(c *change) { c.Item = "role/x" },
		"root":           func(c *change) { c.Item, c.Value.ID = "user/root", "new-id" },
		"bucket removal": func(c *change) { c.Item, c.Value, c.Current, c.Carried = "bucket/orders", nil, bucket, bucket },
		"local property": func(c *change) {
			c.Item, c.Value.Properties = "bucket/orders/tags", map[string]string{ais.PropertyArchive: "x"}
		},
		"malformed policy": func(c *change) {
			c.Item, c.Value.Properties = "bucket/orders/access", map[string]string{access.PolicyProperty: "x"}
		},
	} {
		c := &change{From: 1, To: 2, Serial: 1, Item: "group/new", Value: &value{}}
		if spoil(c); r.apply(t.Context(), c) == nil || b.View().GrantIndex() != before {
			t.Fatalf("%s: the change was applied", name)
		}
	}
	good := change{From: 1, To: 2, Serial: 1, Item: "group/new", Value: &value{}}
	for _, keys := range []remote.Keys{{Secret: "wrong"}, r.Keys} {
		if _, err := r.Apply(t.Context(), must(wrap(keys.MessageKey(), purposeChange, good))); (err == nil) != (keys == r.Keys) {
			t.Errorf("under the secret %q: got %v", keys.Secret, err)
		}
	}
}

func TestBucketCreatedAgainRemovesNothing(t *testing.T) {
	for _, lostAtReceiver := range []bool{false, true} {
		for changes := range 4 {
			lost, kept := newPair(t)
			lost.send(kept)
			kept.bucket("orders", func(b *ais.Bucket) { b.Properties[ais.PropertyReplicate] = "other/orders" })
			if lostAtReceiver {
				lost.turn(false, Request{})
				lost, kept = kept, lost
			}
			b, _ := lost.View().Bucket("orders")
			lost.do(control.BucketUpdate{Bucket: *b, Rename: "former"})
			lost.bucket("orders", func(b *ais.Bucket) { b.Properties[ais.PropertyReplicate] = "other/orders" })
			lost.pass(&lossy{kept.receiver(), changes})
			kept.has(true, "bucket/orders/cors")
			lost.send(kept)
			lost.turn(false, Request{})
			kept.send(lost)
			lost.has(true, "bucket/orders/cors", "bucket/orders/versioning")
		}
	}
}

func TestEqualSettingFollows(t *testing.T) {
	a, b := newPair(t)
	b.bucket("orders", func(b *ais.Bucket) { b.Properties["cors"] = "rules" })
	a.send(b)
	a.bucket("orders", func(b *ais.Bucket) { delete(b.Properties, "cors") })
	a.send(b)
	b.equals(a)
}

func TestAccessThatOnlyTheReceiverGrantsIsAConflict(t *testing.T) {
	a, b := newPair(t)
	b.bucket("orders", func(b *ais.Bucket) { b.Properties[access.ACLProperty] = "Fstranger" })
	a.send(b, "bucket/orders/access")
	b.has(true, "bucket/orders/access")
	a.turn(true, Request{Overwrite: []string{"bucket/orders/access"}})
	a.send(b)
	b.equals(a)
}
