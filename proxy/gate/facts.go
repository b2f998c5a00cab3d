package gate

import (
	"strconv"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/policy"
	"github.com/ais/ais/internal/sse"
)

// Facts supplies the condition keys that only a front end knows, such as the client's address.
type Facts interface {
	// Fact returns the values of a lower-case condition key, or nil.
	Fact(key string) []string
}

// Recorded holds the facts of a request that has ended or was saved for later.
type Recorded map[string]string

// Fact implements Facts.
func (r Recorded) Fact(key string) []string {
	if v, ok := r[key]; ok {
		return []string{v}
	}
	return nil
}

// Record saves how the caller connected, for work that outlasts the request.
func (c *Caller) Record() Recorded {
	r := Recorded{}
	for _, key := range [...]string{"aws:sourceip", "aws:securetransport", "aws:useragent", "aws:referer", "s3:authtype", "s3:signatureversion"} {
		if v := c.facts.Fact(key); len(v) > 0 {
			r[key] = v[0]
		}
	}
	return r
}

// One returns the values of a key that has at most one. The empty string is none.
func One(s string) []string {
	if s == "" {
		return nil
	}
	return []string{s}
}

// value returns the values of a condition key for the current decision.
func (c *Caller) value(key string) []string {
	c.conditional = true
	if name, ok := strings.CutPrefix(key, "s3:existingobjecttag/"); ok {
		if c.on.Key == "" {
			return nil
		}
		o, err := c.existing()
		if err != nil {
			return nil
		}
		return tagValues(o.Attributes.Tags, name)
	}
	if strings.HasPrefix(key, "s3:requestobjecttag") || strings.HasPrefix(key, "s3:object-lock-") {
		return c.contentValue(key)
	}
	switch key {
	case "aws:sourceip", "aws:securetransport", "aws:useragent", "aws:referer":
		return c.facts.Fact(key)
	case "s3:resourceaccount":
		return One(access.Account)
	case "s3:prefix", "s3:delimiter", "s3:max-keys":
		if c.on.Key != "" { // an object in a listing is judged as in a request of its own
			return nil
		}
		if key == "s3:prefix" && c.impliedPrefix != "" {
			return One(c.impliedPrefix)
		}
	case "s3:versionid":
		if c.on.Version == nil {
			return nil
		}
		return One(c.on.Version.String())
	case "s3:if-match":
		return c.ifMatchValue()
	case "s3:if-none-match":
		return c.noneMatchValue()
	case policy.CreationKey:
		return c.creationValue()
	case "s3:locationconstraint":
		c.usedContent = true
	case "s3:x-amz-server-side-encryption", "s3:x-amz-server-side-encryption-aws-kms-key-id":
		if !c.on.Upload.IsZero() {
			return c.uploadEncryption(key)
		}
		if c.arriving != nil {
			return encryptionValue(c.arriving.Encryption, key)
		}
	}
	if strings.HasPrefix(key, "aws:") {
		f := access.Facts{User: c.identity.User, Region: c.gate.config.Region, Now: c.now}
		return f.Value(key)
	}
	return c.facts.Fact(key)
}

// matchValue returns the If-Match header that would express a condition.
func matchValue(k *ais.Condition) []string {
	if k.IfMatchAny {
		return One("*")
	}
	tags := make([]string, len(k.IfMatch))
	for i, tag := range k.IfMatch {
		tags[i] = `"` + tag.String() + `"`
	}
	return One(strings.Join(tags, ","))
}

// contentValue answers for the tags and the lock that an operation sets. A part has those of its upload.
func (c *Caller) contentValue(key string) []string {
	a := c.wanted
	if c.on.Upload.IsZero() {
		c.usedContent = true
	} else if u, err := c.openUpload(); err == nil {
		a = &u.Attributes
	}
	if a == nil {
		return nil
	}
	if name, ok := strings.CutPrefix(key, "s3:requestobjecttag/"); ok {
		return tagValues(a.Tags, name)
	}
	const day = 24 * 60 * 60
	switch {
	case key == "s3:requestobjecttagkeys":
		var names []string
		for _, t := range a.Tags {
			names = append(names, t.Name)
		}
		return names
	case key == "s3:object-lock-legal-hold":
		return One([...]string{ais.LegalHoldOn: "ON", ais.LegalHoldOff: "OFF"}[a.LegalHold])
	case a.Retention.Mode == ais.RetentionNone:
	case key == "s3:object-lock-mode":
		return One(a.Retention.Mode.String())
	case key == "s3:object-lock-retain-until-date":
		return One(time.Unix(a.Retention.UntilUnix, 0).UTC().Format(time.RFC3339))
	case key == "s3:object-lock-remaining-retention-days":
		return One(strconv.FormatInt((a.Retention.UntilUnix-c.now.Unix()+day-1)/day, 10))
	}
	return nil
}

// uploadEncryption answers for a part, which carries no encryption headers of its own.
func (c *Caller) uploadEncryption(key string) []string {
	u, err := c.openUpload()
	if err != nil {
		return nil
	}
	return encryptionValue(u.Attributes.Encryption, key)
}

// encryptionValue returns the value of the header that asks for such an envelope.
func encryptionValue(envelope []byte, key string) []string {
	switch e, err := sse.Decode(envelope); {
	case err != nil || e.Method == sse.Customer:
		return nil
	case strings.HasSuffix(key, "-key-id"):
		return One(e.KeyID)
	case e.Method == sse.Named:
		return One("aws:kms")
	}
	return One("AES256")
}

// tagValues returns the values of all tags with a name. Condition keys ignore case; tag names do not.
func tagValues(tags []ais.Pair, name string) (values []string) {
	for _, t := range tags {
		if strings.EqualFold(t.Name, name) {
			values = append(values, t.Value)
		}
	}
	return values
}

// owned returns the object or upload whose owner and ACL the judge asks for.
func (c *Caller) owned() (o *ais.Object, err error) {
	c.conditional = true
	if c.on.Upload.IsZero() {
		o, err = c.existing()
	} else {
		o, err = c.openUpload()
	}
	if err != nil || o.Attributes.Owner == "" {
		return o, err
	}
	resolved := *o
	resolved.Attributes.Owner = Owner(c.gate.config.Users, o.Attributes.Owner)
	return &resolved, nil
}

func (c *Caller) existing() (*ais.Object, error) {
	c.usedObject = true
	if c.object.found == nil && c.object.err == nil {
		c.object.found, c.object.err = c.stat(c.on)
	}
	return c.object.found, c.object.err
}

func (c *Caller) openUpload() (*ais.Object, error) {
	if c.upload.found == nil && c.upload.err == nil {
		page, err := c.gate.config.Parts.ListParts(c.ctx, c.on.Bucket, c.on.Key, c.on.Upload, 0, 0)
		if c.upload.err = err; err == nil {
			c.upload.found = &ais.Object{Attributes: page.Upload.Attributes}
		}
	}
	return c.upload.found, c.upload.err
}
