package s3

import (
	"encoding/xml"

	"github.com/ais/ais"
)

// bucketTagsMax is how many tags a bucket may have.
const bucketTagsMax = 50

// bucketTagging is the tags of a bucket. They change nothing: they are for whoever sorts buckets.
var bucketTagging = bucketDocument[[]ais.Pair]{
	property: "tagging",
	missing:  codeNoSuchTagSet,
	parse:    func(b []byte) (*[]ais.Pair, error) { return parseTagSet(b, bucketTagsMax) },
	form:     func(tags *[]ais.Pair) []byte { return appendTagging(nil, *tags) },
	quiet:    true,
}

// taggingDocument is the body of PutBucketTagging and PutObjectTagging.
type taggingDocument struct {
	XMLName xml.Name `xml:"Tagging"`
	TagSet  *struct {
		Tags []tagElement `xml:"Tag"`
	} `xml:"TagSet"`
}

type tagElement struct {
	Key   *string `xml:"Key"`
	Value *string `xml:"Value"`
}

// parseTagSet reads a tagging document of at most limit tags.
func parseTagSet(b []byte, limit int) (*[]ais.Pair, error) {
	var d taggingDocument
	if err := parseXML(b, &d); err != nil {
		return nil, err
	}
	if d.TagSet == nil {
		return nil, malformedXML("TagSet is missing")
	}
	tags, err := readTags(d.TagSet.Tags, limit)
	return &tags, err
}

// readTags holds the tags of a document to the rules of AWS.
func readTags(elements []tagElement, limit int) ([]ais.Pair, error) {
	tags := make([]ais.Pair, len(elements))
	for i, t := range elements {
		if t.Key == nil || t.Value == nil {
			return nil, malformedXML("each Tag needs a Key and a Value")
		}
		tags[i] = ais.Pair{Name: *t.Key, Value: *t.Value}
	}
	if err := checkTags(tags); err != nil {
		return nil, err
	}
	if len(tags) > limit {
		if limit == tagsMax {
			return nil, failWith(codeBadRequest, "Object tags cannot be greater than "+itoa(int64(limit)))
		}
		return nil, failWith(codeBadRequest, "Bucket tag count cannot be greater than "+itoa(int64(limit)))
	}
	return tags, nil
}

// appendTagging appends the document that tells tags.
func appendTagging(b []byte, tags []ais.Pair) []byte {
	b = appendDocument(b, "Tagging")
	b = appendOpen(b, "TagSet")
	for _, t := range tags {
		b = appendOpen(b, "Tag")
		b = appendElement(b, "Key", t.Name)
		b = appendElement(b, "Value", t.Value)
		b = appendClose(b, "Tag")
	}
	b = appendClose(b, "TagSet")
	return appendClose(b, "Tagging")
}
