package miniodrive

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io/fs"
	"time"

	"github.com/ais/ais"
)

// namedMax is how many damaged objects a survey names.
const namedMax = 10_000

// Survey is what a drive holds. It does not tell whether the content of an object is damaged.
type Survey struct {
	Buckets []Bucket
	// Users is the files of an IAM export, by name. They have secret keys.
	Users map[string][]byte
	Config
	// Damaged names the first of the keys, folders and links that cannot be read, as BUCKET/KEY.
	Damaged      []Damage
	DamagedCount int64

	State State
}

// Bucket is the survey of one bucket.
type Bucket struct {
	Name            string
	Versions, Bytes int64 // without delete markers
	Markers         int64
	// Saved is the part of Bytes that compression saves on the drive.
	Saved int64
	// LargestKey is the size of the key whose versions take the most space.
	LargestKey Size
	// Settings are its documents by their S3 names, such as "policy", and "quota".
	Settings map[string][]byte
	// Strays counts the files that belong to no object, of which Stray is the first. MinIO does not serve them either.
	Strays int64
	Stray  string

	created   bool // MinIO has stored settings for it
	versioned bool // a key has several versions, or a delete marker
}

// Size is an amount of versions.
type Size struct{ Entries, Bytes int64 } // the entries include delete markers

// Removable returns the folders of the buckets that hold MinIO's files and nothing else.
func (s *Survey) Removable() (folders []string) {
	for _, b := range s.Buckets {
		if b.Strays == 0 && (b.created || b.Versions+b.Markers > 0) {
			folders = append(folders, b.Name)
		}
	}
	return folders
}

// State tells whether a drive has changed.
type State struct {
	// Digest covers the metadata of all versions, the settings of the buckets, and the users. A copy of the drive has the same.
	Digest string `json:"digest"`
	// Written is when the newest of their files was written.
	Written time.Time `json:"written"`
	// Activity is the result of Drive.Activity before the survey.
	Activity time.Time `json:"activity"`
}

// Activity returns a time that advances whenever MinIO starts or writes: all that passes through its folder tmp. It is cheap,
// and zero if that folder has been deleted.
func (d *Drive) Activity() (newest time.Time) {
	const tmp = SystemFolder + "/tmp"
	note := func(name string) {
		if info, err := d.root.Lstat(name); err == nil && info.ModTime().After(newest) {
			newest = info.ModTime()
		}
	}
	note(tmp)
	_ = d.eachEntry(tmp, func(e fs.DirEntry) { note(tmp + "/" + e.Name()) }) // the folder's own time tells enough
	return newest
}

// Changed returns the error for a drive that is in use.
func (d *Drive) Changed() error {
	return ais.Errorf(ais.Precondition, "MinIO's drive %s has changed while ais was reading it, so MinIO seems to be running on it. "+
		"Stop MinIO and try again, or import over S3 with 'ais import REMOTE'", d.Dir)
}

// surveyor is one walk over a drive.
type surveyor struct {
	Survey
	drive    *Drive
	digest   hash.Hash
	keys     int64
	progress func(keys int64)

	obstacles int64
	obstacle  string // the first
}

// Survey reads the metadata of the whole drive, and calls progress, which may be nil, after each key. It refuses a drive
// that changes meanwhile, or of which only MinIO can read some part.
func (d *Drive) Survey(ctx context.Context, progress func(keys int64)) (*Survey, error) {
	s := &surveyor{drive: d, progress: progress}
	err := s.walk(ctx)
	if ctx.Err() == nil && !d.Activity().Equal(s.State.Activity) {
		return nil, d.Changed()
	}
	if err != nil {
		return nil, err
	}
	if s.obstacles > 0 {
		return nil, d.refuse("%s (versions that only MinIO can read: %d)", s.obstacle, s.obstacles)
	}
	if s.Config, err = d.config(); err != nil {
		return nil, err
	}
	if s.Users, err = d.users(); err != nil {
		return nil, err
	}
	for i, b := range s.Buckets {
		if s.Buckets[i].Settings, err = d.settings(b.Name); err != nil {
			return nil, err
		}
		if b.versioned && s.Buckets[i].Settings["versioning"] == nil { // its settings were lost, and the older versions must not be
			s.Buckets[i].Settings["versioning"] = []byte("<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>")
		}
	}
	return &s.Survey, nil
}

