package provision

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/auditlog"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/test/nodetest"
)

// rig is a cluster whose node can be killed after a number of commands.
type rig struct {
	*nodetest.Cluster
	t        *testing.T
	dir      string
	left     int // commands until the kill; negative for none
	proposed int
	audited  []string
}

var errKilled = errors.New("killed")

func newRig(t *testing.T) *rig {
	r := &rig{Cluster: nodetest.New(t, 1), t: t, dir: t.TempDir(), left: -1}
	r.Apply(control.KeyPut{Key: control.Key{AccessKey: "generated", Secret: "password", Root: true}})
	r.Apply(control.KeyDelete{AccessKey: "ROOT"})
	return r
}

func (r *rig) View() *control.View { return r.Nodes[0].State.View() }

func (r *rig) Propose(ctx context.Context, c control.Command) (ais.ControlIndex, control.Result, error) {
	r.proposed++
	at, result, err := r.Nodes[0].Propose(ctx, c)
	if r.left--; r.left == 0 {
		err = errKilled
	}
	return at, result, err
}

func (r *rig) CreateBucket(ctx context.Context, b ais.Bucket) (*ais.Bucket, error) {
	b.Policy = "copies=1"
	_, result, err := r.Propose(ctx, control.BucketCreate{Bucket: b})
	return result.Bucket, err
}

func (r *rig) Append(record *auditlog.Record) <-chan struct{} {
	r.audited = append(r.audited, record.Operation)
	return nil
}

func (r *rig) start(plan Plan) error {
	return New(&plan, Parts{FS: disk.OS(), Dir: r.dir, State: r, Buckets: r, Audit: r, Log: slog.New(slog.DiscardHandler)}).Apply(r.t.Context())
}

// want starts with a plan, and compares the keys and the region afterwards.
func (r *rig) want(plan Plan, want string) {
	r.t.Helper()
	if err := r.start(plan); err != nil {
		r.t.Fatal(err)
	}
	got := ""
	for _, k := range r.View().Keys() {
		got += k.AccessKey + ":" + k.Secret + " "
	}
	if got += r.View().Config().Get(control.S3Region).Text(); got != want {
		r.t.Errorf("got %q, want %q", got, want)
	}
}

func region(name string) map[control.Name]string {
	return map[control.Name]string{control.S3Region: name}
}

func TestAPlanReplacesOnlyWhatPlansHaveSet(t *testing.T) {
	r := newRig(t)
	r.want(Plan{Defaults: region("default")}, "generated:password default")
	r.Apply(control.KeyPut{Key: control.Key{AccessKey: "spare", Secret: "operator", Root: true}})
	r.Apply(control.ConfigSet{Values: map[string]string{"s3.region": "operator"}})
	r.want(Plan{AccessKey: "admin", SecretKey: "password", Defaults: region("default")}, "admin:password spare:operator operator")
	r.want(Plan{AccessKey: "admin", SecretKey: "changed!", Settings: region("plan")}, "admin:changed! spare:operator plan")
	r.want(Plan{Defaults: region("default")}, "admin:changed! spare:operator default")
	if got, want := fmt.Sprint(r.audited), "[SetConfig SetRootKey RemoveRootKey SetRootKey SetConfig ResetConfig SetConfig]"; got != want {
		t.Errorf("audit log: got %s, want %s", got, want)
	}
}

// A member of a cluster must start while there is no primary.
func TestARepeatedPlanProposesNothing(t *testing.T) {
	r := newRig(t)
	plan := Plan{AccessKey: "admin", SecretKey: "password", Buckets: []Bucket{{Name: "photos"}},
		Settings: map[control.Name]string{control.S3UploadExpiry: "90m0s", control.NotifyWebhookTokens: ""}, Defaults: region("default")}
	r.want(plan, "admin:password default")
	before := r.proposed
	if r.want(plan, "admin:password default"); r.proposed != before {
		t.Errorf("got %d more commands, want none", r.proposed-before)
	}
}

func TestAnInterruptedPlanLeavesNothingBehind(t *testing.T) {
	for commands := 1; commands <= 3; commands++ {
		r := newRig(t)
		r.left = commands
		if err := r.start(Plan{AccessKey: "first", SecretKey: "password", Settings: region("first")}); !errors.Is(err, errKilled) {
			t.Fatalf("after %d commands: got %v, want the kill", commands, err)
		}
		r.want(Plan{AccessKey: "second", SecretKey: "password"}, "second:password us-east-1")
	}
}

func TestTheKeyOfAUserDoesNotBecomeRoot(t *testing.T) {
	r := newRig(t)
	r.Apply(control.KeyPut{Key: control.Key{AccessKey: "app", Secret: "password"}})
	if err := r.start(Plan{AccessKey: "app", SecretKey: "password"}); !ais.IsKind(err, ais.Exists) {
		t.Errorf("got %v, want Exists", err)
	}
}

// emptyFolders are all empty.
type emptyFolders []string

func (f emptyFolders) Scan() (all, empty []string, err error) { return f, f, nil }
func (emptyFolders) Watch(context.Context, func()) error      { return nil }

func TestAFolderCreatesItsBucketOnce(t *testing.T) {
	r := newRig(t)
	exists := func(folders ...string) bool {
		if err := r.start(Plan{Folders: emptyFolders(folders)}); err != nil {
			t.Fatal(err)
		}
		_, ok := r.View().Bucket("photos")
		return ok
	}
	if !exists("photos") {
		t.Fatal("the folder has no bucket")
	}
	b, _ := r.View().Bucket("photos")
	renamed := control.BucketUpdate{Bucket: *b, Rename: "pictures"}
	r.Apply(renamed)
	if exists("photos") || exists() {
		t.Error("the folder has brought its bucket back")
	}
	if !exists("photos") {
		t.Error("a new folder of that name has no bucket")
	}
}

func TestADamagedRecordStopsNoStart(t *testing.T) {
	r := newRig(t)
	r.want(Plan{AccessKey: "first", SecretKey: "password"}, "first:password us-east-1")
	if err := disk.OS().WriteFileSync(r.dir+"/"+recordBase, make([]byte, 40)); err != nil {
		t.Fatal(err)
	}
	r.want(Plan{AccessKey: "second", SecretKey: "password"}, "second:password us-east-1")
}

func TestCompressionCoversTheBucketsThatHaveNotDeclinedIt(t *testing.T) {
	r := newRig(t)
	for _, b := range []ais.Bucket{
		{Name: "old"},
		{Name: "declined", Compression: ais.CompressionOff},
		{Name: "encrypted", Properties: map[string]string{"encryption": "<ServerSideEncryptionConfiguration/>"}},
	} {
		r.Apply(control.NewBucket(r.View(), b))
	}
	if err := r.start(Plan{Settings: map[control.Name]string{control.BucketCompression: ais.CompressionZstd}}); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"old": ais.CompressionZstd, "declined": ais.CompressionOff, "encrypted": ""} {
		if b, _ := r.View().Readable(name); b.Compression != want {
			t.Errorf("bucket %s: got the compression %q, want %q", name, b.Compression, want)
		}
	}
}
