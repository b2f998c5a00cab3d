package cli

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/userinput"
)

func newBucket(s Surroundings, g *globals) *cobra.Command {
	c := &cobra.Command{Use: "bucket", Short: "Create, list, change and remove buckets", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() }}
	c.AddCommand(newBucketUndelete(s, g), newBucketErase(s, g))
	c.AddCommand(newBucketCreate(s, g), newBucketList(s, g), newBucketProps(s, g), newBucketRemove(s, g))
	c.AddCommand(newBucketSnapshot(s, g), newBucketSnapshots(s, g), newBucketRollback(s, g))
	c.AddCommand(newBucketAllow(s, g), newBucketRevoke(s, g), newBucketGrants(s, g))
	c.AddCommand(newBucketPublic(s, g), newBucketPrivate(s, g), newBucketExpire(s, g))
	return c
}

func newBucketCreate(s Surroundings, g *globals) *cobra.Command {
	var create api.BucketCreate
	c := &cobra.Command{
		Use:     "create BUCKET…",
		Short:   "Create buckets",
		Example: "  ais bucket create photos\n  ais bucket create archive --policy ec=4+2",
		Args:    cobra.MinimumNArgs(1),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			names, err := parseBuckets(args)
			if err != nil {
				return err
			}
			var made []*api.Bucket
			for _, create.Name = range names {
				b, err := r.CreateBucket(c.Context(), create)
				if err != nil {
					return needsPermission(err, "create bucket "+create.Name, "s3:CreateBucket")
				}
				made = append(made, b)
				if !g.json {
					notice(s.Stdout, "%q created", b.Name)
				}
			}
			if g.json {
				return printJSON(s.Stdout, made)
			}
			return nil
		}),
	}
	c.Flags().StringVar(&create.Policy, "policy", "", "redundancy policy: auto, copies=N or ec=K+M (default: the cluster's bucket.policy)")
	c.Flags().IntVar(&create.MinCopies, "min-copies", 0, "disks that a write needs (default: all copies but one, and at least 2)")
	c.Flags().StringVar(&create.Undo, "undo", "", "keep what is overwritten or deleted for this long, such as 7d")
	c.Flags().StringVar(&create.Compression, "compression", "", "zstd or off (default: the cluster's bucket.compression)")
	c.ValidArgsFunction = completeNothing
	return c
}

func newBucketList(s Surroundings, g *globals) *cobra.Command {
	var removed bool
	c := &cobra.Command{
		Use:   "ls",
		Short: "List buckets",
		Args:  cobra.NoArgs,
		RunE: g.connected(func(c *cobra.Command, _ []string, r *remote) error {
			if removed {
				return listRemovedBuckets(c.Context(), s, g, r)
			}
			return listBuckets(c.Context(), s, g, r)
		}),
	}
	c.Flags().BoolVar(&removed, "removed", false, "list the removed buckets that undo keeps")
	return c
}

func listBuckets(ctx context.Context, s Surroundings, g *globals, r *remote) error {
	buckets, err := r.Buckets(ctx)
	if err != nil {
		return needsPermission(err, "list the buckets", "s3:ListAllMyBuckets")
	}
	if g.json {
		return printJSON(s.Stdout, append([]api.Bucket{}, buckets...)) // [] where there is none, not null
	}
	t := table{headers: []string{"NAME", "POLICY", "CREATED", "NODE TOLERANCE", "DISK TOLERANCE", "OBJECTS", "SIZE"}}
	var tolerances []*api.Tolerance
	for _, b := range buckets {
		tolerances = append(tolerances, b.Tolerance)
		nodes, disks := toleranceCells(b.Tolerance)
		objects, size := usageCells(g, b.Usage)
		t.add(b.Name, b.Policy, moment(b.Created), nodes, disks, objects, size)
	}
	addZoneTolerance(&t, tolerances)
	t.headers = append(t.headers, "OWNER", "PUBLIC", "OWNERSHIP", "ACLS")
	for i, b := range buckets {
		t.rows[i] = append(t.rows[i], orDash(printable(b.OwnerName)), publicCell(&b), orDash(b.Ownership), orDash(b.ACLs))
	}
	return t.print(s.Stdout, !g.noHeaders)
}

func publicCell(b *api.Bucket) string {
	if b.Public {
		return "yes"
	}
	return "no"
}

