package restapi_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
)

func mustWork[T any](t *testing.T) func(T, error) T {
	return func(value T, err error) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return value
	}
}

func errorOf[T any](_ T, err error) error { return err }

// visitPublicAccess opens and closes many prefixes at once. No edit may undo another.
func visitPublicAccess(t *testing.T, s *service) {
	c, ctx := s.client(t, rootKey, rootSecret), t.Context()
	s.wantReply(t, "POST", "/v1/buckets", `{"name":"open"}`, http.StatusCreated, "")
	const count = 16
	for _, want := range []int{count, 0} {
		var all sync.WaitGroup
		for i := range count {
			all.Go(func() {
				got, err := c.ChangePublicAccess(ctx, "open", client.PublicChange{Prefix: fmt.Sprint(i, "/"), Public: new(want > 0)})
				if err != nil || len(got.Remaining) > 0 {
					t.Errorf("prefix %d: got %+v, %v", i, got, err)
				}
			})
		}
		all.Wait()
		if got, err := c.PublicAccess(ctx, "open"); err != nil || len(got.Prefixes) != want {
			t.Errorf("got %+v, %v, want %d prefixes", got, err, want)
		}
	}
	s.wantReply(t, "PUT", "/v1/buckets/open/public", `{"prefix":"a/"}`, http.StatusBadRequest, "set public")
	s.wantReply(t, "DELETE", "/v1/buckets/open", "", http.StatusNoContent, "")
}

func TestOneOfSeveralConditionalEditsWins(t *testing.T) {
	s := start(t)
	s.enableDevices(t)
	c, ctx := s.client(t, rootKey, rootSecret), t.Context()
	document := func(i int) json.RawMessage {
		return fmt.Appendf(nil, `{"Statement":[{"Effect":"Allow","Action":"s3:GetObject","Resource":"arn:aws:s3:::bucket/%d"}]}`, i)
	}
	inline := func(i int) map[string]json.RawMessage { return map[string]json.RawMessage{"own": document(i)} }
	for name, one := range map[string]struct {
		etag   string
		write  func(c *client.Client, i int) error
		remove func(c *client.Client) error
	}{
		"user": {mustWork[*client.UserCreated](t)(c.CreateUser(ctx, client.UserCreate{Name: "ann"})).ETag,
			func(c *client.Client, i int) error {
				return errorOf(c.ChangeUser(ctx, "ann", client.UserChange{Inline: inline(i)}))
			},
			func(c *client.Client) error { return c.DeleteUser(ctx, "ann") }},
		"group": {mustWork[*client.Group](t)(c.PutGroup(ctx, "staff", nil)).ETag,
			func(c *client.Client, i int) error {
				return errorOf(c.ChangeGroup(ctx, "staff", client.GroupChange{Inline: inline(i)}))
			},
			func(c *client.Client) error { return c.DeleteGroup(ctx, "staff") }},
		"new policy": {client.ETagNone,
			func(c *client.Client, i int) error { return errorOf(c.PutPolicy(ctx, "look", document(i))) },
			func(c *client.Client) error { return c.DeletePolicy(ctx, "look") }},
		"bucket": {mustWork[*client.Bucket](t)(c.CreateBucket(ctx, client.BucketCreate{Name: "photos"})).ETag,
			func(c *client.Client, i int) error {
				return errorOf(c.ChangeBucket(ctx, "photos", client.BucketChange{QuotaObjects: new(int64(i + 1))}))
			}, nil},
		"device": {mustWork[*client.Device](t)(c.CreateDevice(ctx, client.DeviceCreate{Name: "vm", Size: 4096})).ETag,
			func(c *client.Client, i int) error {
				return errorOf(c.ChangeDevice(ctx, "vm", client.DeviceChange{Initiators: &[]string{fmt.Sprint("iqn.host", i)}}))
			}, nil},
	} {
		conditional := client.IfMatch(c, one.etag)
		var won atomic.Int32
		var all sync.WaitGroup
		for i := range 8 {
			all.Go(func() {
				if err := one.write(conditional, i); err == nil {
					won.Add(1)
				} else if !client.IsConflict(err) {
					t.Errorf("%s: got %v, want a conflict", name, err)
				}
			})
		}
		all.Wait()
		if won.Load() != 1 {
			t.Errorf("%s: %d edits of one version succeeded, want 1", name, won.Load())
		}
		if one.remove != nil && !client.IsConflict(one.remove(conditional)) {
			t.Errorf("%s: the removal of an earlier version was no conflict", name)
		}
	}
	current := mustWork[*client.PolicyDocument](t)(c.Policy(ctx, "look"))
	mustWork[*client.Group](t)(c.PutGroup(ctx, "staff", []string{"look"}))
	if err := client.IfMatch(c, current.ETag).DeletePolicy(ctx, "look"); !ais.IsKind(err, ais.Precondition) || client.IsConflict(err) {
		t.Errorf("a policy in use: got %v, want a refusal that is no conflict", err)
	}
	mustWork[*client.Group](t)(c.PutGroup(ctx, "staff", nil))
	if err := client.IfMatch(c, current.ETag).DeletePolicy(ctx, "look"); err != nil {
		t.Error(err)
	}
}

func TestNewDevicesHaveCHAPUnlessTheyAreOpen(t *testing.T) {
	s := start(t)
	s.enableDevices(t)
	c, ctx, device := s.client(t, rootKey, rootSecret), t.Context(), mustWork[*client.Device](t)
	open := device(c.CreateDevice(ctx, client.DeviceCreate{Name: "open", Size: 4096, Open: true}))
	device(c.CreateSnapshot(ctx, "open", "s"))
	secrets := map[string]bool{}
	for _, create := range []client.DeviceCreate{{Name: "vm", Size: 4096}, {Name: "clone", Source: "open@s"}} {
		made, shown := device(c.CreateDevice(ctx, create)), device(c.Device(ctx, create.Name))
		if made.CHAPUser != create.Name || len(made.CHAPSecret) != 16 || secrets[made.CHAPSecret] || shown.CHAPSecret != "" {
			t.Errorf("got %+v and then %+v, want a secret of its own that is shown once", made, shown)
		}
		secrets[made.CHAPSecret] = true
	}
	notes := mustWork[*client.Cluster](t)(c.Cluster(ctx)).Notes
	if open.CHAPUser != "" || !strings.Contains(strings.Join(notes, "\n"), "1 device without CHAP (open)") {
		t.Errorf("got %+v with the notes %q, want an open device and its note", open, notes)
	}
}

func TestStatusWarnsWithoutTheSandbox(t *testing.T) {
	s := start(t)
	warns := func() bool {
		notes := mustWork[*client.Cluster](t)(s.client(t, rootKey, rootSecret).Cluster(t.Context())).Notes
		return slices.ContainsFunc(notes, func(note string) bool { return strings.HasPrefix(note, "console.sandbox is off") })
	}
	byDefault := warns()
	s.fleet.propose(t, control.ConfigSet{Values: map[string]string{string(control.ConsoleSandbox): "false"}})
	if byDefault || !warns() {
		t.Errorf("warns by default: %t; with the sandbox off: %t", byDefault, warns())
	}
}
