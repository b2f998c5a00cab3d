package importbucket

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/minio/minio-go/v7"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
	"github.com/ais/ais/internal/jobs/remote"
	"github.com/ais/ais/xact/job"
)

// Nouns of the errors that the runner handles specially.
const (
	nounChanged     ais.Noun = "source-changed" // the source no longer has the version as it was listed
	nounCustomerKey ais.Noun = "sse-c"          // the version can never be read
)

// source is the remote bucket.
type source struct {
	Needs
	env       *job.Env
	at        remote.Location
	versioned bool
	locks     bool
}

func (s *source) client(ctx context.Context) (*remote.Client, error) {
	return s.Remote(ctx, s.at.Remote)
}

// needs turns the denial of something that the whole job depends on into an error that names the permission.
func needs(err error, purpose, permission string) error {
	if !ais.IsKind(err, ais.Denied) || ais.NounOf(err) == control.NounRemote {
		return err
	}
	return ais.NounErrorf(ais.Denied, control.NounRemote, "the remote's keys may not %s (they need %s): %w", purpose, permission, err)
}

// unsupported reports whether a store lacks a feature, or the bucket has no setting for it.
func unsupported(err error) bool {
	reply, _ := errors.AsType[minio.ErrorResponse](err)
	return reply.StatusCode == http.StatusNotImplemented || reply.Code == "NotImplemented" ||
		reply.Code == "ObjectLockConfigurationNotFoundError" || reply.Code == "NoSuchObjectLockConfiguration"
}

// readSettings finds out whether the source has versions and locks. It returns the value for ais.PropertyObjectLock, or "".
func (s *source) readSettings(ctx context.Context) (lock string, err error) {
	c, err := s.client(ctx)
	if err != nil {
		return "", err
	}
	versioning, err := c.GetBucketVersioning(ctx, s.at.Bucket)
	if err != nil && !unsupported(err) {
		return "", needs(c.Error(err), "read the versioning state", "s3:GetBucketLocation and s3:GetBucketVersioning")
	}
	if s.versioned = versioning.Status != ""; !s.versioned {
		return "", nil
	}
	enabled, mode, validity, unit, err := c.GetObjectLockConfig(ctx, s.at.Bucket)
	if err != nil && !unsupported(err) {
		return "", needs(c.Error(err), "read the object lock settings", "s3:GetBucketObjectLockConfiguration")
	}
	if s.locks = enabled == "Enabled"; !s.locks {
		return "", nil
	}
	if mode == nil || validity == nil || unit == nil {
		return ais.ObjectLock{}.String(), nil
	}
	lock = strings.ToLower(fmt.Sprintf("%s %d %s", *mode, *validity, *unit))
	_, err = ais.ParseObjectLock(lock)
	return lock, err
}

// probe reports whether the source lists nothing. It also checks that tags may be read: without that permission, S3
// hides that an object has any.
func (s *source) probe(ctx context.Context) (empty bool, err error) {
	c, err := s.client(ctx)
	if err != nil {
		return false, err
	}
	empty = true
	const keysMax = 1000
	keys := 0
	for h, err := range s.list(ctx, s.at.Prefix, "") {
		if err != nil {
			return false, err
		}
		if keys, empty = keys+1, false; keys > keysMax {
			break
		}
		if v := h.versions[0]; !v.Marker {
			_, err := c.GetObjectTagging(ctx, s.at.Bucket, h.key, minio.GetObjectTaggingOptions{VersionID: v.ID})
			if err = c.Error(err); ais.IsKind(err, ais.Denied) || transient(err) {
				return false, needs(err, "read tags", "s3:GetObjectTagging and s3:GetObjectVersionTagging")
			}
			break
		}
	}
	return empty, nil
}

// object is one version at the source. Every read is pinned to its version id and ETag.
type object struct {
	*source
	remote *remote.Client
	key    string
	version
}

// reply is the answer to a GET. The caller closes the body.
type reply struct {
	body   io.ReadCloser
	size   int64
	header http.Header
}

func (r *reply) close() { _ = r.body.Close() } // it was only read

func (o *object) pinned() minio.GetObjectOptions {
	options := minio.GetObjectOptions{VersionID: o.ID}
	if o.ETag != "" {
		options.Set("If-Match", `"`+o.ETag+`"`)
	}
	return options
}

func (o *object) get(ctx context.Context, options minio.GetObjectOptions) (*reply, error) {
	body, info, header, err := minio.Core{Client: o.remote.Client}.GetObject(ctx, o.at.Bucket, o.key, options)
	if err != nil {
		return nil, o.readError(err)
	}
	return &reply{body, info.Size, header}, nil
}

func (o *object) readError(err error) error {
	reply, _ := errors.AsType[minio.ErrorResponse](err)
	switch err = o.remote.Error(err); {
	case ais.NounOf(err) == ais.NounObject:
		return ais.NounErrorf(ais.Precondition, nounChanged, "the source lists it but does not return it: %w", err)
	case reply.StatusCode == http.StatusBadRequest && strings.Contains(reply.Message, "Server Side Encryption"): // S3 has no code for this
		return ais.NounErrorf(ais.Invalid, nounCustomerKey, "it is encrypted with a customer's key (SSE-C)")
	case reply.Code == "InvalidObjectState":
		return ais.Errorf(ais.Precondition, "it is archived at the source: restore it there")
	}
	return err
}

// gone returns nil if the source, asked directly, confirms that it no longer has an imported version.
func (s *source) gone(ctx context.Context, key string, m mark, modified int64) error {
	options := minio.GetObjectOptions{VersionID: m.versionID()}
	if s.versioned {
		options.VersionID = cmp.Or(options.VersionID, "null")
	}
	info, err := s.peek(ctx, key, options)
	switch {
	case err != nil || info == nil:
		return err
	case !info.IsDeleteMarker && m.hasETag(info.ETag) && info.LastModified.Unix() == modified/1000:
		return ais.NounErrorf(ais.Precondition, nounChanged, "the source has it but does not list it, so it was not deleted here")
	}
	return nil // a newer object has replaced the null version
}

// peek reads an object's headers, and returns nil if there is none. It uses GET, because only a body tells a missing
// key from a missing bucket.
func (s *source) peek(ctx context.Context, key string, options minio.GetObjectOptions) (*minio.ObjectInfo, error) {
	c, err := s.client(ctx)
	if err != nil {
		return nil, err
	}
	body, info, _, err := minio.Core{Client: c.Client}.GetObject(ctx, s.at.Bucket, key, options)
	if err == nil {
		_ = body.Close() // it was not read
		return &info, nil
	}
	reply, _ := errors.AsType[minio.ErrorResponse](err)
	absent := reply.Code == "NoSuchKey" || reply.Code == "NoSuchVersion" || reply.Code == "MethodNotAllowed" && options.VersionID == "null" // a marker
	switch {
	case absent && reply.RequestID == "": // minio-go makes up a code for the 404 of a load balancer
		return nil, ais.NounErrorf(ais.Unavailable, control.NounRemote, "remote %q answers with a 404 that is not from an S3 service", c.Name)
	case absent:
		return nil, nil
	}
	return nil, c.Error(err)
}