func newBucketProps(s Surroundings, g *globals) *cobra.Command {
	var force bool
	c := &cobra.Command{
		Use:   "props BUCKET [KEY=VALUE…]",
		Short: "Show or change the properties of a bucket",
		Long: `Show the properties of a bucket, or change these:

  name           the name of the bucket
  owner          the name of the user who owns it, and then has full access without a policy
  policy         auto, copies=N or ec=K+M; empty selects the cluster's default
  min_copies     disks that a write needs
  versioning     enabled or suspended
  undo           how long to keep what is overwritten or deleted, such as 7d, or off; it enables versioning
  object_lock    enabled, or a default retention such as 'governance 30 days'
  compression    zstd or off: for new writes; encrypted objects gain nothing
  expect_write   warn when no object was written for this long, such as 26h, or off
  quota_bytes    limit on all versions and open uploads, such as 10Gi; 0 or none removes it
  quota_objects  limit on the number of objects; 0 or none removes it
  feed           true or false: the change feed, which 'ais changes' reads
  trim_slashes   true or false: S3 requests for the key /a mean a, as in MinIO
  acls           auto, enabled, disabled or ignored: what happens to ACLs; with enabled, writers own their objects
  replicate      REMOTE/BUCKET[/PREFIX] to keep a copy there, or none; see 'ais show replication'
  archive        REMOTE/BUCKET[/PREFIX] or external: where lifecycle transitions move objects; off brings them back
  backend        REMOTE/BUCKET[/PREFIX] to make an empty bucket a cache of it, or none
  backend_size   bytes of copies above which some are evicted, such as 2Ti; 0 or none sets no limit
  backend_max_age  how long a copy is served without asking the backend, such as 10m; 0s by default; none is forever

Object Lock cannot be turned off again. A convert job applies a new policy to the stored objects: see
'ais show job convert'.`,
		Example: "  ais bucket props photos\n  ais bucket props photos policy=copies=3\n  ais bucket props photos versioning=enabled\n  ais bucket props photos name=pictures",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			name, err := parseBucket(args[0])
			if err != nil {
				return err
			}
			r, err := g.connect()
			if err != nil {
				return err
			}
			var b *api.Bucket
			if len(args) == 1 {
				b, err = r.Bucket(c.Context(), name)
			} else {
				var change api.BucketChange
				if change, err = parseBucketChange(args[1:]); err == nil {
					change.Force = force
					b, err = r.ChangeBucket(c.Context(), name, change)
				}
			}
			if err != nil {
				return err
			}
			if g.json {
				return printJSON(s.Stdout, b)
			}
			return printBucket(s, g, b)
		},
	}
	c.Flags().BoolVar(&force, "force", false, "allow a policy without redundancy (copies=1), copies that do not fit in the main pool, or a destination, archive or backend that cannot be listed now")
	c.ValidArgsFunction = completeArgs(g, completeBucket)
	return c
}

func parseBucketChange(args []string) (change api.BucketChange, err error) {
	if err := checkRepeatedKeys(args); err != nil {
		return change, err
	}
	for _, arg := range args {
		key, value, ok := strings.Cut(arg, "=")
		if !ok {
			return change, usagef("%q: want KEY=VALUE, such as versioning=enabled", arg)
		}
		switch key {
		case "name":
			change.Name = &value
		case "owner":
			change.Owner = &value
		case "policy":
			change.Policy = &value
		case "min_copies":
			n, err := userinput.Int(value)
			if err != nil {
				return change, usagef("min_copies: %w", err)
			}
			change.MinCopies = new(int(n))
		case "feed":
			on, err := userinput.Bool(value)
			if err != nil {
				return change, usagef("feed: %w", err)
			}
			change.Feed = &on
		case "trim_slashes":
			on, err := userinput.Bool(value)
			if err != nil {
				return change, usagef("trim_slashes: %w", err)
			}
			change.TrimSlashes = &on
		case "acls":
			change.ACLs = &value
		case "replicate":
			change.Replicate = unlessNone(value)
		case "backend":
			change.Backend = unlessNone(value)
		case "backend_max_age":
			change.BackendMaxAge = &value
		case "backend_size":
			if change.BackendSize, err = parseQuota(key, value, userinput.Size); err != nil {
				return change, err
			}
		case "archive":
			change.Archive = &value
		case "versioning":
			change.Versioning = &value
		case "undo":
			change.Undo = &value
		case "compression":
			change.Compression = &value
		case "expect_write":
			change.ExpectWrite = &value
		case "object_lock":
			change.ObjectLock = &value
		case "quota_bytes":
			if change.QuotaBytes, err = parseQuota(key, value, userinput.Size); err != nil {
				return change, err
			}
		case "quota_objects":
			if change.QuotaObjects, err = parseQuota(key, value, userinput.Int); err != nil {
				return change, err
			}
		default:
			known := []string{"name", "policy", "min_copies", "versioning", "object_lock", "quota_bytes", "quota_objects", "feed", "replicate", "archive", "owner",
				"backend", "backend_size", "backend_max_age", "trim_slashes", "acls", "undo", "compression", "expect_write"}
			if key == "copies" || key == "ec" {
				return change, usagef("unknown bucket property %q: did you mean policy=%s?", key, arg)
			}
			return change, usagef("unknown bucket property %q%s", key, userinput.Suggest(key, known, "use one of "+strings.Join(known, ", ")))
		}
	}
	return change, nil
}

