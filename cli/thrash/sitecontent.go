package thrash

import (
	"cmp"
	"context"
	"encoding/xml"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"github.com/ais/ais/internal/flow"
)

type siteKey struct{ bucket, name string }

func (k siteKey) path() string { return "/" + k.bucket + "/" + k.name }

// siteState is the write that a version holds, and the change that has set its tag. It is zero for no object.
type siteState struct {
	value ID
	tag   string
}

// siteVersion is a version or a delete marker.
type siteVersion struct {
	XMLName                 xml.Name
	ID                      string `xml:"VersionId"`
	Key, ETag, LastModified string
	IsLatest                bool
	state                   siteState
}

func (v siteVersion) String() string {
	return fmt.Sprintf("%s %s %s latest=%t: %s, tag %q\n", v.ID, v.LastModified, v.ETag, v.IsLatest, v.state.value, v.state.tag)
}

// siteContent has the versions of each key, newest first.
type siteContent map[siteKey][]siteVersion

// versions lists the versions under a prefix, without their state.
func (s *site) versions(ctx context.Context, bucket, prefix string) (all []siteVersion, _ error) {
	query := url.Values{"versions": {""}, "prefix": {prefix}}
	for {
		var page struct {
			IsTruncated bool
			NextKey     string        `xml:"NextKeyMarker"`
			NextVersion string        `xml:"NextVersionIdMarker"`
			Others      []siteVersion `xml:",any"` // keeps versions and markers in their order
		}
		err := s.askXML(ctx, &call{method: http.MethodGet, path: "/" + bucket, query: query.Encode()}, &page)
		all = append(all, slices.DeleteFunc(page.Others, func(v siteVersion) bool { return v.Key == "" })...)
		if err != nil || !page.IsTruncated {
			return all, err
		}
		query.Set("key-marker", page.NextKey)
		query.Set("version-id-marker", page.NextVersion)
	}
}

// content reads every version of the site, and verifies its bytes.
func (s *site) content(ctx context.Context) (siteContent, error) {
	content := siteContent{}
	for _, bucket := range pairedBuckets() {
		all, err := s.versions(ctx, bucket, "")
		if err == nil {
			err = cmp.Or(flow.Map(len(all), s.Clients, func(i int) error { return s.readState(ctx, bucket, &all[i]) })...)
		}
		if err != nil {
			return nil, err
		}
		for _, v := range all {
			k := siteKey{bucket, v.Key}
			content[k] = append(content[k], v)
		}
		s.ledger.note("%s has %d versions in the bucket %s", s.name, len(all), bucket)
	}
	return content, nil
}

func (s *site) readState(ctx context.Context, bucket string, v *siteVersion) error {
	if v.XMLName.Local == "DeleteMarker" {
		return nil
	}
	path := siteKey{bucket, v.Key}.path()
	r, err := s.ask(ctx, &call{method: http.MethodGet, path: path, query: "versionId=" + v.ID})
	if err != nil {
		return err
	}
	value, err := DecodeValue(r.body)
	if err != nil || !slices.Equal(value.Bytes(), r.body) {
		s.ledger.violation(&Violation{Kind: WrongBytes, Key: path, Message: fmt.Sprintf("%s: version %s of %s has damaged bytes", s.name, v.ID, path)})
	}
	var tags struct {
		Value string `xml:"TagSet>Tag>Value"`
	}
	err = s.askXML(ctx, &call{method: http.MethodGet, path: path, query: "tagging=&versionId=" + v.ID}, &tags)
	v.state = siteState{value.ID, tags.Value}
	return err
}
