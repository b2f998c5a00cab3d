package apply

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/notify"
	"github.com/ais/ais/internal/userinput"
	"github.com/ais/ais/xact/remote"
)

const (
	archiveOff      = "off"
	archiveExternal = "external"
	bucketReaders   = 8 // buckets whose documents are read at once
)

func bucketKind() *kind {
	k := &kind{section: sectionBuckets, noun: "bucket", checkName: checkBucketName, read: readBuckets, check: checkBucket, write: writeBucket, keep: keepBucket,
		remove: func(ctx context.Context, c *api.Client, name string) error { return c.DeleteBucket(ctx, name, false) },
		fields: append([]field{
			{name: "owner", parse: scalar(verbatim), zero: rootName, names: []string{sectionUsers}},
			{name: "policy", parse: scalar(parseRedundancy), zero: ""},
			{name: "min_copies", parse: scalar(parseMinCopies), zero: 0, prune: true},
			{name: "versioning", parse: scalar(parseVersioning), zero: "off"},
			{name: "undo", parse: scalar(parseUndo), zero: ""},
			{name: "object_lock", parse: scalar(parseObjectLock), zero: ""},
			{name: "compression", parse: scalar(control.ParseCompression), zero: ais.CompressionOff},
			{name: "expect_write", parse: scalar(parseExpectWrite), zero: "", prune: true},
			{name: "feed", parse: scalar(userinput.Bool), zero: false, prune: true},
			{name: "trim_slashes", parse: scalar(userinput.Bool), zero: false, prune: true},
			{name: "acls", parse: scalar(parseACLMode), zero: string(access.ACLsAuto)},
			{name: "replicate", parse: scalar(parseLocation), zero: "", prune: true, names: []string{sectionRemotes}},
			{name: "archive", parse: scalar(parseArchive), zero: archiveOff, names: []string{sectionRemotes}},
			{name: "backend", parse: scalar(parseLocation), zero: "", names: []string{sectionRemotes}},
			{name: "backend_size", parse: limit[size](userinput.Size), zero: size(0), prune: true},
			{name: "backend_max_age", parse: scalar(parseMaxAge), zero: "", prune: true},
		}, quotaFields()...)}
	for _, d := range documents() {
		k.fields = append(k.fields, d.field)
	}
	k.fields = append(k.fields, field{name: optionalPrincipals, parse: parseNames, zero: []string{}})
	return k
}

func checkBucketName(name string) error {
	if name == notify.Bucket {
		return fmt.Errorf("the bucket name %s is reserved for undelivered events", name)
	}
	return ais.CheckBucketName(name)
}

// parseRedundancy completes an erasure-coding policy as the cluster does.
func parseRedundancy(text string) (string, error) {
	p, err := ais.ParsePolicy(control.NormalizePolicy(text))
	p.Copies = max(p.Copies, p.Parity+1)
	return p.String(), err
}

func parseMinCopies(text string) (int, error) {
	n, err := userinput.Int(text)
	if err == nil && (n < 0 || n > ais.CopiesMax) {
		err = fmt.Errorf("want 0 to %d", ais.CopiesMax)
	}
	return int(n), err
}

func parseVersioning(text string) (string, error) {
	if text = strings.ToLower(text); text == "enabled" || text == "suspended" {
		return text, nil
	}
	on, err := userinput.Bool(text)
	if err != nil {
		return "", fmt.Errorf("%q: want true, false, enabled or suspended", text)
	} else if on {
		return "enabled", nil
	}
	return "off", nil
}

func parseUndo(text string) (string, error) {
	period, err := control.ParseUndo(text)
	return control.FormatUndo(period), err
}

func parseExpectWrite(text string) (string, error) {
	period, err := control.ParseExpectWrite(text)
	return control.FormatExpectWrite(period), err
}

func parseObjectLock(text string) (string, error) {
	if userinput.Off(text) {
		return "", nil
	}
	if on, _ := userinput.Bool(text); on {
		text = "enabled"
	}
	lock, err := ais.ParseObjectLock(strings.ToLower(text))
	return lock.String(), err
}

func parseLocation(text string) (string, error) {
	if userinput.Off(text) {
		return "", nil
	}
	at, err := remote.ParseLocation(strings.TrimSuffix(text, "/"))
	if err == nil && path.Clean(at.String()) != at.String() {
		err = errors.New("the prefix may have no empty, . or .. segment")
	}
	return at.String(), err
}

func parseMaxAge(text string) (string, error) {
	if text == "" {
		return "", nil
	}
	if userinput.Off(text) {
		return "none", nil
	}
	age, err := userinput.Duration(text)
	return unlessDefaultAge(control.FormatDuration(age.Truncate(time.Millisecond))), err
}