// unlessNone returns the value of a property, which is empty if it turns the property off.
func unlessNone(value string) *string {
	if userinput.Off(value) {
		value = ""
	}
	return &value
}

func addBackend(t *table, g *globals, b *api.Bucket) {
	t.add("backend", b.Backend)
	if b.BackendSize > 0 {
		t.add("backend_size", g.units.size(b.BackendSize))
	}
	if b.BackendMaxAge != "" {
		t.add("backend_max_age", b.BackendMaxAge)
	}
	if c := b.Cache; c != nil {
		t.add("cache_hits", fmt.Sprintf("%d (%s)", c.Hits, g.units.size(c.HitBytes)))
		t.add("cache_misses", fmt.Sprintf("%d (%s)", c.Misses, g.units.size(c.MissBytes)))
		t.add("cache_fetched", g.units.size(c.FetchedBytes))
		t.add("cache_evicted", g.units.size(c.EvictedBytes))
	}
}

func printBucket(s Surroundings, g *globals, b *api.Bucket) error {
	t := table{headers: []string{"PROPERTY", "VALUE"}}
	t.add("name", b.Name)
	t.add("id", b.ID)
	t.add("created", moment(b.Created))
	t.add("owner", orDash(b.Owner))
	t.add("owner_name", orDash(printable(b.OwnerName)))
	if b.OwnerAssigned {
		t.add("owner_assigned", "true")
	}
	t.add("public", publicCell(b))
	t.add("policy", b.Policy)
	if b.AutoPolicy != "" {
		t.add("auto_policy", b.AutoPolicy)
	}
	t.add("min_copies", strconv.Itoa(b.MinCopies))
	t.add("versioning", b.Versioning)
	t.add("object_lock", orDash(b.ObjectLock))
	t.add("feed", strconv.FormatBool(b.Feed))
	t.add("region", orDash(b.Region))
	t.add("ownership", orDash(b.Ownership))
	t.add("acls", orDash(b.ACLs))
	t.add("compression", cmp.Or(b.Compression, ais.CompressionOff))
	if b.ExpectWrite != "" {
		t.add("expect_write", b.ExpectWrite)
	}
	if b.Undo != "" {
		t.add("undo", b.Undo)
	}
	if b.TrimSlashes {
		t.add("trim_slashes", "true")
	}
	if b.Replicate != "" {
		t.add("replicate", b.Replicate)
	}
	if b.QuotaBytes > 0 {
		t.add("quota_bytes", g.units.size(b.QuotaBytes))
	}
	if b.QuotaObjects > 0 {
		t.add("quota_objects", strconv.FormatInt(b.QuotaObjects, 10))
	}
	if b.Archive != "" {
		t.add("archive", b.Archive)
		t.add("archive_state", b.ArchiveState)
	}
	if b.Backend != "" {
		addBackend(&t, g, b)
	}
	if b.Converting {
		t.add("converting", "yes; see 'ais show job convert'")
	}
	return t.print(s.Stdout, !g.noHeaders)
}

func newBucketRemove(s Surroundings, g *globals) *cobra.Command {
	var force bool
	c := &cobra.Command{
		Use:   "rm BUCKET[@SNAPSHOT]…",
		Short: "Remove snapshots and empty buckets, or with --force buckets and their contents",
		Args:  cobra.MinimumNArgs(1),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			for _, arg := range args {
				if strings.Contains(arg, "@") {
					if err := removeBucketSnapshot(c.Context(), s, g, r, arg); err != nil {
						return err
					}
					continue
				}
				name, err := parseBucket(arg)
				if err != nil {
					return err
				}
				switch err := r.DeleteBucket(c.Context(), name, force); {
				case err == nil:
				case force, strings.Contains(err.Error(), "has snapshots"):
					return err
				case ais.IsKind(err, ais.Exists):
					return fmt.Errorf("%w; add --force to delete it with all its objects and versions", err)
				default:
					return needsPermission(err, "remove bucket "+name, "s3:DeleteBucket")
				}
				if !g.json {
					notice(s.Stdout, "%q removed", name)
				}
			}
			return nil
		}),
	}
	c.Flags().BoolVar(&force, "force", false, "also delete all objects, as a job that continues if this command is interrupted")
	c.ValidArgsFunction = completeArgs(g, completeReadable)
	return c
}

// orDash is what a table shows for what is not set.
func orDash(s string) string {
	if s == "" {
		return "-"
	}
	return s
}
