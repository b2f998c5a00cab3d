package s3

import (
	"encoding/xml"
	"strconv"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/proxy/gate"
)

// actionPutOwnership lets somebody say who owns the objects of a bucket, and whether it has ACLs.
const actionPutOwnership Action = "s3:PutBucketOwnershipControls"

// lockDocument is the body of PutObjectLockConfiguration.
type lockDocument struct {
	XMLName xml.Name `xml:"ObjectLockConfiguration"`
	Enabled string   `xml:"ObjectLockEnabled"`
	Rule    *struct {
		Default *struct {
			Mode  string  `xml:"Mode"`
			Days  *string `xml:"Days"`
			Years *string `xml:"Years"`
		} `xml:"DefaultRetention"`
	} `xml:"Rule"`
}

// parseLock reads the object lock of a bucket.
func parseLock(b []byte) (l ais.ObjectLock, err error) {
	var d lockDocument
	if err := parseXML(b, &d); err != nil {
		return l, err
	}
	if d.Enabled != "Enabled" {
		return l, malformedXML("ObjectLockEnabled must be Enabled")
	}
	if d.Rule == nil {
		return l, nil
	}
	if d.Rule.Default == nil {
		return l, malformedXML("Rule needs DefaultRetention")
	}
	rule := d.Rule.Default
	var ok bool
	if l.Mode, ok = ais.ParseRetentionMode(rule.Mode); !ok || rule.Days != nil && rule.Years != nil {
		return l, malformedXML("DefaultRetention needs a Mode of GOVERNANCE or COMPLIANCE, and either Days or Years")
	}
	switch {
	case rule.Days != nil:
		l.Days, err = parsePeriod("Days", *rule.Days, ais.RetentionDaysMax)
	case rule.Years != nil:
		l.Years, err = parsePeriod("Years", *rule.Years, ais.RetentionYearsMax)
	default:
		err = failWith(codeInvalidRequest, "DefaultRetention must specify a fixed retention (Days or Years) or a DefaultEventHold.")
	}
	return l, err
}

func parsePeriod(name, text string, most int) (int, error) {
	n, err := strconv.Atoi(strings.TrimSpace(text))
	switch {
	case err != nil:
		return 0, malformedXML("Days and Years must be integers")
	case n < 1:
		return 0, failArgument("Default retention period must be a positive integer value.", name, text)
	case n > most:
		return 0, failArgument("Default retention period too large.", name, text)
	}
	return n, nil
}

// readLockDocument reads a document about an object's lock, which must come with a digest.
func (r *request) readLockDocument() ([]byte, error) {
	want, err := r.readDigests()
	if err != nil {
		return nil, err
	}
	document, err := r.readDocument(smallBodyMax, want)
	if err == nil && !want.given() {
		err = failWith(codeInvalidRequest, "Missing required header for this request: Content-MD5 OR x-amz-checksum-*")
	}
	return document, err
}

func (r *request) putObjectLockConfiguration() error {
	want, err := r.readDigests()
	if err != nil {
		return err
	}
	document, err := r.readDocument(smallBodyMax, want)
	if err != nil {
		return err
	}
	if len(document) == 0 {
		return fail(codeMissingRequestBody)
	}
	l, err := parseLock(document)
	if err != nil {
		return err
	}
	return r.changeBucket(r.op.action, func(b *ais.Bucket) error {
		if b.Versioning != ais.VersioningEnabled {
			return failWith(codeInvalidBucketState, "Versioning must be 'Enabled' on the bucket to apply a Object Lock configuration")
		}
		setProperty(b, ais.PropertyObjectLock, l.String())
		return nil
	})
}

