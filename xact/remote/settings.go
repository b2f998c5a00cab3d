package remote

import (
	"context"
	"encoding/xml"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/ais/ais"
)

type tagging struct {
	XMLName xml.Name
	Tags    []tag `xml:"TagSet>Tag"`
}

type tag struct{ Key, Value string }

// Tags returns the tags of a version, or of the current object. A store without tags fails with NounUnsupported.
func (b Bucket) Tags(ctx context.Context, key, version string) (map[string]string, error) {
	if err := b.checkTagging(); err != nil {
		return nil, err
	}
	var doc tagging
	err := b.call(ctx, request{Method: http.MethodGet, Key: key, Query: ofVersion(version, "tagging")}, decode("Tagging", &doc))
	if err != nil && ais.NounOf(err) != nounUnset {
		return nil, err
	}
	tags := map[string]string{}
	for _, t := range doc.Tags {
		tags[t.Key] = t.Value
	}
	return tags, nil
}

// SetTags replaces the tags of the current object.
func (b Bucket) SetTags(ctx context.Context, key string, tags map[string]string) error {
	if err := b.checkTagging(); err != nil {
		return err
	}
	if len(tags) == 0 {
		return b.delete(ctx, key, ofVersion("", "tagging"), nil)
	}
	doc := tagging{XMLName: xml.Name{Space: "http://s3.amazonaws.com/doc/2006-03-01/", Local: "Tagging"}}
	for _, name := range slices.Sorted(maps.Keys(tags)) {
		doc.Tags = append(doc.Tags, tag{name, tags[name]})
	}
	return b.call(ctx, request{Method: http.MethodPut, Key: key, Query: ofVersion("", "tagging"), Content: document(doc)}, acknowledged(new(string)))
}

// checkTagging fails for Google Cloud Storage, which may take a request about tags for one about the object itself.
func (b Bucket) checkTagging() error {
	if b.client.dialect.google.Load() {
		return ais.NounErrorf(ais.Invalid, NounUnsupported, "remote %q is Google Cloud Storage, which has no tags", b.Remote())
	}
	return nil
}

// setting reads a document. One that does not exist, or that the store does not know, is not an error.
func (b Bucket) setting(ctx context.Context, r request, accept acceptor) error {
	r.Method = http.MethodGet
	if err := b.call(ctx, r, accept); ais.NounOf(err) != nounUnset && ais.NounOf(err) != NounUnsupported {
		return err
	}
	return nil
}

// unknownElements are the elements of a lock's document that ais does not have, such as EventHold.
type unknownElements []struct {
	XMLName xml.Name
	Text    string `xml:",chardata"`
}

// names lists those that are not turned off.
func (u unknownElements) names() string {
	var names []string
	for _, element := range u {
		if !strings.EqualFold(element.Text, "OFF") {
			names = append(names, element.XMLName.Local)
		}
	}
	return strings.Join(names, ", ")
}

// Retention is that of a version, as S3 writes it. It is empty if there is none.
type Retention struct {
	Mode, Until string
	Unknown     bool // it has a further part, which ais does not understand
}

// Retention returns the retention of a version.
func (b Bucket) Retention(ctx context.Context, key, version string) (Retention, error) {
	var doc struct {
		Mode, RetainUntilDate string
		Others                unknownElements `xml:",any"`
	}
	err := b.setting(ctx, request{Key: key, Query: ofVersion(version, "retention")}, decode("Retention", &doc))
	return Retention{Mode: doc.Mode, Until: doc.RetainUntilDate, Unknown: doc.Others.names() != ""}, err
}

// LegalHold reports whether a version is under a legal hold.
func (b Bucket) LegalHold(ctx context.Context, key, version string) (bool, error) {
	var doc struct{ Status string }
	err := b.setting(ctx, request{Key: key, Query: ofVersion(version, "legal-hold")}, decode("LegalHold", &doc))
	return strings.EqualFold(doc.Status, "ON"), err
}

// versioned reports whether the bucket has or had versioning.
func (b Bucket) versioned(ctx context.Context) (bool, error) {
	var doc struct{ Status string }
	err := b.setting(ctx, request{Query: ofVersion("", "versioning"), needs: "s3:GetBucketVersioning"}, decode("Versioning", &doc))
	return doc.Status != "", err
}

// objectLock returns the bucket's object lock as a value for ais.PropertyObjectLock, or "" if it has none. unknown
// names the parts of its default retention that the value lacks.
func (b Bucket) objectLock(ctx context.Context) (lock, unknown string, err error) {
	var doc struct {
		ObjectLockEnabled string
		Default           struct {
			Mode        string
			Days, Years int
			Others      unknownElements `xml:",any"`
		} `xml:"Rule>DefaultRetention"`
	}
	err = b.setting(ctx, request{Query: ofVersion("", "object-lock"), needs: "s3:GetBucketObjectLockConfiguration"}, decode("Lock", &doc))
	if err != nil || doc.ObjectLockEnabled != "Enabled" {
		return "", "", err
	}
	lock = ais.ObjectLock{}.String()
	mode := strings.ToLower(doc.Default.Mode)
	if doc.Default.Days != 0 {
		lock = fmt.Sprintf("%s %d days", mode, doc.Default.Days)
	} else if doc.Default.Years != 0 {
		lock = fmt.Sprintf("%s %d years", mode, doc.Default.Years)
	}
	_, err = ais.ParseObjectLock(lock)
	return lock, doc.Default.Others.names(), err
}
