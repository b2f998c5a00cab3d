package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/api/client"
)

// objectAction is a request about objects, as an error message describes it.
type objectAction struct {
	verb        string // "read"
	permissions string // that it needs
	at          location
	version     string
	otherBucket string // the destination of a copy
}

func reading(at location, version string) objectAction {
	return objectAction{verb: "read", permissions: forVersion("s3:GetObject", version), at: at, version: version}
}

func deleting(at location, version string) objectAction {
	return objectAction{verb: "delete", permissions: forVersion("s3:DeleteObject", version), at: at, version: version}
}

func forVersion(permission, version string) string {
	if version != "" {
		return permission + "Version"
	}
	return permission
}

// failed adds the cause and the next step to the error of an action. It may send requests to find the cause.
func (r *remote) failed(ctx context.Context, a objectAction, err error) error {
	if _, foreign := errors.AsType[*client.ForeignResponseError](err); err == nil || foreign {
		return oneLine(err)
	}
	at, text := printable(a.at.String()), err.Error()
	if _, bad := ais.ParseVersionID(a.version); a.version != "" && bad != nil {
		return usagef("--version %q is not a version id; 'ais ls --versions' lists the versions", a.version)
	}
	switch kind := ais.KindOf(err); {
	case kind == ais.NotFound:
		return r.missing(ctx, a)
	case ais.NounOf(err) == ais.NounArchived:
		return oneLine(fmt.Errorf("cannot %s %s: %w; see 'ais archive restore'", a.verb, at, err))
	case kind == ais.Precondition:
		return ais.Errorf(kind, "cannot %s %s: another client replaced it meanwhile; run the command again", a.verb, at)
	case kind == ais.Unavailable && !isUnreachable(err):
		return oneLine(fmt.Errorf("cannot %s %s: %w; try again, or check the nodes with 'ais show cluster'", a.verb, at, err))
	case kind != ais.Denied:
		return oneLine(err)
	case strings.Contains(text, "SSE-C"):
		return ais.NounErrorf(kind, ais.NounName, "cannot %s %s: it is encrypted with a customer key (SSE-C); use an S3 client that has the key", a.verb, at)
	case strings.Contains(text, "object lock"):
		return ais.NounErrorf(kind, ais.NounLock, "cannot %s %s: the version is under retention or legal hold; 'ais stat --version' shows its lock", a.verb, at)
	case strings.Contains(text, "part of snapshot"): // like a lock, it says nothing about other objects
		return ais.NounErrorf(kind, ais.NounLock, "cannot %s %s: %w", a.verb, at, oneLine(err))
	case isAccessDenied(err):
		return ais.Errorf(kind, "cannot %s %s: access denied; this needs %s", a.verb, at, a.permissions)
	}
	return oneLine(fmt.Errorf("cannot %s %s: %w", a.verb, at, err))
}

// missing finds out what does not exist: the bucket, the version or the object.
func (r *remote) missing(ctx context.Context, a objectAction) error {
	for _, bucket := range [...]string{a.at.bucket, a.otherBucket} {
		if bucket != "" && r.lacksBucket(ctx, bucket) {
			return ais.NounErrorf(ais.NotFound, ais.NounBucket, "bucket %q does not exist", bucket)
		}
	}
	at := printable(a.at.String())
	if a.version != "" {
		return ais.NounErrorf(ais.NotFound, ais.NounVersion, "%s has no version %s, or that version is a delete marker; 'ais ls --versions' lists the versions",
			at, printable(a.version))
	}
	if found, err := r.anyUnder(ctx, a.at.folder(), false); err == nil && found {
		return ais.NounErrorf(ais.NotFound, ais.NounObject, "there is no object %s, but a folder of that name: list it with 'ais ls', or add -r to get, cp, mv or rm", at)
	}
	return ais.NounErrorf(ais.NotFound, ais.NounObject, "there is no object %s; 'ais ls %s' lists the bucket", at, a.at.bucket)
}

func (r *remote) lacksBucket(ctx context.Context, bucket string) bool {
	_, err := r.Bucket(ctx, bucket)
	return ais.IsKind(err, ais.NotFound)
}

// anyUnder reports whether any object, or any version, has a prefix.
func (r *remote) anyUnder(ctx context.Context, prefix location, versions bool) (found bool, err error) {
	l := listing{bucket: prefix.bucket, query: client.ListQuery{Prefix: prefix.name, Versions: versions}, limit: 1}
	err = r.list(ctx, l, func(entry) error {
		found = true
		return nil
	})
	return found, err
}

// listFailed explains the error of a listing.
func (r *remote) listFailed(ctx context.Context, l listing, err error) error {
	a := objectAction{verb: "list", permissions: "s3:ListBucket", at: location{l.bucket, l.query.Prefix}}
	switch {
	case ais.IsKind(err, ais.NotFound):
		return ais.NounErrorf(ais.NotFound, ais.NounBucket, "%w", err)
	case l.query.Versions:
		a.permissions += "Versions"
	case len(l.tags) > 0:
		a.permissions += " and s3:GetObjectTagging"
	}
	return r.failed(ctx, a, err)
}

func emptyFolder(at location) error {
	return ais.NounErrorf(ais.NotFound, ais.NounObject, "there are no objects under %s; 'ais ls -d %s' lists the folders", printable(at.String()), at.bucket)
}