func (r *request) getObjectLockConfiguration() error {
	l, on := r.bucket.ObjectLock()
	if !on {
		return &failure{code: codeObjectLockNotFound, detail: []ais.Pair{{Name: "BucketName", Value: r.bucket.Name}}}
	}
	b := appendDocument(nil, "ObjectLockConfiguration")
	b = appendElement(b, "ObjectLockEnabled", "Enabled")
	if l.Mode != ais.RetentionNone {
		b = append(b, "<Rule><DefaultRetention>"...)
		b = appendElement(b, "Mode", l.Mode.String())
		if l.Years > 0 {
			b = appendIntElement(b, "Years", int64(l.Years))
		} else {
			b = appendIntElement(b, "Days", int64(l.Days))
		}
		b = append(b, "</DefaultRetention></Rule>"...)
	}
	r.sendXML(appendClose(b, "ObjectLockConfiguration"))
	return nil
}

// needsLock refuses what is about locks of objects in a bucket that has none.
func (r *request) needsLock() error {
	if _, on := r.bucket.ObjectLock(); !on {
		return failWith(codeInvalidRequest, "Bucket is missing Object Lock Configuration")
	}
	return nil
}

// bypasses reports whether the request asks to override a governance retention.
func (r *request) bypasses() bool { return equalFold(r.peek(headerBypass), "true") }

// retentionDocument is the body of PutObjectRetention; without mode and date it ends the retention.
type retentionDocument struct {
	XMLName xml.Name `xml:"Retention"`
	Mode    string   `xml:"Mode"`
	Until   string   `xml:"RetainUntilDate"`
}

// parseRetention reads the retention that a version is to have.
func parseRetention(b []byte, now time.Time) (ais.Retention, error) {
	var d retentionDocument
	if err := parseXML(b, &d); err != nil {
		return ais.Retention{}, err
	}
	if d.Mode == "" && d.Until == "" {
		return ais.Retention{}, nil
	}
	mode, ok := ais.ParseRetentionMode(d.Mode)
	until, isTime := parseISOTime(d.Until)
	if !ok || !isTime {
		return ais.Retention{}, malformedXML("Retention needs a Mode of GOVERNANCE or COMPLIANCE and an ISO 8601 RetainUntilDate")
	}
	return futureRetention(mode, until, d.Until, now)
}

func futureRetention(mode ais.RetentionMode, until int64, text string, now time.Time) (ais.Retention, error) {
	if until <= now.Unix() {
		return ais.Retention{}, failArgument("The retain until date must be in the future!", "x-amz-object-lock-retain-until-date", text)
	}
	return ais.Retention{Mode: mode, UntilUnix: until}, nil
}

func (r *request) putObjectRetention() error {
	v, err := r.readVersion()
	if err != nil {
		return err
	}
	document, err := r.readLockDocument()
	if err != nil {
		return err
	}
	to, err := parseRetention(document, r.now())
	if err != nil {
		return err
	}
	if err := r.needsLock(); err != nil {
		return err
	}
	o, err := r.caller.SetRetention(r.on(v), to, r.bypasses())
	return r.amended(o, v, err)
}

func (r *request) getObjectRetention() error {
	o, err := r.lockedObject()
	if err != nil {
		return err
	}
	if o.Attributes.Retention.Mode == ais.RetentionNone {
		return fail(codeNoSuchObjectLock)
	}
	b := appendDocument(nil, "Retention")
	b = appendElement(b, "Mode", o.Attributes.Retention.Mode.String())
	b = appendTimeElement(b, "RetainUntilDate", o.Attributes.Retention.UntilUnix*1000)
	r.sendXML(appendClose(b, "Retention"))
	return nil
}

// lockedObject finds the version whose locks are asked for.
func (r *request) lockedObject() (*ais.Object, error) {
	v, err := r.readVersion()
	if err != nil {
		return nil, err
	}
	o, err := r.caller.Stat(string(r.op.action), r.on(v))
	if err != nil {
		return nil, r.about(err, v)
	}
	if err := r.needsLock(); err != nil {
		return nil, err
	}
	r.setVersion(o.Version)
	return o, nil
}

// holdDocument is the body of PutObjectLegalHold.
type holdDocument struct {
	XMLName xml.Name `xml:"LegalHold"`
	Status  string   `xml:"Status"`
}

