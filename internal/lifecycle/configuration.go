package lifecycle

import (
	"encoding/xml"
	"fmt"

	"github.com/ais/ais"
)

// Property is the name under which the configuration lies in ais.Bucket.Properties, as Append writes it.
const Property = "lifecycle"

// Configuration is the lifecycle rules of a bucket. Nobody changes it after Check.
type Configuration struct {
	XMLName xml.Name `xml:"LifecycleConfiguration"`
	Rules   []Rule   `xml:"Rule"`

	doubts []string
}

// Rule says of the objects that it applies to when they go.
type Rule struct {
	ID         string                `xml:"ID"`
	Prefix     *string               `xml:"Prefix"` // how a filter was written once; told again as it was sent
	Filter     *Filter               `xml:"Filter"`
	Status     string                `xml:"Status"` // Enabled or Disabled
	Expiration *Expiration           `xml:"Expiration"`
	Noncurrent *NoncurrentExpiration `xml:"NoncurrentVersionExpiration"`
	Abort      *Abort                `xml:"AbortIncompleteMultipartUpload"`
	// Transitions act only in a bucket with an archive.
	Transitions           []Transition           `xml:"Transition"`
	NoncurrentTransitions []NoncurrentTransition `xml:"NoncurrentVersionTransition"`
}

// Filter says which objects a rule applies to: one condition, or several in And. An empty one lets all pass.
type Filter struct {
	Conditions
	And *Conditions `xml:"And"`
}

// Conditions must all hold. Those that are nil, or empty, hold always.
type Conditions struct {
	Prefix  *string `xml:"Prefix"`
	Tags    []Tag   `xml:"Tag"`
	Greater *int64  `xml:"ObjectSizeGreaterThan"` // bytes
	Less    *int64  `xml:"ObjectSizeLessThan"`    // bytes
}

// Tag is a tag that an object must have.
type Tag struct {
	Key   string `xml:"Key"`
	Value string `xml:"Value"`
}

// Expiration ends the life of current versions: after Days, or from Date on. Marker removes delete markers behind
// which nothing is left.
type Expiration struct {
	Days   *int   `xml:"Days"`
	Date   string `xml:"Date,omitempty"`
	Marker *bool  `xml:"ExpiredObjectDeleteMarker"`

	date int64 // Date in Unix seconds
}

// NoncurrentExpiration removes versions Days after a newer one came, but leaves the newest Keep of them.
type NoncurrentExpiration struct {
	Days *int `xml:"NoncurrentDays"`
	Keep *int `xml:"NewerNoncurrentVersions"`
}

// Abort gives up uploads that are still open Days after they began.
type Abort struct {
	Days *int `xml:"DaysAfterInitiation"`
}

// Transition moves objects to another storage class.
type Transition struct {
	Days  *int   `xml:"Days"`
	Date  string `xml:"Date,omitempty"`
	Class string `xml:"StorageClass"`
}

// NoncurrentTransition moves versions that are not current.
type NoncurrentTransition struct {
	Days  *int   `xml:"NoncurrentDays"`
	Keep  *int   `xml:"NewerNoncurrentVersions"`
	Class string `xml:"StorageClass"`
}

// Parse reads what Append wrote.
func Parse(text []byte) (*Configuration, error) {
	c := new(Configuration)
	if err := xml.Unmarshal(text, c); err != nil {
		return nil, ais.Errorf(ais.Corrupt, "lifecycle: read the configuration: %w", err)
	}
	c.disableDoubtful()
	if err := c.Check(); err != nil {
		return nil, ais.Errorf(ais.Corrupt, "lifecycle: the stored configuration: %w", err)
	}
	return c, nil
}

// Append appends the configuration as S3 clients read it, in one spelling.
func (c *Configuration) Append(b []byte) []byte {
	named := *c
	named.XMLName = xml.Name{Space: "http://s3.amazonaws.com/doc/2006-03-01/", Local: "LifecycleConfiguration"}
	return append(append(b, xml.Header...), marshal(&named)...)
}

// marshal writes what has only numbers, strings and structures of them, which cannot fail.
func marshal(v any) []byte {
	text, err := xml.Marshal(v)
	if err != nil {
		panic(fmt.Sprintf("lifecycle: write %T: %v", v, err))
	}
	return text
}
