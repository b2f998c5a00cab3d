//go:build linux

package driveimport

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cli/internal/minio/drivesource"
	"github.com/ais/ais/cli/internal/minio/miniodrive"
	"github.com/ais/ais/cli/internal/minio/serverimport"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
)

const (
	sweepEntries = 1000 // versions and parts that are verified before their keys are deleted together
	readsAtOnce  = 8
	leftNamedMax = 1000
)

// sweeper deletes keys from the drive that the cluster has whole.
//
// A key has several files, so a crash could leave a part of it that can no longer be compared. The sweeper therefore first writes
// the files of the verified keys to miniodrive.MoveFile, and the next start deletes those that remain.
type sweeper struct {
	drive    *miniodrive.Drive
	client   *api.Client
	activity time.Time // of MinIO, at the survey

	swept int64 // bytes
	left  int   // keys that have had their round, and stay
	named []serverimport.Note
}

// candidate is a key of the drive, with the versions that the cluster lists, newest first.
type candidate struct {
	*miniodrive.Object
	local []api.Object
}

// resume completes the deletions of a killed run.
func (s *sweeper) resume() error {
	text, err := os.ReadFile(filepath.Join(s.drive.Dir, miniodrive.MoveFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	var keys []miniodrive.Files
	if json.Unmarshal(text, &keys) != nil { // without the list, a half-deleted key stays and is reported
		keys = nil
	}
	return s.remove(keys)
}

// sweepCopied sweeps the keys of a bucket that an earlier run has copied. The others still get their round.
func (s *sweeper) sweepCopied(ctx context.Context, bucket string) error {
	if ais.CheckBucketName(bucket) != nil {
		return nil
	}
	if _, err := s.client.Bucket(ctx, bucket); ais.IsKind(err, ais.NotFound) {
		return nil
	} else if err != nil {
		return err
	}
	local := &listing{client: s.client, bucket: bucket}
	return s.sweepWhile(ctx, local, func(string) bool { return !local.exhausted() }, func(string, error) {})
}

// sweep sweeps keys that have had their round, and notes those that stay.
func (s *sweeper) sweep(ctx context.Context, bucket string, keys drivesource.Range) error {
	local := &listing{client: s.client, bucket: bucket, query: api.ListQuery{After: keys.After}}
	return s.sweepWhile(ctx, local, func(key string) bool { return key <= keys.Last }, func(key string, why error) {
		s.left++
		if s.left <= leftNamedMax {
			s.named = append(s.named, note("object", bucket+"/"+key, "its files stay on the drive: %v", why))
		}
	})
}

func (s *sweeper) notes() []serverimport.Note {
	if s.left > leftNamedMax {
		return append(s.named, note("object", "*", "the files of %d further keys stay on the drive", s.left-leftNamedMax))
	}
	return s.named
}

// sweepWhile goes through the drive's keys from the start of a listing.
func (s *sweeper) sweepWhile(ctx context.Context, local *listing, wanted func(key string) bool, stays func(key string, why error)) error {
	var batch []candidate
	var entries int
	for cursor := s.drive.List(local.bucket, "", local.query.After); ; {
		o, err := nextKey(ctx, cursor)
		if err != nil {
			return err
		}
		if o == nil || !wanted(o.Key) {
			return s.sweepBatch(ctx, local.bucket, batch, stays)
		}
		versions, err := local.versionsOf(ctx, o.Key)
		if err != nil {
			return err
		}
		batch = append(batch, candidate{o, versions})
		entries += len(o.Versions) + len(o.Files().Parts)
		if entries < sweepEntries {
			continue
		}
		if err := s.sweepBatch(ctx, local.bucket, batch, stays); err != nil {
			return err
		}
		batch, entries = nil, 0
	}
}

func (s *sweeper) sweepBatch(ctx context.Context, bucket string, batch []candidate, stays func(key string, why error)) error {
	verdicts := flow.Map(len(batch), readsAtOnce, func(i int) error { return s.verify(ctx, bucket, batch[i]) })
	var equal []miniodrive.Files
	for i, err := range verdicts {
		switch {
		case err == nil:
			equal = append(equal, batch[i].Files())
			s.swept += batch[i].Size().Bytes
		case ais.IsKind(err, ais.Corrupt), ais.IsKind(err, ais.NotFound):
			stays(batch[i].Key, err)
		default:
			return fmt.Errorf("read back %s/%s: %w", bucket, batch[i].Key, err)
		}
	}
	if len(equal) == 0 {
		return nil
	}
	return s.remove(equal)
}

var errDiffers = ais.Errorf(ais.Corrupt, "ais does not have all its versions as they are")

// verify returns nil if the newest versions in the cluster are those of the drive, in order and byte for byte. The cluster has
// older ones too if MinIO has written the key again since it was moved.
func (s *sweeper) verify(ctx context.Context, bucket string, key candidate) error {
	if len(key.local) < len(key.Versions) {
		return errDiffers
	}
	for i := range key.Versions {
		v, local := &key.Versions[i], key.local[i]
		if v.Marker != local.Deleted || max(v.Modified.UnixMilli(), 1) != local.Modified.UnixMilli() {
			return errDiffers
		}
		if v.Marker {
			continue
		}
		if v.Size != local.Size {
			return errDiffers
		}
		_, body, err := s.client.Get(ctx, bucket, key.Key, &api.GetOptions{Version: local.Version})
		if err != nil {
			return err
		}
		err = s.drive.WriteRange(sameAs{body}, key.Object, v, 0, v.Size)
		_ = body.Close() // it was only read
		if err != nil {
			return err
		}
	}
	return nil
}

// sameAs is a writer that accepts only what a reader has.
type sameAs struct{ io.Reader }

func (s sameAs) Write(p []byte) (int, error) {
	buffer := bufpool.Get(len(p))
	defer bufpool.Put(buffer)
	if _, err := io.ReadFull(s.Reader, buffer[:len(p)]); err != nil {
		return 0, ais.Errorf(ais.Unavailable, "%w", err)
	}
	if !bytes.Equal(buffer[:len(p)], p) {
		return 0, errDiffers
	}
	return len(p), nil
}

// remove deletes verified keys. The cluster has synced each version before it listed it. The last step makes the deletions
// durable before the next list replaces this one.
func (s *sweeper) remove(keys []miniodrive.Files) error {
	if !s.drive.Activity().Equal(s.activity) {
		return s.drive.Changed()
	}
	text, err := json.Marshal(keys)
	if err != nil {
		return err
	}
	if err := disk.OS().WriteFileSync(filepath.Join(s.drive.Dir, miniodrive.MoveFile), text); err != nil {
		return err
	}
	for _, files := range keys {
		if err := s.drive.Remove(files); err != nil {
			return err
		}
	}
	dir, err := os.Open(s.drive.Dir)
	if err != nil {
		return err
	}
	return errors.Join(unix.Syncfs(int(dir.Fd())), dir.Close())
}

// listing reads the versions of a bucket of the cluster, for keys in ascending order.
type listing struct {
	client *api.Client
	bucket string
	query  api.ListQuery // for the next page
	page   []api.Object
	ended  bool
}

func (l *listing) exhausted() bool { return l.ended && len(l.page) == 0 }

func (l *listing) versionsOf(ctx context.Context, key string) (versions []api.Object, _ error) {
	for !l.exhausted() {
		if len(l.page) == 0 {
			if err := l.turn(ctx); err != nil {
				return nil, err
			}
			continue
		}
		if l.page[0].Name > key {
			break
		}
		if l.page[0].Name == key {
			versions = append(versions, l.page[0])
		}
		l.page = l.page[1:]
	}
	return versions, nil
}

func (l *listing) turn(ctx context.Context) error {
	l.query.Versions = true
	page, err := l.client.List(ctx, l.bucket, l.query)
	if err != nil {
		return err
	}
	l.page = page.Objects
	l.ended = page.Next == ""
	l.query.After = page.Next
	l.query.AfterVersion = page.NextVersion
	return nil
}