// parseHold reads ON or OFF.
func parseHold(s string) (h ais.LegalHold, ok bool) {
	switch s {
	case "ON":
		return ais.LegalHoldOn, true
	case "OFF":
		return ais.LegalHoldOff, true
	}
	return ais.LegalHoldNone, false
}

func holdName(h ais.LegalHold) string {
	return [...]string{ais.LegalHoldNone: "", ais.LegalHoldOn: "ON", ais.LegalHoldOff: "OFF"}[h]
}

func (r *request) putObjectLegalHold() error {
	v, err := r.readVersion()
	if err != nil {
		return err
	}
	document, err := r.readLockDocument()
	if err != nil {
		return err
	}
	var d holdDocument
	if err := parseXML(document, &d); err != nil {
		return err
	}
	hold, ok := parseHold(d.Status)
	if !ok {
		return malformedXML("Status must be ON or OFF")
	}
	if err := r.needsLock(); err != nil {
		return err
	}
	o, err := r.caller.SetLegalHold(r.on(v), hold)
	return r.amended(o, v, err)
}

func (r *request) getObjectLegalHold() error {
	o, err := r.lockedObject()
	if err != nil {
		return err
	}
	if o.Attributes.LegalHold == ais.LegalHoldNone {
		return fail(codeNoSuchObjectLock)
	}
	b := appendDocument(nil, "LegalHold")
	b = appendElement(b, "Status", holdName(o.Attributes.LegalHold))
	r.sendXML(appendClose(b, "LegalHold"))
	return nil
}

// setLockAttribute takes one of the headers x-amz-object-lock-*.
func setLockAttribute(a *ais.Attributes, name, value string) error {
	var ok bool
	switch name {
	case headerLockMode:
		if a.Retention.Mode, ok = ais.ParseRetentionMode(value); !ok {
			return failArgument("Unknown wormMode directive.", strings.ToLower(name), value)
		}
	case headerLockUntil:
		if a.Retention.UntilUnix, ok = parseISOTime(value); !ok {
			return failArgument("The retain until date must be provided in ISO 8601 format", strings.ToLower(name), value)
		}
	case headerLockHold:
		if a.LegalHold, ok = parseHold(value); !ok {
			return failArgument("Legal Hold must be either of 'ON' or 'OFF'", strings.ToLower(name), value)
		}
	}
	return nil
}

// checkLock holds the lock that a new object asks for to what its bucket allows.
func (r *request) checkLock(a *ais.Attributes) error {
	_, on := r.bucket.ObjectLock()
	asked := a.Retention != ais.Retention{} || a.LegalHold != ais.LegalHoldNone
	const both = "x-amz-object-lock-retain-until-date and x-amz-object-lock-mode must both be supplied."
	switch {
	case !on && !asked:
		return nil
	case a.Retention.Mode != ais.RetentionNone && a.Retention.UntilUnix == 0:
		return failArgument(both, "x-amz-object-lock-retain-until-date", "")
	case a.Retention.Mode == ais.RetentionNone && a.Retention.UntilUnix != 0:
		return failArgument(both, "x-amz-object-lock-mode", "")
	}
	if a.Retention.Mode != ais.RetentionNone {
		if _, err := futureRetention(a.Retention.Mode, a.Retention.UntilUnix, r.header(headerLockUntil), r.now()); err != nil {
			return err
		}
	}
	if !on {
		if err := r.caller.AllowNew(r.bucket, r.address.key, new(*a)); err != nil {
			return err
		}
		return failWith(codeInvalidRequest, "Bucket is missing ObjectLockConfiguration")
	}
	return nil
}

// setLock tells the lock of an object.
func (r *request) setLock(o *ais.Object) {
	a := &o.Attributes
	if a.Retention.Mode != ais.RetentionNone && r.maySee(gate.GetRetention, o) {
		r.set(headerLockMode, a.Retention.Mode.String())
		r.setBytes(headerLockUntil, appendISOTime(nil, a.Retention.UntilUnix*1000))
	}
	if a.LegalHold != ais.LegalHoldNone && r.maySee(gate.GetLegalHold, o) {
		r.set(headerLockHold, holdName(a.LegalHold))
	}
}