// State reads the metadata of the whole drive, with progress as in Survey. It refuses nothing that it can open.
func (d *Drive) State(ctx context.Context, progress func(keys int64)) (State, error) {
	s := &surveyor{drive: d, progress: progress}
	err := s.walk(ctx)
	return s.State, err
}

func (s *surveyor) walk(ctx context.Context) error {
	s.State.Activity = s.drive.Activity()
	s.digest = sha256.New()
	names, links, err := s.drive.buckets()
	if err != nil {
		return err
	}
	for _, name := range links {
		s.damaged(name, errLink)
	}
	for _, name := range names {
		if err := s.walkBucket(ctx, name); err != nil {
			return err
		}
	}
	for _, kind := range userFiles {
		if err := s.each(ctx, s.drive.list(usersFolder, kind.prefix, ""), func(*Object) {}); err != nil {
			return err
		}
	}
	s.State.Digest = hex.EncodeToString(s.digest.Sum(nil))
	return nil
}

func (s *surveyor) walkBucket(ctx context.Context, name string) error {
	b := Bucket{Name: name}
	cursor := s.drive.list(name, "", "")
	cursor.stray = func(path string) {
		b.Strays++
		if b.Strays == 1 {
			b.Stray = path
		}
	}
	if err := s.each(ctx, cursor, func(o *Object) { s.count(&b, o) }); err != nil {
		return err
	}
	if settings, err := s.drive.object(settingsFolder, name+settingsSuffix); err == nil { // Survey reports an error
		s.add(settings)
		b.created = true
	}
	s.Buckets = append(s.Buckets, b)
	return nil
}

// each adds the keys of a cursor to the state.
func (s *surveyor) each(ctx context.Context, cursor *Cursor, visit func(*Object)) error {
	for ctx.Err() == nil {
		o, err := cursor.Next()
		if damage, ok := errors.AsType[*Damage](err); ok {
			s.damaged(cursor.base+"/"+damage.Key, damage.Err)
			continue
		}
		if o == nil {
			return err
		}
		s.add(o)
		visit(o)
	}
	return context.Cause(ctx)
}

func (s *surveyor) add(o *Object) {
	_, _ = fmt.Fprintf(s.digest, "%q %x\n", o.folder, o.digest) // hashes do not fail
	if o.written.After(s.State.Written) {
		s.State.Written = o.written
	}
}

func (s *surveyor) count(b *Bucket, o *Object) {
	if size := o.Size(); size.Bytes >= b.LargestKey.Bytes {
		b.LargestKey = size
	}
	b.versioned = b.versioned || len(o.Versions) > 1 || len(o.Versions) == 1 && o.Versions[0].Marker
	for i := range o.Versions {
		switch v := &o.Versions[i]; {
		case v.Marker:
			b.Markers++
		case v.Obstacle != "":
			s.obstacles++
			if s.obstacles == 1 {
				s.obstacle = fmt.Sprintf("%q is %s", b.Name+"/"+o.Key, v.Obstacle)
			}
		default:
			b.Versions++
			b.Bytes += v.Size
			for _, part := range v.Parts {
				b.Saved += part.Saved()
			}
		}
	}
	s.keys++
	if s.progress != nil {
		s.progress(s.keys)
	}
}

func (s *surveyor) damaged(path string, err error) {
	s.DamagedCount++
	if len(s.Damaged) < namedMax {
		s.Damaged = append(s.Damaged, Damage{path, err})
	}
}