// unlessDefaultAge returns "" for the age of a cached bucket whose manifest names none.
func unlessDefaultAge(age string) string {
	if age == control.FormatDuration(0) {
		return ""
	}
	return age
}

func parseArchive(text string) (string, error) {
	if text == archiveExternal {
		return text, nil
	}
	at, err := parseLocation(text)
	return cmp.Or(at, archiveOff), err
}

func readBuckets(ctx context.Context, c *api.Client, detail func(string) bool) (all []*resource, _ error) {
	buckets, err := c.Buckets(ctx)
	if err != nil {
		return nil, err
	}
	users, err := c.AllUsers(ctx)
	if err != nil && !ais.IsKind(err, ais.Denied) { // others see owners by their ids
		return nil, err
	}
	owners := map[string]string{}
	for _, u := range users {
		owners[u.ID] = u.Name
	}
	providers, err := api.Identity{Client: c}.Providers(ctx)
	if err != nil && !ais.IsKind(err, ais.Denied) {
		return nil, err
	}
	for _, b := range buckets {
		if slices.ContainsFunc(providers, func(p api.IdentityProvider) bool { return strings.HasPrefix(b.Owner, p.Name+":") }) {
			owners[b.Owner] = cmp.Or(owners[b.Owner], b.Owner)
		}
		if checkBucketName(b.Name) != nil {
			continue // of a block device, or of events
		}
		archive := b.Archive
		if archive != archiveExternal {
			archive = path.Dir(archive) // without the directory that the cluster has chosen
		}
		r := &resource{name: b.Name, values: map[string]any{"policy": b.Policy, "min_copies": b.MinCopies, "versioning": b.Versioning,
			"object_lock": b.ObjectLock, "feed": b.Feed, "replicate": strings.TrimSuffix(b.Replicate, "/"), "archive": archive, "archive_directory": b.Archive,
			"quota_bytes": size(b.QuotaBytes), "quota_objects": b.QuotaObjects, "trim_slashes": b.TrimSlashes,
			"compression": cmp.Or(b.Compression, ais.CompressionOff), "expect_write": b.ExpectWrite,
			"backend": b.Backend, "backend_size": size(b.BackendSize), "backend_max_age": unlessDefaultAge(b.BackendMaxAge), "undo": b.Undo, "acls": b.ACLs}}
		if b.Archive == "" || b.ArchiveState == "closing" {
			r.values["archive"] = archiveOff
		}
		if owner := cmp.Or(b.OwnerName, owners[b.Owner]); owner != "" {
			r.values["owner"] = owner
		}
		all = append(all, r)
	}
	return all, flow.Each(ctx, bucketReaders, all, func(ctx context.Context, r *resource) error {
		if !detail(r.name) {
			return nil
		}
		err := readDocuments(ctx, c, r)
		nameSignOnUsers(r, func(id string) string { return owners[id] })
		return err
	})
}

func checkBucket(ctx context.Context, p *planner, want, have *resource) bool {
	old := cmp.Or(have, &resource{values: map[string]any{"versioning": "off"}})
	if want.has("owner") && want.text("owner") != old.text("owner") {
		want.values["owner"] = p.signOnName(ctx, "owner", want.text("owner"))
	}
	if want.text("versioning") == "off" && old.text("versioning") != "off" {
		want.values["versioning"] = "suspended" // it cannot be turned off again
	}
	if old.text("object_lock") != "" && want.has("object_lock") && want.text("object_lock") == "" {
		p.refuse("object_lock", "Object Lock cannot be turned off")
	}
	if cmp.Or(want.text("object_lock"), old.text("object_lock")) != "" {
		if cmp.Or(want.text("versioning"), "enabled") != "enabled" {
			p.refuse("versioning", "Object Lock needs versioning")
		}
		want.values["versioning"] = "enabled"
	}
	if have != nil && want.text("policy") == "copies=1" && old.text("policy") != "copies=1" {
		p.refuse("policy", "with copies=1 it would lose data when any one disk fails; to accept that, run 'ais bucket props %s policy=copies=1 --force'", want.name)
	}
	checkUndo(p, want, old)
	checkMinCopies(ctx, p, want, old)
	if want.text("replicate") != "" || !want.has("replicate") && !p.Prune && old.text("replicate") != "" {
		if want.values["feed"] == false {
			p.refuse("feed", "replication needs the change feed")
		}
		want.values["feed"] = true
	}
	if directory, archive := old.text("archive_directory"), want.text("archive"); directory != "" && archive != "" && archive != archiveOff {
		if archive == directory && archive != archiveExternal {
			want.values["archive"] = path.Dir(directory)
		} else if archive != directory && archive != path.Dir(directory) {
			p.refuse("archive", "it has the archive %s: set archive to off, and wait until its objects are back", directory)
		}
	}
	for _, f := range quotaFields() {
		if p.Prune && have != nil && !want.has(f.name) {
			want.values[f.name] = p.defaultQuota(ctx, f)
		}
	}
	checkDocuments(ctx, p, want, old)
	checkACLMode(p, want, old)
	return true
}

func checkUndo(p *planner, want, old *resource) {
	final := func(field string) string {
		if want.has(field) {
			return want.text(field)
		}
		return old.text(field)
	}
	if final("undo") == "" {
		return
	}
	if cmp.Or(want.text("versioning"), "enabled") != "enabled" {
		p.refuse("versioning", "undo needs versioning")
	}
	if final("backend") != "" {
		p.refuse("undo", "a bucket with a backend cannot have undo")
	}
	if old.text("undo") == "" && old.text("versioning") != "off" {
		p.note("bucket %s: undo will free its noncurrent versions after %s, even if a lifecycle rule keeps them longer", want.name, final("undo"))
	}
	want.values["versioning"] = "enabled"
}

func checkMinCopies(ctx context.Context, p *planner, want, old *resource) {
	least, given := want.values["min_copies"].(int)
	if !given && !p.Prune {
		least, _ = old.values["min_copies"].(int)
	}
	if least <= 1 {
		return
	}
	text := cmp.Or(want.text("policy"), old.text("policy"))
	if text == "" {
		text, _ = parseRedundancy(p.finalSetting(ctx, string(control.BucketPolicy)))
	}
	if final, err := ais.ParsePolicy(text); err == nil && least > final.Copies {
		p.refuse("min_copies", "min_copies is %d, but %s keeps only %d", least, text, final.Copies)
	}
}

// defaultQuota returns the quota that a new bucket would get.
func (p *planner) defaultQuota(ctx context.Context, f field) any {
	if quota, err := f.parse(p.File, node(p.finalSetting(ctx, "bucket."+f.name))); err == nil {
		return quota
	}
	return f.zero
}

func writeBucket(ctx context.Context, c *api.Client, s *step) error {
	name, changed := s.want.name, maps.Clone(s.changed)
	if s.have == nil {
		create := api.BucketCreate{Name: name}
		if err := toWire(changed, &create); err != nil {
			return err
		}
		if _, err := c.CreateBucket(ctx, create); err != nil {
			return err
		}
		maps.DeleteFunc(changed, func(field string, value any) bool {
			quota := strings.HasPrefix(field, "quota_") // the cluster may have given it a default
			return field == "policy" || field == "min_copies" || field == "compression" || !quota && show(value) == show(s.kind.field(field).zero)
		})
	}
	delete(changed, "acls")
	var change api.BucketChange
	if err := toWire(changed, &change); err != nil {
		return err
	}
	if change != (api.BucketChange{}) {
		if _, err := c.ChangeBucket(ctx, name, change); err != nil {
			return err
		}
	}
	return writeWithACLMode(ctx, c, s)
}

// keepBucket spares a bucket with data or snapshots. The cluster checks that again when it removes one.
func keepBucket(ctx context.Context, p *planner, have *resource) string {
	page, err := p.client.List(ctx, have.name, api.ListQuery{Versions: true, Cached: have.text("backend") != "", Limit: 1})
	var uploads []byte
	if err == nil {
		uploads, err = (api.BucketDocument{Client: p.client, Bucket: have.name, Subresource: "uploads"}).Get(ctx)
	}
	switch {
	case ais.IsKind(err, ais.Denied):
		return "you may not list it, and it may have data"
	case err != nil:
		p.readErr = errors.Join(p.readErr, err)
	case len(page.Objects) > 0 || strings.Contains(string(uploads), "<Upload>"):
		return "it is not empty"
	case have.text("versioning") == "enabled":
		return keepSnapshots(ctx, p, have.name)
	}
	return ""
}

func keepSnapshots(ctx context.Context, p *planner, bucket string) string {
	snapshots, err := p.client.BucketSnapshots(ctx, bucket)
	if err != nil && !ais.IsKind(err, ais.NotFound) { // the bucket may be gone
		p.readErr = errors.Join(p.readErr, err)
	}
	if len(snapshots) > 0 {
		return "it has snapshots"
	}
	return ""
}
